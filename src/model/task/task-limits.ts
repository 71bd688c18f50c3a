import type { ServiceSpec } from "../generated/types.ts";

/** Most tasks that one service may ask for. */
export const MAX_SERVICE_TASKS = 100_000;
/** Most tasks that all services together may ask for. A manager keeps each in memory: 1.5 to 3 KB. */
export const MAX_CLUSTER_TASKS = 200_000;
/** Leaders create no tasks beyond this, whatever services ask for: ended tasks are kept for a while, too. */
export const MAX_STORED_TASKS = 2 * MAX_CLUSTER_TASKS;
/** No further tasks are created for a service while this many of its tasks wait for a node. */
export const MAX_UNASSIGNED_TASKS = 10_000;

/** Number of tasks that a service asks for: replicas, or completions of a job. 0 where nodes decide it. */
export function requestedTasks({ replicated, replicatedJob }: ServiceSpec): number {
  return Number(replicated?.replicas ?? replicatedJob?.totalCompletions ?? 0);
}
