import { TaskState, type Task } from "../../model/generated/types.ts";
import { isTerminal } from "../../model/task/task-state.ts";
import { timestampMs } from "../../model/time.ts";

export function stateOf(task: Task): TaskState {
  return task.status.state;
}

/** True if the task should run, now or later. */
export function isWanted({ desiredState }: Task): boolean {
  return desiredState <= TaskState.COMPLETE;
}

/** True if no agent has received the task, so no agent will report its status. */
export function isUnassigned(task: Task): boolean {
  return stateOf(task) < TaskState.ASSIGNED;
}

/** True if the task is assigned and has not ended. */
export function isLive(task: Task): boolean {
  return !isUnassigned(task) && !isTerminal(stateOf(task));
}

/** Returns the time that has passed since `atMs`, a stored timestamp that concerns the task. */
export type AgeOf = (task: Task, atMs: number) => number;

export function createdAtMs({ meta }: Task): number {
  return timestampMs(meta.createdAt);
}

/**
 * Time at which the task entered its current state. Prefers the manager's timestamp, because agent
 * clocks may be skewed.
 */
export function reachedAtMs({ status }: Task): number {
  return timestampMs(status.appliedAt ?? status.timestamp);
}

/** Orders tasks by age, oldest first; ids break ties, so that all managers agree. */
export function byAge(left: Task, right: Task): number {
  const age = createdAtMs(left) - createdAtMs(right);
  if (age !== 0) return age;
  return left.id < right.id ? -1 : left.id > right.id ? 1 : 0;
}

export function newestOf(tasks: readonly Task[]): Task | undefined {
  return tasks.reduce<Task | undefined>(
    (newest, task) => (newest === undefined || byAge(newest, task) < 0 ? task : newest),
    undefined,
  );
}

/** A missing version counts as 0. */
export function hasSpecVersion(task: Task, version: Task["specVersion"]): boolean {
  return (task.specVersion?.index ?? 0) === (version?.index ?? 0);
}

/** Always true for tasks of services that are not jobs. */
export function isOfIteration(task: Task, iteration: Task["jobIteration"]): boolean {
  return (task.jobIteration?.index ?? 0) === (iteration?.index ?? 0);
}

export function isServing(task: Task): boolean {
  return isWanted(task) && stateOf(task) === TaskState.RUNNING;
}
