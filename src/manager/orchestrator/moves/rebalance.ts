import { conditionOf, isUp } from "../../../model/node/condition.ts";
import { isAvoided } from "../../../model/node/findings.ts";
import { isAtMostOne } from "../../../model/node/leases.ts";
import { shortened } from "../../../base/text.ts";
import { durationText } from "../../../model/duration-text.ts";
import {
  PortConfig_PublishMode,
  TaskState,
  UpdateStatus_UpdateState,
  type RebalanceState,
  type Service,
  type Task,
  type TaskMove,
} from "../../../model/generated/types.ts";
import { drainLimitMs } from "../../../model/labels/service-options.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isTerminal, taskStateName } from "../../../model/task/task-state.ts";
import { durationMs } from "../../../model/time.ts";
import { isDirty } from "../dirty.ts";
import type { ClusterView } from "../explain/cluster-view.ts";
import { acceptsNewTasks } from "../modes/global.ts";
import { isLive, isUnassigned, isWanted, stateOf } from "../task-order.ts";
import { isUpdating } from "../update/update-slots.ts";
import { DEFAULT_MONITOR_MS } from "../../../model/task/update-defaults.ts";
import { mountsWith } from "../../../model/task/mount-policies.ts";

/** The new task is preassigned, so it would wait indefinitely for a node that has filled up. */
const SCHEDULING_LIMIT_MS = 15_000;
/** Longest wait for the old task's resources. Its grace period may be hours. */
const STOP_LIMIT_MS = 60_000;
const FAILURE_MEMORY_MS = 3_600_000;
/** This many recent failures stop all moves of their service, or to their node. */
const MAX_RELATED_FAILURES = 3;
/** This many stop all moves, which also bounds the stored list. */
const MAX_FAILURES = 20;
const MAX_ERROR_LENGTH = 300;

/** Why a service's tasks stay where they are. The text completes "because". */
export interface Obstacle {
  readonly text: string;
  /** True if it ends without a change of the settings. */
  readonly isTemporary: boolean;
}

/** True while the rebalancer alone decides about this new task, because the old one is still wanted. */
export function isRebalancing(view: ClusterView, task: Task): boolean {
  const old = view.tasks.get(LABELS.rebalancedTask.read(task.annotations.labels) ?? "");
  return old !== undefined && isWanted(old) && isWanted(task);
}

export function findObstacle(view: ClusterView, service: Service): Obstacle | undefined {
  const setting = settingObstacle(view, service);
  if (setting !== undefined) return { text: setting, isTemporary: false };
  const wanted = view.tasks.ofService(service.id).filter(isWanted);
  if (isChanging(view, service, wanted)) return { text: "it is being updated", isTemporary: true };
  const serves = (task: Task): boolean =>
    stateOf(task) === TaskState.RUNNING && isUp(view.nodes.get(task.nodeId));
  const isSettled = wanted.length === service.spec.replicated?.replicas && wanted.every(serves);
  return isSettled ? undefined : { text: "not all of its tasks are running", isTemporary: true };
}

/** True if the service has several replicas, and the loss of one node would stop them all. */
export function isOnOneNode(view: ClusterView, { id }: Service): boolean {
  const [first, ...others] = view.tasks.ofService(id).filter(isWanted);
  return others.length > 0 && others.every(({ nodeId }) => nodeId === first?.nodeId);
}

export function rebalanceModeOf(view: ClusterView, { spec }: Service): "auto" | "manual" | "off" {
  const clusterLabels = view.clusters.all()[0]?.spec.annotations.labels;
  return LABELS.rebalance.find(spec.annotations.labels) ?? LABELS.rebalance.read(clusterLabels);
}

/** True if neither the service nor the cluster sets a mode. Earlier releases created clusters without one. */
export function lacksRebalanceMode(view: ClusterView, { spec }: Service): boolean {
  const labels = [spec.annotations.labels, view.clusters.all()[0]?.spec.annotations.labels];
  return labels.every((each) => LABELS.rebalance.find(each) === undefined);
}

