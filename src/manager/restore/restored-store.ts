import {
  NodeRole,
  NodeStatus_State,
  makeNodeStatus,
  type Node,
  type NodeSpec,
  type StoreSnapshot,
  type Task,
} from "../../model/generated/types.ts";
import { isDockerEngine } from "../../model/labels/engine-kind.ts";
import { LABELS } from "../../model/labels/table.ts";
import { isDown, mayLoseData } from "../../model/node/condition.ts";
import { isTerminal } from "../../model/task/task-state.ts";
import { releasedSpec } from "../../model/node/hold.ts";
import { stateOf } from "../orchestrator/task-order.ts";
import { adoptGateways, type WorkerSurvey } from "./adopt-gateways.ts";
import { adoptTasks, byId, slotKey, type RejectedTask } from "./adopt-tasks.ts";
import { AWAITING_ADOPTION } from "../../model/status/stored-texts.ts";

const ID_RADIX = 36;

export interface RestoredStore {
  readonly store: StoreSnapshot;
  readonly rejected: readonly RejectedTask[];
}

/**
 * Returns the store of an independent copy, with `manager` as its only node. Certificates name the
 * cluster id, so with a new id the copy and the original reject each other's nodes.
 */
export function copiedStore(
  backup: StoreSnapshot,
  manager: Node,
  clusterId: string,
): RestoredStore {
  const services = byId(backup.services);
  const slotOf = (task: Task): string => slotKey(task, services.get(task.serviceId));
  const active = new Set(backup.tasks.filter((task) => !isTerminal(stateOf(task))).map(slotOf));
  // Finished slots stay, so that completed jobs do not run again.
  const tasks = backup.tasks.filter(
    (task) => services.has(task.serviceId) && !active.has(slotOf(task)),
  );
  const clusters = backup.clusters.map((cluster) => ({
    ...cluster,
    id: clusterId,
    networkBootstrapKeys: [],
  }));
  return { store: { ...backup, clusters, nodes: [manager], tasks }, rejected: [] };
}

/**
 * Returns the store of a cluster that replaces the original, with `manager` as its only manager.
 * `surveys` has the running tasks of each worker that responded, by node id.
 */
export function adoptingStore(
  backup: StoreSnapshot,
  manager: Node,
  surveys: ReadonlyMap<string, WorkerSurvey>,
): RestoredStore {
  const running = [...surveys].flatMap(([id, { tasks }]) =>
    tasks.filter(({ nodeId }) => nodeId === id),
  );
  const current = adoptGateways(backup, surveys);
  const { tasks: merged, rejected } = adoptTasks(current, running);
  // The lost cluster may have placed these tasks since the backup, and an id must never run twice.
  const tasks = merged.map((task) =>
    task.nodeId === "" ? { ...task, id: shiftedId(task.id, manager.id) } : task,
  );
  const workers = current.nodes.map((node) => ({
    ...node,
    role: NodeRole.WORKER,
    // Nothing would end a hold or a withdrawal from the time of the backup.
    spec: { ...withoutWithdrawal(releasedSpec(node.spec)), desiredRole: NodeRole.WORKER },
    managerStatus: undefined,
    status: makeNodeStatus({ ...node.status, ...statusOf(node, surveys) }),
  }));
  return { store: { ...current, nodes: [...workers, manager], tasks }, rejected };
}

/** Adds the random id `offset` to `id`, digit by digit, so that distinct ids stay distinct. */
function shiftedId(id: string, offset: string): string {
  const digitOf = (text: string, at: number): number => parseInt(text.charAt(at), ID_RADIX) || 0;
  return Array.from({ length: id.length }, (_, at) =>
    ((digitOf(id, at) + digitOf(offset, at)) % ID_RADIX).toString(ID_RADIX),
  ).join("");
}

function withoutWithdrawal(spec: NodeSpec): NodeSpec {
  const { [LABELS.entryWithdrawn.key]: _withdrawn, ...labels } = spec.annotations.labels;
  return { ...spec, annotations: { ...spec.annotations, labels } };
}

function statusOf(node: Node, surveys: ReadonlyMap<string, unknown>): Partial<Node["status"]> {
  const { READY, DOWN, UNKNOWN } = NodeStatus_State;
  if (surveys.has(node.id)) return { state: READY, message: AWAITING_ADOPTION };
  // A reboot or a fault at the time of the backup says nothing about the node now.
  if (isDown(node)) return mayLoseData(node) ? {} : { message: "down before the restore" };
  if (node.role === NodeRole.MANAGER)
    return { state: DOWN, message: "manager lost before the restore" };
  // Docker Engines cannot respond to a survey.
  const message = isDockerEngine(node) ? AWAITING_ADOPTION : "no response during the restore";
  return { state: UNKNOWN, message };
}
