import {
  NodeSpec_Availability,
  RestartPolicy_RestartCondition,
  TaskState,
  type Node,
  type Task,
} from "../../model/generated/types.ts";
import { isDown, isShutDown } from "../../model/node/condition.ts";
import { isEvacuated } from "../../model/node/findings.ts";
import { isRetriedSuccessor } from "../../model/node/hold.ts";
import { isExcused } from "../../model/task/health.ts";
import { hookLimitMs } from "../../model/task/hooks.ts";
import { writesStorage } from "../../model/task/shared-storage.ts";
import { startsFirst } from "../../model/task/start-order.ts";
import { stopTimeoutOf } from "../../model/task/stopped.ts";
import { isTerminal } from "../../model/task/task-state.ts";
import { durationMs, timestampMs } from "../../model/time.ts";
import { patienceMs as servicePatienceMs } from "../../model/labels/service-options.ts";
import { tasksInSlotOf, type ClusterView } from "./explain/cluster-view.ts";
import { isCompletedJobTask, isScheduledTask, isJobTask } from "./mode.ts";
import { availabilityOf, isInvalidNode, isVacated } from "./node-fitness.ts";
import {
  byAge,
  createdAtMs,
  hasSpecVersion,
  isLive,
  isOfIteration,
  isWanted,
  newestOf,
  reachedAtMs,
  stateOf,
} from "./task-order.ts";
import {
  hasStopped,
  wasEvicted,
  wasInterrupted,
  hasLostLease,
} from "../../model/status/stored-texts.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import { failsLikeScript, restartDelayMs } from "../../model/task/restart-policy.ts";
import { needsLease } from "../../model/node/leases.ts";
import { LABELS } from "../../model/labels/table.ts";

/** Shortest limit on the wait for the old task to stop. Source: swarmkit defaultOldTaskTimeout. */
const OLD_TASK_TIMEOUT_MS = 60_000;
/** Added to the old task's grace period, for delivering the stop and killing the container. */
const STOP_MARGIN_MS = 30_000;

/** "retire" stops the task; "replace" also creates a successor, and "retry" one on the same node. */
export type RestartDecision = "nothing" | "retire" | "replace" | "retry";

export interface RestartView {
  readonly task: Task;
  /** All tasks in the slot (on the node, for a global service), including `task`. */
  readonly slotTasks: readonly Task[];
  /** Undefined if the task is unassigned or its node was removed. */
  readonly node: Node | undefined;
  readonly isGlobal: boolean;
}

/**
 * Applies the restart policy to a task. A task whose node is down, removed or drained is moved
 * without using a restart attempt. Global tasks cannot move to another node.
 * Source: swarmkit manager/orchestrator/restart.
 */
export function decideRestart({ task, slotTasks, node, isGlobal }: RestartView): RestartDecision {
  if (!isWanted(task) || isCompletedJobTask(task)) return "nothing";
  const ended = isTerminal(stateOf(task));
  const displaced = task.nodeId !== "" && isInvalidNode(node);
  if (!ended && !displaced) return "nothing";
  // A start-first update may already have created a replacement.
  const replaced = slotTasks.some((other) => isWanted(other) && byAge(other, task) > 0);
  if (replaced || !mayRestart(task, slotTasks)) return "retire";
  if (isRetriedSuccessor(task) && !displaced) return "retry";
  if (!isGlobal) return "replace";
  const usable = node !== undefined && !displaced;
  return usable && availabilityOf(node) === NodeSpec_Availability.ACTIVE ? "replace" : "retire";
}

/** True if the restart policy allows replacing this ended or displaced task. */
export function mayRestart(task: Task, slotTasks: readonly Task[]): boolean {
  const policy = task.spec.restart;
  if (isCompletedJobTask(task)) return false;
  if (isRetriedSuccessor(task) || wasFenced(task) || followsStandby(task)) return true;
  // Swarm's default of endless attempts would block all later runs.
  if (policy === undefined && isScheduledTask(task) && completedOrFailed(task)) return false;
  switch (policy?.condition ?? RestartPolicy_RestartCondition.ANY) {
    case RestartPolicy_RestartCondition.NONE:
      return false;
    case RestartPolicy_RestartCondition.ON_FAILURE:
      if (stateOf(task) === TaskState.COMPLETE || isFailedScript(task, slotTasks)) return false;
      break;
    default:
      break;
  }
  if (policy === undefined || policy.maxAttempts === 0 || !usesAttempt(task)) return true;
  return countRestarts(task, slotTasks) < policy.maxAttempts;
}

