import { TaskState, type Service, type Task } from "../../../model/generated/types.ts";
import { serves } from "../../../model/node/condition.ts";
import { isEvacuated, isUnfit, onlyEngineHangs } from "../../../model/node/findings.ts";
import { needsLease } from "../../../model/node/leases.ts";
import { hasStopped } from "../../../model/status/stored-texts.ts";
import { isExcused, troubleOf, verdictOf } from "../../../model/task/health.ts";
import { isProjectServer } from "../../../model/task/project-habits.ts";
import { hasNeverListened, isTrial } from "../../../model/task/readiness.ts";
import { tasksInSlotOf, type ClusterView } from "../explain/cluster-view.ts";
import { createdAtMs, isServing, isWanted, newestOf, reachedAtMs, stateOf } from "../task-order.ts";

/** A program notices an outage up to this long before the leader does, and its end this long after. */
export const OUTAGE_MARGIN_MS = 30_000;

// From weakest to strongest: `isSound`, `answers`, `keepsAnswering`, `works`.

/** True if the task runs, and its node's last report has no complaint about it. */
export function isSound(task: Task): boolean {
  return isServing(task) && !hasStopped(task.status) && !troubleOf(task) && !hasNeverListened(task);
}

/** True if requests reach the task now. */
export function answers(view: ClusterView, task: Task): boolean {
  return isSound(task) && serves(view.nodes.get(task.nodeId));
}

/**
 * False on an evacuated node, unless only its engine hangs. Even then, a task with a lease does not
 * count: the node may be unable to report that the lease has run out.
 */
function keepsAnswering(view: ClusterView, task: Task): boolean {
  const node = view.nodes.get(task.nodeId);
  return (
    answers(view, task) && (!isEvacuated(node) || (onlyEngineHangs(node) && !needsLease(task)))
  );
}

/** True if the task can take the requests of other replicas. One on an unfit node is only a last resort. */
export function works(view: ClusterView, task: Task): boolean {
  return keepsAnswering(view, task) && !isUnfit(view.nodes.get(task.nodeId));
}

/** False for a script that has finished its work. */
export function isAway(view: ClusterView, { id }: Service): boolean {
  const tasks = view.tasks.ofService(id);
  if (tasks.some(isWanted)) return !tasks.some((task) => keepsAnswering(view, task));
  const last = newestOf(tasks);
  return last?.status.state !== TaskState.COMPLETE || last.desiredState === TaskState.REMOVE;
}

/** True for an exit that would use one of a limited number of attempts, or fail a release. */
export function mayBeExcused(task: Task): boolean {
  const hasExited = stateOf(task) === TaskState.FAILED || stateOf(task) === TaskState.COMPLETE;
  const isLimited = (task.spec.restart?.maxAttempts ?? 0) > 0;
  return hasExited && (isLimited || isTrial(task)) && isProjectServer(task) && !isExcused(task);
}

/** Describes the outage that explains the task's recent exit, if any. */
export function excuseOf(
  view: ClusterView,
  task: Task,
  dependencies: readonly Service[],
): string | undefined {
  const missed = dependencies.find((each) => isAway(view, each) || isJustBack(view, each, task));
  if (missed) return `${missed.spec.annotations.name} was away`;
  const replicas = view.tasks.ofService(task.serviceId);
  return replicas.some((each) => verdictOf(each)?.kind === "allFail")
    ? "all replicas were failing"
    : undefined;
}

/** A dependency without a health check runs before it accepts connections. */
function isJustBack(view: ClusterView, { id }: Service, task: Task): boolean {
  const working = view.tasks.ofService(id).filter((each) => keepsAnswering(view, each));
  const sinceMs = working.reduce((ms, each) => Math.min(ms, reachedAtMs(each)), Infinity);
  if (Math.abs(reachedAtMs(task) - sinceMs) > OUTAGE_MARGIN_MS) return false;
  return createdAtMs(task) < sinceMs || tasksInSlotOf(view, task).some(isExcused);
}

/** True if the dependency has returned since the task was created, and may not accept connections yet. */
export function hasJustReturned(
  view: ClusterView,
  { id }: Service,
  task: Task,
  ageMs: (task: Task, sinceMs: number) => number,
): boolean {
  const isRecent = (other: Task): boolean =>
    reachedAtMs(other) > createdAtMs(task) && ageMs(other, reachedAtMs(other)) < OUTAGE_MARGIN_MS;
  const working = view.tasks.ofService(id).filter((other) => keepsAnswering(view, other));
  return working.length > 0 && working.every(isRecent);
}
