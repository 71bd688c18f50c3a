// A task with `skein.at-most-one` runs only while its node holds a lease on the task's slot. The
// node counts the lease from when it sent the request, and a manager from when it applied the
// renewal. So the node's count always ends first, and no two clocks are ever compared.

import { makeTask, type Task } from "../generated/types.ts";
import type { Labels } from "../labels/schema/label.ts";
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
/** Time for the packets that have passed a gate to arrive. */
const GATE_MARGIN_MS = 1_000;

/** The times at which a node stops a task, on the watchdog's clock. */
export interface Deadline {
  /** End of the lease: the task gets its stop signal. */
  readonly stopAtMs: number;
  readonly killAtMs: number;
  /** If true, the task keeps running behind its closed gate. If that is not closed, it is killed at `stopAtMs`. */
  readonly isGated?: boolean;
}

/** Never passes. Watchdogs of earlier releases read it too. */
export const WAIVED: Deadline = { stopAtMs: 2 ** 50, killAtMs: 2 ** 50 };

export function isWaived(deadline: Deadline | undefined): boolean {
  return deadline?.stopAtMs === WAIVED.stopAtMs;
}

/** True for `skein.standby=auto`, which implies `skein.at-most-one`. */
export function failsOverAlone(serviceLabels: Labels | undefined): boolean {
  return LABELS.standby.read(serviceLabels) === "auto";
}

export function isAtMostOne(serviceLabels: Labels | undefined): boolean {
  return LABELS.atMostOne.read(serviceLabels) || failsOverAlone(serviceLabels);
}

export function needsLease({ serviceAnnotations }: Task): boolean {
  return isAtMostOne(serviceAnnotations.labels);
}

export function deadlineOf(task: Task, stopAtMs: number): Deadline {
  return { stopAtMs, killAtMs: stopAtMs + expiryGraceMs(task) };
}

/** Returns the deadline after a grant until `grantedMs`. An earlier, longer lease stays in force. */
export function extendedDeadline(
  task: Task,
  current: Deadline | undefined,
  grantedMs: number,
  isGated: boolean,
): Deadline {
  const stopAtMs = Math.max(grantedMs, current?.stopAtMs ?? 0);
  if (isGated) return { ...deadlineOf(task, stopAtMs), isGated };
  // The managers have allowed no grace period after a gated lease.
  const allowedMs = current?.isGated ? current.stopAtMs : (current?.killAtMs ?? 0);
  return { stopAtMs, killAtMs: Math.max(allowedMs, deadlineOf(task, grantedMs).killAtMs) };
}

/** Returns how long after a renewal the managers assume that a gate may still be open. */
export function gatedLifetimeMs(leaseMs: number): number {
  return Math.ceil(leaseMs * MAX_CLOCK_RATIO) + GATE_MARGIN_MS;
}

/**
 * Returns the gated lease for a restart of the daemon: the longest that a recovery also waits for.
 * Even the only manager grants no more for its reboot: a cluster restored from a backup would start a second writer.
 */
export function restartLeaseMs(task: Task, leaseMs: number): number {
  return Math.floor((leaseLifetimeMs(task, leaseMs) - GATE_MARGIN_MS) / MAX_CLOCK_RATIO);
}

/** Returns the longest that a task writes after a renewal, if a failover usually waits `waitMs` for it. */
export function longestWritesMs(waitMs: number): number {
  return restartLeaseMs(makeTask(), (waitMs - GATE_MARGIN_MS) / MAX_CLOCK_RATIO);
}

/** Returns how long after a renewal the managers assume that the task may still run. */
export function leaseLifetimeMs(task: Task, leaseMs: number): number {
  return Math.ceil((leaseMs + expiryGraceMs(task)) * MAX_CLOCK_RATIO) + KILL_MARGIN_MS;
}

/** A failover waits for the kill, so it limits the grace period after a lease has run out. */
function expiryGraceMs(task: Task): number {
  const limitMs = failsOverAlone(task.serviceAnnotations.labels) ? DEFAULT_GRACE_MS : Infinity;
  return Math.min(graceMsOf(task), limitMs);
}

export function graceMsOf({ spec }: Task): number {
  return durationMs(spec.container?.stopGracePeriod, DEFAULT_GRACE_MS);
}
