import type {
  Annotations,
  ContainerSpec,
  FileTarget,
  TaskSpec,
} from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import type { ReadTx } from "../store/store.ts";
import { nameOf } from "../store/filters.ts";
import { invalid } from "./refuse.ts";

// Validates a container's references to secrets and configs. The error texts are Swarm's: clients
// match on them. Source: swarmkit manager/controlapi/service.go.

/** A secret or config reference. */
interface Reference {
  readonly id: string;
  readonly name: string;
  readonly file: FileTarget | undefined;
  /** True if the target is the runtime instead of a file. */
  readonly isForRuntime: boolean;
}

type Kind = "secret" | "config";

/** Rejects malformed or conflicting references, without reading the store. */
export function validateReferences(container: ContainerSpec): void {
  validateTargets("secret", secretsOf(container));
  validateTargets("config", configsOf(container));
  const source = container.privileges?.credentialSpec;
  // The HTTP API refuses such a spec, so no client could send it back with an update.
  if (source && !source.config && !source.file && !source.registry)
    invalid("CredentialSpec is empty: set its File, Registry or Config");
  const credentials = source?.config;
  if (credentials === undefined || credentials === "") return;
  const found = configsOf(container).some(
    ({ id, isForRuntime }) => id === credentials && isForRuntime,
  );
  if (found) return;
  invalid(
    `CredentialSpec references config ${credentials}, but the service's configs do not name it as a runtime target`,
  );
}

/** Rejects references to objects that are missing or have a different name. */
export function checkReferences(tx: ReadTx, task: TaskSpec | undefined): void {
  const container = task?.container;
  if (!container) return;
  checkPresent("secret", secretsOf(container), (id) => tx.secrets.get(id)?.spec.annotations);
  checkPresent("config", configsOf(container), (id) => tx.configs.get(id)?.spec.annotations);
}

function secretsOf({ secrets }: ContainerSpec): readonly Reference[] {
  return secrets.map(({ secretId, secretName, file }) => ({
    id: secretId,
    name: secretName,
    file,
    isForRuntime: false,
  }));
}

function configsOf({ configs }: ContainerSpec): readonly Reference[] {
  return configs.map(({ configId, configName, file, runtime }) => ({
    id: configId,
    name: configName,
    file,
    isForRuntime: runtime !== undefined,
  }));
}

function validateTargets(kind: Kind, references: readonly Reference[]): void {
  const targets = new Map<string, string>();
  for (const { id, name, file, isForRuntime } of references) {
    if (id === "" || name === "") invalid(`malformed ${kind} reference`);
    if (!file) {
      if (!isForRuntime) invalid(`malformed ${kind} reference, no target provided`);
      continue;
    }
    if (file.name === "") {
      invalid(`malformed file ${kind} reference, invalid target file name provided`);
    }
    const other = targets.get(file.name);
    if (other !== undefined) {
      invalid(
        `${kind} references '${other}' and '${name}' have a conflicting target: '${file.name}'`,
      );
    }
    targets.set(file.name, name);
  }
}

function checkPresent(
  kind: Kind,
  references: readonly Reference[],
  find: (id: string) => Annotations | undefined,
): void {
  const missing = references
    .filter(({ id, name }) => {
      const found = find(id);
      // A rotated stack secret or config may be referenced by its base name.
      return (
        found === undefined || ![nameOf(found), LABELS.stackBase.read(found.labels)].includes(name)
      );
    })
    .map(({ name }) => name);
  if (missing.length > 0) {
    invalid(`${missing.length === 1 ? kind : `${kind}s`} not found: ${missing.join(", ")}`);
  }
}
