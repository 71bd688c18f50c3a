import { equalBytes } from "../../base/bytes/bytes.ts";
import { OperationalError } from "../../base/errors.ts";
import type { Annotations, Driver, Service } from "../../model/generated/types.ts";
import { hasCanary } from "../orchestrator/update/canary-specs.ts";
import { isWanted } from "../orchestrator/task-order.ts";
import { hasUnfinishedUpdate, isPaused } from "../orchestrator/update/unfinished.ts";
import { referenceKey, specReferences, type ReferenceKind } from "../store/schema.ts";
import type { NamedTable, ReadTx } from "../store/store.ts";
import {
  anyOf,
  candidatesByName,
  hasLabels,
  labelsOf,
  nameOf,
  type CommonFilters,
} from "../store/filters.ts";
import { invalid, precondition } from "../validation/refuse.ts";

export { validateData, validateDataName, validateTemplating } from "../validation/validate-data.ts";

// Helpers shared by secrets and configs. The error texts are Swarm's: clients match on them.
// Source: swarmkit manager/controlapi/secret.go, config.go, common.go; api/validation.

/** Keeps a refusal short if many services are updating. */
const MAX_ADVISED = 3;

/** The spec of a secret or of a config. */
export interface DataSpec {
  readonly annotations?: Annotations | undefined;
  readonly data: Uint8Array;
  readonly templating?: Driver | undefined;
}

interface DataObject {
  readonly id: string;
  readonly spec?: DataSpec | undefined;
}

export function nameTaken(kind: ReferenceKind, name: string): never {
  throw new OperationalError("alreadyExists", `${kind} ${name} already exists`);
}

/** Only labels may change, because running tasks would not receive other changes. */
export function checkOnlyLabels(old: DataSpec | undefined, requested: DataSpec): void {
  const renamed = nameOf(old?.annotations) !== nameOf(requested.annotations);
  const hasData = requested.data.length > 0;
  if (renamed || (hasData && !equalBytes(requested.data, old?.data ?? new Uint8Array(0)))) {
    invalid("only updates to Labels are allowed", "labelsOnly");
  }
}

/** Throws if a service references the object, or its update may return to it. The error names them. */
export function checkUnused(tx: ReadTx, kind: ReferenceKind, object: DataObject): void {
  const key = referenceKey(kind, object.id);
  // If an update pauses, its remaining tasks keep their specs, which may be older than the previous one.
  const withTasks = new Set(
    tx.tasks.using(kind, object.id).flatMap((task) => (isWanted(task) ? task.serviceId : [])),
  );
  const mayReturn = (service: Service): boolean =>
    (withTasks.has(service.id) ||
      (service.previousSpec !== undefined &&
        specReferences(service.previousSpec.task).includes(key))) &&
    hasUnfinishedUpdate(tx, service);
  const current = new Set(tx.services.using(kind, object.id));
  const updating = tx.services.all().filter((each) => !current.has(each) && mayReturn(each));
  const users = [...current, ...updating].map(({ spec }) => nameOf(spec.annotations));
  if (users.length === 0) return;
  const services = users.length === 1 ? "service" : "services";
  const list = users.sort().join(", ");
  const refusal = `${kind} '${nameOf(object.spec?.annotations)}' is in use by the following ${services}: ${list}`;
  invalid([refusal, ...updating.slice(0, MAX_ADVISED).map(adviceFor)].join(". "));
}

function adviceFor(service: Service): string {
  const name = nameOf(service.spec.annotations);
  const cause = `The unfinished update of ${name} may return to it`;
  if (hasCanary(service)) return `${cause}: run "skein service promote ${name}" first`;
  return isPaused(service)
    ? `${cause}, and is paused: correct the service with "skein service update [OPTIONS] ${name}" first`
    : `${cause}: try again when "skein service inspect --pretty ${name}" shows that it has completed`;
}

/** Returns the objects that match any name or id filter and all label filters. */
export function selectData<T extends DataObject>(
  table: Pick<NamedTable<T>, "all" | "byName">,
  filters: CommonFilters | undefined,
): readonly T[] {
  if (filters === undefined) return table.all();
  const { names, namePrefixes, idPrefixes, labels } = filters;
  const onlyNames = namePrefixes.length + idPrefixes.length === 0;
  return candidatesByName(table, onlyNames ? names : []).filter(({ id, spec }) => {
    const name = nameOf(spec?.annotations);
    const matches = [
      ...names.map((wanted) => wanted === name),
      ...namePrefixes.map((prefix) => name.startsWith(prefix)),
      ...idPrefixes.map((prefix) => id.startsWith(prefix)),
    ];
    return anyOf(matches, (isMatch) => isMatch) && hasLabels(labelsOf(spec?.annotations), labels);
  });
}

export function withLabels<T extends DataSpec>(
  spec: T | undefined,
  labels: Readonly<Record<string, string>>,
): T {
  if (!spec?.annotations)
    return precondition("the object has no stored spec and cannot be updated");
  return { ...spec, annotations: { ...spec.annotations, labels } };
}
