import { TaskState, type Service, type Task } from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { keepsStoppedTasks } from "../../model/task/stopped.ts";
import { isTerminal } from "../../model/task/task-state.ts";
import { usesAttempt } from "./restart.ts";
import {
  byAge,
  hasSpecVersion,
  isOfIteration,
  isUnassigned,
  isWanted,
  newestOf,
  stateOf,
} from "./task-order.ts";
import { isScheduledJob } from "../../model/task/service-mode.ts";

/**
 * Returns the stopped tasks to delete from a slot: tasks marked for removal, tasks of a deleted
 * service, and the oldest tasks beyond `historyLimit`. Retains tasks that count as restart
 * attempts, the predecessor of a task that is waiting to start, and those that `compose stop` ended.
 * Source: swarmkit manager/orchestrator/taskreaper.
 */
export function reapable(
  service: Service | undefined,
  slotTasks: readonly Task[],
  historyLimit: number,
): readonly Task[] {
  const removable = slotTasks.filter((task) => hasStopped(task) && isUnwanted(task, service));
  // Without its task, a one-off job would run again.
  if (service === undefined || LABELS.oneOff.isSet(service.spec.annotations.labels))
    return removable;
  const maxAttempts = Number(service.spec.task.restart?.maxAttempts ?? 0);
  const limit = maxAttempts > 0 ? maxAttempts + 1 : historyLimit;
  if (limit < 0) return removable;
  const rest = slotTasks.filter((task) => !removable.includes(task));
  const beyond = (tasks: readonly Task[], count: number): readonly Task[] =>
    tasks.length > count ? oldest(tasks, tasks.length - count, maxAttempts) : [];
  if (!isScheduledJob(service.spec)) return [...removable, ...beyond(rest, limit)];
  // Each run has its own history, and keeps at least the task that decided its result.
  const runs = [...new Set(rest.map(({ jobIteration }) => jobIteration?.index ?? 0))];
  const tasksOf = (index: number): Task[] => rest.filter((task) => isOfIteration(task, { index }));
  return [...removable, ...runs.flatMap((run) => beyond(tasksOf(run), Math.max(limit, 1)))];
}

/** True if the task has ended or will never be assigned. */
function hasStopped(task: Task): boolean {
  const neverRuns = isUnassigned(task) && !isWanted(task);
  return isTerminal(stateOf(task)) || neverRuns;
}

function isUnwanted(task: Task, service: Service | undefined): boolean {
  if (service === undefined) return true;
  return (
    task.desiredState >= TaskState.REMOVE &&
    (task.nodeId === "" || !keepsStoppedTasks(service.spec))
  );
}

function oldest(tasks: readonly Task[], count: number, maxAttempts: number): readonly Task[] {
  const hasWaitingTask = tasks.some(({ desiredState }) => desiredState === TaskState.READY);
  const predecessor = hasWaitingTask
    ? newestOf(tasks.filter((task) => !isWanted(task)))
    : undefined;
  const newest = newestOf(tasks);
  const isAttempt = (task: Task): boolean =>
    maxAttempts > 0 && usesAttempt(task) && hasSpecVersion(task, newest?.specVersion);
  // Retain counted attempts: without them `maxAttempts` would never be reached.
  const attempts = tasks.filter((task) => task !== newest && isAttempt(task)).sort(byAge);
  const retained = new Set([predecessor, ...attempts.slice(-maxAttempts)]);
  if (newest !== undefined && isAttempt(newest)) retained.add(newest);
  return tasks
    .filter((task) => hasStopped(task) && !isWanted(task) && !retained.has(task))
    .sort((left, right) => Number(isAttempt(left)) - Number(isAttempt(right)) || byAge(left, right))
    .slice(0, count);
}
