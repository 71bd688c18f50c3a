import type { TaskLease } from "../../../model/generated/types.ts";
import { needsLease } from "../../../model/node/leases.ts";
import { mayHaveLease } from "../../orchestrator/moves/leases.ts";
import { TASK_LEASES, removeLease } from "../../replicated-store/records/lease-records.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";
import { outlastsLease } from "../../volumes/core/lease-waivers.ts";
import { volumeView } from "../../volumes/volume-records.ts";

/** Deletes the leases that have run out. A new leader counts each as renewed just now. */
export function leaseExpiry({ clock }: LoopDeps): Reconciler {
  /** A renewal is a new object. */
  const firstSeenMs = new WeakMap<TaskLease, number>();
  return {
    name: "lease expiry",

    allKeys: (tx) => TASK_LEASES.keys(tx),

    keysFor(change) {
      if (change.kind === "task") return needsLease(change.object) ? [change.object.id] : [];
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
      if (outlastsLease(volumeView(tx), tx.tasks.get(taskId))) return lease.leaseMs;
      // A task behind a gate may resume, unless a promotion deletes its lease first.
      const task = lease.isGated ? tx.tasks.get(taskId) : undefined;
      if (!task || !mayHaveLease(task)) removeLease(tx, lease);
      return undefined;
    },
  };
}
