import { nodeSpec } from "../../../api/json/node-json.ts";
import { serviceSpec } from "../../../api/json/service-spec/service-spec-json.ts";
import type { Plan } from "../manager/plan.ts";
import { nodeName } from "../../../manager/orchestrator/explain/cluster-view.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import type { Move } from "../../../model/board/details.ts";
import { counted } from "../../../model/board/text.ts";
import type {
  ChangePlan,
  Cluster,
  FieldChange,
  Node,
  NodeSpec,
  ObjectChange,
  Service,
  ServiceSpec,
  TaskChange,
} from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { comparedRows } from "./spec-rows.ts";

/** The fields that a plan shows of a new service. */
const MAIN_FIELDS = /^(Image|Replicas)$/;

export function describePlan(
  tx: ReadTx,
  objects: readonly ObjectChange[],
  { moves, notes, isPartial }: Plan,
): ChangePlan {
  const limit = `The plan covers only the first ${counted(moves.length, "task")}.`;
  return {
    objects,
    tasks: moves.map((move) => describeMove(tx, move)),
    notes: isPartial ? [...notes, limit] : notes,
  };
}

function describeMove(tx: ReadTx, { name, stoppedId, nodeId, reason }: Move): TaskChange {
  const starts = (nodeId ?? reason) !== undefined;
  return {
    name,
    action: stoppedId === undefined ? "start" : starts ? "replace" : "stop",
    from: nodeName(tx, tx.tasks.get(stoppedId ?? "")?.nodeId ?? ""),
    to: nodeName(tx, nodeId ?? ""),
    reason: reason ?? "",
  };
}

/** Returns nothing for an update that changes no field. */
export function describeService(
  tx: ReadTx,
  before: Service | undefined,
  after: Service | undefined,
): readonly ObjectChange[] {
  const object = { kind: "service", name: (after ?? before)?.spec.annotations.name ?? "" };
  if (!after) return [{ ...object, action: "remove", fields: [] }];
  const fields = changedSpecFields(tx, before?.spec, after.spec);
  if (before) return fields.length === 0 ? [] : [{ ...object, action: "update", fields }];
  const main = fields.filter(({ name }) => MAIN_FIELDS.test(name));
  return [{ ...object, action: "create", fields: main }];
}

export function describeNode(
  tx: ReadTx,
  node: Node,
  spec: NodeSpec | undefined,
): readonly ObjectChange[] {
  const object = { kind: "node", name: displayName(node) };
  if (!spec) return [{ ...object, action: "remove", fields: [] }];
  const fields = changedFields(tx, nodeSpec.write(node.spec), nodeSpec.write(spec));
  return fields.length === 0 ? [] : [{ ...object, action: "update", fields }];
}

export function describeCluster(
  tx: ReadTx,
  { spec: { annotations } }: Cluster,
  labels: Readonly<Record<string, string>>,
): readonly ObjectChange[] {
  const fields = changedFields(tx, { Labels: annotations.labels }, { Labels: labels });
  return fields.length === 0
    ? []
    : [{ kind: "cluster", name: annotations.name, action: "update", fields }];
}

export function changedSpecFields(
  tx: ReadTx,
  before: ServiceSpec | undefined,
  after: ServiceSpec,
): readonly FieldChange[] {
  const all = changedFields(tx, before ? serviceSpec.write(before) : {}, serviceSpec.write(after));
  // A secret or config that does not exist yet has no id, and its name says enough.
  const names = new Set(all.map(({ name }) => name));
  return all.filter(({ name }) => !(name.endsWith(" id") && names.has(`${name.slice(0, -2)}name`)));
}

function changedFields(tx: ReadTx, before: unknown, after: unknown): readonly FieldChange[] {
  return comparedRows(tx, before, after).flatMap(({ name, value, previous }) =>
    previous === undefined ? [] : { name, before: previous, after: value },
  );
}
