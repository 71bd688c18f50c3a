// A task with `skein.at-most-one` runs only while its node holds a lease on the task's slot. The
// node counts the lease from when it sent the request, and a manager from when it applied the
// renewal. So the node's count always ends first, and no two clocks are ever compared.

import type { Task } from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";
import { durationMs } from "../time.ts";

/** Leaves time for an election, or for a restart of the daemon. */
export const MIN_LEASE_MS = 5_000;
/** Limit of each list in a request. */
export const MAX_LEASES_PER_CALL = 1_000;

/** Docker's default. */
const DEFAULT_GRACE_MS = 10_000;
/** A manager's clock may run this much faster than a node's. */
const MAX_CLOCK_RATIO = 1.1;
/** Time for the watchdog to notice the deadline, and for SIGKILL to take effect. */
const KILL_MARGIN_MS = 5_000;

/** The times at which a node stops a task, on the watchdog's clock. */
export interface Deadline {
  /** End of the lease: the task gets its stop signal. */
  readonly stopAtMs: number;
  readonly killAtMs: number;
}

export function needsLease({ serviceAnnotations }: Task): boolean {
  return LABELS.atMostOne.read(serviceAnnotations.labels);
}

export function deadlineOf(task: Task, stopAtMs: number): Deadline {
  return { stopAtMs, killAtMs: stopAtMs + graceMsOf(task) };
}

/** Returns how long after a renewal the managers assume that the task may still run. */
export function leaseLifetimeMs(task: Task, leaseMs: number): number {
  return Math.ceil((leaseMs + graceMsOf(task)) * MAX_CLOCK_RATIO) + KILL_MARGIN_MS;
}

export function graceMsOf({ spec }: Task): number {
  return durationMs(spec.container?.stopGracePeriod, DEFAULT_GRACE_MS);
}
