import type { TaskLease } from "../../../model/generated/types.ts";
import { TASK_LEASES, removeLease } from "../../replicated-store/records/lease-records.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";

/** Deletes the leases that have run out. A new leader counts each as renewed just now. */
export function leaseExpiry({ clock }: LoopDeps): Reconciler {
  /** A renewal is a new object. */
  const firstSeenMs = new WeakMap<TaskLease, number>();
  return {
    name: "lease expiry",

    allKeys: (tx) => TASK_LEASES.keys(tx),

    keysFor(change) {
      const taskId = TASK_LEASES.keyChangedBy(change);
      return taskId === undefined ? [] : [taskId];
    },

    reconcile(tx, taskId) {
      const lease = TASK_LEASES.get(tx, taskId);
      if (!lease) return undefined;
      const nowMs = clock.monotonicMs();
      const sinceMs = firstSeenMs.get(lease) ?? nowMs;
      firstSeenMs.set(lease, sinceMs);
      const remainingMs = sinceMs + lease.holdMs - nowMs;
      if (remainingMs > 0) return remainingMs;
      removeLease(tx, lease);
      return undefined;
    },
  };
}