export function usesAttempt(task: Task): boolean {
  return completedOrFailed(task) && !isExcused(task);
}

/** Only the first run of a spec counts: after a reboot or a move, a worker may start before its database. */
export function isFailedScript(task: Task, slotTasks: readonly Task[]): boolean {
  if (!failsLikeScript(task, reachedAtMs(task))) return false;
  const predecessor = newestOf(
    slotTasks.filter((other) => byAge(other, task) < 0 && other.desiredState < TaskState.REMOVE),
  );
  return !deepEqual(predecessor?.spec, task.spec);
}

/**
 * Counts the restarts within the policy's window: one for each other task of the same spec and slot
 * that completed or failed. The reaper retains enough history for this count.
 */
export function countRestarts(task: Task, slotTasks: readonly Task[]): number {
  const windowMs = durationMs(task.spec.restart?.window, 0);
  const sinceMs = windowMs > 0 ? reachedAtMs(task) - windowMs : -Infinity;
  return slotTasks.filter(
    (other) =>
      other.id !== task.id &&
      hasSpecVersion(other, task.specVersion) &&
      isOfIteration(other, task.jobIteration) &&
      usesAttempt(other) &&
      !isRetriedSuccessor(other) &&
      !hadMoved(other, slotTasks) &&
      reachedAtMs(other) > sinceMs,
  ).length;
}

/** A task that has not ended must start on its standby, whether its node is down, drained or removed. */
function followsStandby(task: Task): boolean {
  const hasStandby = LABELS.standby.isSet(task.serviceAnnotations.labels) && !isJobTask(task);
  return hasStandby && isWanted(task) && !isTerminal(stateOf(task));
}

/** True if the task's node reported its end only after a failover or move had replaced it. */
function hadMoved(task: Task, slotTasks: readonly Task[]): boolean {
  if (isJobTask(task)) return false;
  const [next] = slotTasks.filter((other) => byAge(other, task) > 0).sort(byAge);
  if (!next || next.nodeId === task.nodeId || LABELS.restartOf.isSet(next.annotations.labels))
    return false;
  return createdAtMs(next) < timestampMs(task.status.appliedAt);
}

/**
 * True if the node has stopped a task because its lease ended, which a shutdown of the host also
 * causes. A job's run still fails, because its work may not be safe to repeat.
 */
function wasFenced(task: Task): boolean {
  if (!needsLease(task) || isJobTask(task)) return false;
  return hasLostLease(task.status) || (isWanted(task) && stateOf(task) === TaskState.SHUTDOWN);
}

/**
 * True if the task ended during its restart delay, e.g. because its image is missing. It is
 * replaced only after the delay, to avoid a tight restart loop.
 */
export function endedEarly(task: Task): boolean {
  return task.desiredState === TaskState.READY && completedOrFailed(task);
}

/** False for tasks that were stopped, evicted or orphaned. */
export function completedOrFailed(task: Task): boolean {
  const state = stateOf(task);
  if (state === TaskState.REJECTED) return !wasEvicted(task.status);
  return state === TaskState.COMPLETE || (state === TaskState.FAILED && !wasFenced(task));
}

/**
 * Returns the time until a task with desired state READY may start. It waits, up to a timeout, for
 * its predecessors to stop. It also waits for the restart delay if a predecessor with the same spec
 * completed or failed. All inputs come from the store, so a leader change does not extend the wait.
 */
