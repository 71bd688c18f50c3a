import type { Service, Task } from "../../model/generated/types.ts";
import {
  MAX_SERVICE_TASKS,
  MAX_UNASSIGNED_TASKS,
  requestedTasks,
} from "../../model/task/task-limits.ts";
import { isUnassigned, isWanted } from "./task-order.ts";

/**
 * Number of tasks that may be created for a service which has `tasks`, at most `missing`. Bounds what a typo in the
 * number of replicas costs: tasks that no node can take are useless, and each takes memory on every manager.
 */
export function creatableTasks(tasks: readonly Task[], missing: number): number {
  // The service is small: there is nothing to bound, and no reason to count.
  if (missing + tasks.length <= MAX_UNASSIGNED_TASKS) return missing;
  const wanted = tasks.filter(isWanted);
  const unassigned = wanted.filter(isUnassigned).length;
  const capacity = Math.min(MAX_UNASSIGNED_TASKS - unassigned, MAX_SERVICE_TASKS - wanted.length);
  return Math.max(0, Math.min(missing, capacity));
}

/** True while a service has fewer tasks than it asks for because too many of them wait for a node. */
export function isThrottled({ spec }: Service, tasks: readonly Task[]): boolean {
  const requested = spec ? requestedTasks(spec) : 0;
  if (requested <= MAX_UNASSIGNED_TASKS) return false;
  const missing = Math.min(requested, MAX_SERVICE_TASKS) - tasks.filter(isWanted).length;
  // Tasks that ended for good are missing as well, but no limit holds them back.
  return missing > 0 && creatableTasks(tasks, missing) < missing;
}
