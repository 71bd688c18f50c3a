import type { ServiceSpec } from "../generated/types.ts";

/** Specs that request more tasks are rejected. */
export const MAX_SERVICE_TASKS = 100_000;
/** Limit on the tasks requested by all services. Each takes 1.5 to 3 KB of a manager's memory. */
export const MAX_CLUSTER_TASKS = 200_000;
/** The leader stops creating tasks at this total, which includes task history. */
export const MAX_STORED_TASKS = 2 * MAX_CLUSTER_TASKS;
/** No further tasks are created for a service while this many of its tasks wait for a node. */
export const MAX_UNASSIGNED_TASKS = 10_000;
/** A Raft snapshot stores a copy of the spec in each task, and a manager accepts at most 1 GiB. */
export const MAX_CLUSTER_SPEC_BYTES = 512 * 1024 * 1024;
/** The scheduler evaluates each constraint of a service on each node. */
export const MAX_CONSTRAINTS = 1_000;
/** The scheduler recurses once per placement preference. */
export const MAX_PREFERENCES = 64;

/** Returns the replica count or a job's total completions, and 0 for global modes. */
export function requestedTasks({ replicated, replicatedJob }: ServiceSpec): number {
  return Number(replicated?.replicas ?? replicatedJob?.totalCompletions ?? 0);
}