export function startInMs(
  task: Task,
  slotTasks: readonly Task[],
  findNode: (nodeId: string) => Node | undefined,
  nowMs: number,
  patienceMs = 0,
): number {
  const older = slotTasks.filter((other) => byAge(other, task) < 0);
  const waitsMs = older.map((other) => {
    const node = findNode(other.nodeId);
    if (!isStopping(other) || node === undefined) return 0;
    if (isStopAwaited(other, node)) return stopLimitMs(task, other);
    return isVacated(node) || !isDown(node) ? 0 : silentWriterMs(task, other, patienceMs);
  });
  const ageMs = Math.max(0, nowMs - createdAtMs(task));
  return Math.max(0, Math.max(delayOf(task, newestOf(older)), ...waitsMs) - ageMs);
}

export function patienceOf(view: ClusterView, { serviceId }: Task): number {
  const service = view.services.get(serviceId);
  return service ? servicePatienceMs(service, view.clusters.all()[0]) : 0;
}

/** Applies `startInMs` to the task's slot and its service's patience. */
export function startWaitMs(view: ClusterView, task: Task, nowMs: number): number {
  const findNode = (id: string): Node | undefined => view.nodes.get(id);
  return startInMs(task, tasksInSlotOf(view, task), findNode, nowMs, patienceOf(view, task));
}

/** Returns an older task in the slot that is still stopping on a live node. */
export function stoppingPredecessor(
  task: Task,
  slotTasks: readonly Task[],
  findNode: (nodeId: string) => Node | undefined,
): Task | undefined {
  return slotTasks.find((other) => {
    if (byAge(other, task) >= 0 || !isStopping(other)) return false;
    const node = findNode(other.nodeId);
    return node !== undefined && isStopAwaited(other, node);
  });
}

/**
 * A node that shuts down is down at once, but its writers still get their grace period. An unfit one
 * may never confirm a stop, which matters only for a writer without a lease.
 */
function isStopAwaited(task: Task, node: Node): boolean {
  const isWriter = writesStorage(task.spec);
  if (isDown(node)) return isShutDown(node) && isWriter && !hasStopped(task.status);
  return !isEvacuated(node) || (isWriter && !needsLease(task));
}

function isStopping(task: Task): boolean {
  return !isWanted(task) && isLive(task);
}

/**
 * A task on a down node may still write to network storage. The patience counts from the request to
 * stop it, which is its last change, so that it delays a slot only once.
 */
function silentWriterMs(task: Task, predecessor: Task, patienceMs: number): number {
  // A task with a lease waits for that of its predecessor instead.
  if (!writesStorage(predecessor.spec) || (needsLease(task) && needsLease(predecessor))) return 0;
  const passedMs = createdAtMs(task) - timestampMs(predecessor.meta.updatedAt);
  return patienceMs - Math.max(0, passedMs);
}

/** True if the task has data and its container may still be running. */
export function isStoppingWriter(task: Task): boolean {
  return isStopping(task) && writesStorage(task.spec);
}

/** A start-first service tolerates overlap, and its grace period may be hours. */
function stopLimitMs(task: Task, predecessor: Task): number {
  return Math.max(OLD_TASK_TIMEOUT_MS, startsFirst(task) ? 0 : stopWaitMs(predecessor));
}

/** Returns the time within which a working node has stopped the task. */
export function stopWaitMs(task: Task): number {
  const graceMs = Math.max(
    durationMs(task.spec.container?.stopGracePeriod, 0),
    (stopTimeoutOf(task.annotations.labels) ?? 0) * 1000,
  );
  return hookLimitMs(task, "pre_stop") + graceMs + STOP_MARGIN_MS;
}

function delayOf(task: Task, predecessor: Task | undefined): number {
  const delayMs = restartDelayMs(task);
  if (predecessor === undefined) return delayMs; // No history: delay, to avoid a tight loop.
  const restarted =
    hasSpecVersion(predecessor, task.specVersion) &&
    isOfIteration(predecessor, task.jobIteration) &&
    completedOrFailed(predecessor);
  // The delay slows a program that keeps failing. After an outage of its host, it only prolongs that.
  return restarted && !wasInterrupted(predecessor.status) ? delayMs : 0;
}
