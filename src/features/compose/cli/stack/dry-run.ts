import { stackProblem } from "../../../../api/json/stack-check-json.ts";
import { errorCodeOf, reasonOf } from "../../../../base/errors.ts";
import { ownValue } from "../../../../base/object/own-value.ts";
import type { StackProblem } from "../../../../model/generated/types.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import { fieldOf } from "../../core/edit.ts";
import { STORE_ADVICE } from "../../core/fields/read-resources.ts";
import { positionOf, type Located } from "../../core/located.ts";
import type { Finding } from "../../core/report.ts";
import { scopedName } from "../../core/model.ts";
import type { Config, Secret } from "../../../../cli/engine-api/stored-data.ts";
import type { StackContext } from "./container-spec.ts";
import { stackServiceSpec } from "./service-spec.ts";
import type { StackData } from "../files/stack-data.ts";
import { listStackObjects } from "./stack-labels.ts";
import { networksToCreate } from "./stack-networks.ts";
import { driversOf, planVersion } from "./stored-versions.ts";
import { withPin } from "../../../images/cli/image-digest.ts";
import type { StackChanges } from "../../../../cli/plan/plan-types.ts";
import { STACK_LABEL, clusterNameOf } from "../../../../model/labels/stack-labels.ts";

interface Deployment {
  /** Holds only the external secrets and configs. */
  readonly context: StackContext;
  readonly merged: Located;
  readonly data: StackData;
  readonly removedServiceIds: readonly string[];
}

/** Compose keys and remedy for each field that the daemon reports. */
const FIELDS: Readonly<Record<string, readonly [keys: readonly string[], remedy: string]>> = {
  name: [["name"], "rename it, or remove the existing one"],
  role: [[], "change it, or deploy as an admin"],
  // The leader's message has the remedy.
  state: [[], ""],
  size: [[], "move large values into configs"],
  ports: [["ports"], "publish another port, or free this one first"],
  addresses: [["ports"], "or publish the port on all addresses"],
  mode: [["deploy", "mode"], "remove the service first with skein service rm"],
  replicas: [["deploy", "replicas"], "use fewer replicas"],
  networks: [["networks"], "check the networks with skein network ls"],
  driver: [["driver"], "use driver: overlay"],
  ipam: [["ipam"], "correct the addresses, or remove ipam"],
};

/** Asks the leader which changes it would reject. The data of secrets and configs is not sent. */
export async function dryRun(
  { client, stderr }: CommandContext,
  { context, merged, data, removedServiceIds }: Deployment,
): Promise<readonly Finding[]> {
  if (!(await isSkein(client))) return [];
  const { stack, model } = context;
  /** Compose keys by `kind/name`. */
  const keys = new Map([[`networks/${stack}_default`, "default"]]);
  for (const kind of ["networks", "services"] as const) {
    for (const [key, each] of model[kind])
      keys.set(`${kind}/${clusterNameOf(scopedName(stack, key, each))}`, key);
  }
  const { created, stackContext } = await plannedObjects(client, context, data, { isCheck: true });
  for (const kind of ["secrets", "configs"] as const) {
    for (const [key, { name }] of stackContext[kind]) keys.set(`${kind}/${name}`, key);
  }
  const changes = {
    RemovedServiceIDs: removedServiceIds,
    ...created,
    Services: [...model.services].map(([key, each]) => {
      const [spec, pin] = [stackServiceSpec(key, each, stackContext), model.pins?.get(key)];
      // The store may have the pinned image, but no longer its tag.
      return pin ? withPin(spec, pin) : spec;
    }),
  };
  try {
    const problems = await client.post<readonly unknown[]>("/swarm/check-stack", changes);
    return problems.map((each) => findingOf(stackProblem.read(each, ""), merged, keys));
  } catch (error) {
    const isTooLarge = reasonOf(error) === "tooLarge";
    if (!isTooLarge && !isUnavailableRoute(error)) throw error;
    const cause = isTooLarge ? "the stack is too large" : "the manager does not offer it";
    stderr.write(`Skipping the check for conflicts with existing objects: ${cause}\n`);
    return [];
  }
}

/** Returns the objects that a deployment would create, and a context in which names stand for their ids. */
export async function plannedObjects(
  client: EngineClient,
  context: StackContext,
  data: StackData,
  options?: { readonly isCheck: boolean },
): Promise<{ created: Omit<StackChanges, "RemovedServiceIDs">; stackContext: StackContext }> {
  const { stack, model } = context;
  const ids = { secrets: new Map(context.secrets), configs: new Map(context.configs) };
  const plan = async (kind: "secrets" | "configs"): Promise<readonly object[]> => {
    if (data[kind].length === 0) return [];
    const existing = await listStackObjects<Secret | Config>(client, kind, stack);
    return data[kind].flatMap((desired) => {
      const { id, name } = planVersion(kind, existing, desired, options);
      ids[kind].set(desired.key, { id: id ?? name, name });
      const Labels = { ...desired.labels, [STACK_LABEL]: stack };
      return id === undefined ? [{ Name: name, Labels, ...driversOf(desired) }] : [];
    });
  };
  const [networks, Secrets, Configs] = await Promise.all([
    networksToCreate(client, stack, model),
    plan("secrets"),
    plan("configs"),
  ]);
  const created = { Networks: [...networks.values()], Secrets, Configs };
  return { created, stackContext: { ...context, ...ids } };
}

function findingOf(
  { kind, name, field, message }: StackProblem,
  merged: Located,
  keys: ReadonlyMap<string, string>,
): Finding {
  const [fieldKeys = [], remedy = "change its definition"] = ownValue(FIELDS, field) ?? [];
  const path = [kind, keys.get(`${kind}/${name}`) ?? name, ...fieldKeys];
  const advice =
    field === "name" && kind !== "services" ? "rename it, or set external: true" : remedy;
  const hasDriver =
    kind === "secrets" &&
    [...path, "driver"].reduce<Located | undefined>(fieldOf, merged) !== undefined;
  const text = advice === "" ? message : `${message}: ${hasDriver ? STORE_ADVICE : advice}`;
  return { at: positionOf(merged, path), path: path.join("."), message: text };
}

async function isSkein(client: EngineClient): Promise<boolean> {
  // For its version, the engine runs two programs.
  if (await client.identifiesAsSkein()) return true;
  try {
    const version = await client.get<{
      readonly Components?: readonly { readonly Name: string }[];
    }>("/version");
    return version.Components?.some(({ Name: name }) => name === "Skein") ?? false;
  } catch (error) {
    if (isUnavailableRoute(error)) return false;
    throw error;
  }
}

/** True for an older daemon or leader, and for a proxy that allows only some routes. */
function isUnavailableRoute(error: unknown): boolean {
  return ["notFound", "permissionDenied"].includes(errorCodeOf(error));
}