function settingObstacle(view: ClusterView, service: Service): string | undefined {
  const { spec } = service;
  const { labels } = spec.annotations;
  const clusterLabels = view.clusters.all()[0]?.spec.annotations.labels;
  if (rebalanceModeOf(view, service) === "off") return `${LABELS.rebalance.key} is off`;
  if (isAtMostOne(labels)) return "at-most-one tasks cannot overlap";
  if ((LABELS.placement.find(labels) ?? LABELS.placement.read(clusterLabels)) === "binpack") {
    return "its placement is binpack";
  }
  const hasStorage = mountsWith("stays", spec.task).length > 0;
  const hasHostPort = spec.endpoint?.ports.some(
    ({ publishMode }) => publishMode === PortConfig_PublishMode.HOST,
  );
  const risks = [
    ["volume", "a volume or bind mount", hasStorage],
    ["host-port", "a host port", hasHostPort],
    ["single", "no second replica", spec.replicated?.replicas === 1],
  ] as const;
  const allowed = LABELS.rebalanceAllow.read(labels) ?? [];
  const found = risks.filter(([, , applies]) => applies === true);
  const risk = found.find(([name]) => !allowed.includes(name));
  const all = found.map(([name]) => name).join(",");
  return risk && `it has ${risk[1]}. ${LABELS.rebalanceAllow.key}=${all} allows the move`;
}

/** Includes a paused update and a canary, whose other tasks are outdated. */
function isChanging(view: ClusterView, service: Service, tasks: readonly Task[]): boolean {
  const { PAUSED, ROLLBACK_PAUSED } = UpdateStatus_UpdateState;
  const { state, startedAt } = service.updateStatus ?? {};
  if (isUpdating(service) || (startedAt && (state === PAUSED || state === ROLLBACK_PAUSED)))
    return true;
  return tasks.some((task) => isDirty(service, task, view.nodes.get(task.nodeId)));
}

export type RebalanceStep =
  | { readonly kind: "wait" | "stopOld" | "finish" }
  /** Both remove the new task. A failure also blocks further attempts. */
  | { readonly kind: "cancel" | "fail"; readonly because: string };

/**
 * Stops the old task once the new one has been running and healthy for the update's monitoring
 * period. `elapsedMs` counts from when this leader first saw the move in the named phase.
 */
export function nextRebalanceStep(
  view: ClusterView,
  move: TaskMove,
  elapsedMs: (phase: "starting" | "running" | "stopping") => number,
): RebalanceStep {
  const service = view.services.get(move.serviceId);
  const [old, task] = [view.tasks.get(move.taskId), view.tasks.get(move.newTaskId)];
  if (!service || !task || !isWanted(task))
    return { kind: "cancel", because: "the service changed" };
  if (isTerminal(stateOf(task)))
    return { kind: "fail", because: `the new task ended: ${stateText(task)}` };
  if (!old || !isWanted(old)) {
    if (isUnassigned(task)) return { kind: "cancel", because: "the old task ended" };
    const isStopping = old !== undefined && isLive(old) && elapsedMs("stopping") < STOP_LIMIT_MS;
    return { kind: isStopping ? "wait" : "finish" };
  }
  if (isChanging(view, service, [old, task])) return { kind: "cancel", because: "an update began" };
  const node = view.nodes.get(task.nodeId);
  // After a leader change, a node is unknown until its agent registers.
  if (conditionOf(node) === "unknown") return { kind: "wait" };
  if (!node || !acceptsNewTasks(node) || isAvoided(node))
    return { kind: "cancel", because: `${move.to} became unavailable` };
  if (stateOf(task) === TaskState.RUNNING) {
    const monitorMs = durationMs(service.spec.update?.monitor, DEFAULT_MONITOR_MS);
    return { kind: elapsedMs("running") >= monitorMs ? "stopOld" : "wait" };
  }
  const limitMs = isUnassigned(task) ? SCHEDULING_LIMIT_MS : drainLimitMs(service);
  if (elapsedMs("starting") < limitMs) return { kind: "wait" };
  return {
    kind: "fail",
    because: `the new task did not run within ${durationText(limitMs)}: ${stateText(task)}`,
  };
}

function stateText(task: Task): string {
  return shortened(task.status.err, MAX_ERROR_LENGTH) || `it is ${taskStateName(stateOf(task))}`;
}

/** Returns the failed moves that still block further attempts. */
export function recentFailures(
  state: RebalanceState | undefined,
  nowMs: number,
  memoryMs = FAILURE_MEMORY_MS,
): readonly TaskMove[] {
  return (state?.failures ?? []).filter(({ atMs }) => Math.abs(nowMs - atMs) < memoryMs);
}

/** True if earlier failures rule out a move of the service to the node. */
export function isBlocked(
  failures: readonly TaskMove[],
  serviceId: string,
  nodeId: string,
): boolean {
  const ofService = failures.filter((move) => move.serviceId === serviceId);
  const toNode = failures.filter((move) => move.toNodeId === nodeId);
  return (
    failures.length >= MAX_FAILURES ||
    Math.max(ofService.length, toNode.length) >= MAX_RELATED_FAILURES ||
    ofService.some((move) => toNode.includes(move))
  );
}
