import { TaskState, type Task } from "../../../model/generated/types.ts";
import { failureIn, exitCodeIn } from "../../../model/status/stored-texts.ts";
import { isDown, serves } from "../../../model/node/condition.ts";
import type { ClusterView } from "../explain/cluster-view.ts";
import { isCompletedJobTask } from "../mode.ts";
import { completedOrFailed } from "../restart.ts";
import {
  byAge,
  hasSpecVersion,
  isOfIteration,
  isServing,
  isWanted,
  newestOf,
  stateOf,
} from "../task-order.ts";

/** An engine reports 255 after a power cut, and stops containers with SIGTERM (143) or SIGKILL (137). */
const HOST_EXIT_CODES = [255, 143, 137];

/** Number of such exits in one slot from which the program itself may be the cause. */
const MIN_HOST_EXITS = 3;

/** True if the host may have ended the task. A program can end with the same exit code. */
export function mayBeInterrupted({ status }: Task): boolean {
  return HOST_EXIT_CODES.includes(exitCodeIn(status.err) ?? 0);
}

/** Leaves out the failures that an outage of the host explains. */
export function withoutInterruptions(failures: readonly Task[]): readonly Task[] {
  const rest = failures.filter((task) => failureIn(task.status.err) !== "interrupted");
  if (rest.filter(mayBeInterrupted).length >= MIN_HOST_EXITS) return rest;
  return rest.filter((task) => !mayBeInterrupted(task));
}

/** Returns the slot's tasks with the same spec that ended unasked, oldest first. */
export function failuresOf(task: Task, slotTasks: readonly Task[]): readonly Task[] {
  return slotTasks
    .filter((other) => completedOrFailed(other) && !isCompletedJobTask(other))
    .filter((other) => hasSameSpecAndRun(other, task))
    .sort(byAge);
}

export function hasSameSpecAndRun(other: Task, task: Task): boolean {
  return hasSpecVersion(other, task.specVersion) && isOfIteration(other, task.jobIteration);
}

/** Returns the task that represents a slot. A dropped replacement is newer than the task that stayed. */
export function currentOf(slotTasks: readonly Task[]): Task | undefined {
  return newestOf(slotTasks.filter(isWanted)) ?? newestOf(slotTasks);
}

export function hasFailed(task: Task): boolean {
  return completedOrFailed(task) && stateOf(task) !== TaskState.COMPLETE;
}

/** A node that cannot write to its disk is down, but its running tasks keep their traffic. */
export function isLost(view: ClusterView, task: Task): boolean {
  const node = view.nodes.get(task.nodeId);
  if (node === undefined || !isDown(node)) return false;
  return !(serves(node) && isServing(task));
}
