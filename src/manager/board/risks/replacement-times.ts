import type { Task } from "../../../model/generated/types.ts";
import { needsLease } from "../../../model/node/leases.ts";
import { HEARTBEAT_MS, MISSED_HEARTBEATS } from "../../../model/node/timers.ts";
import { durationMs } from "../../../model/time.ts";
import { downPatienceMs } from "../../orchestrator/moves/down-node.ts";
import { expectedHoldMs } from "../../orchestrator/moves/leases.ts";
import type { ReadTx } from "../../store/store.ts";
import type { FailedView } from "./failed-view.ts";

/** Counted from the failure. */
interface Times {
  /** The scheduler gets the replacement. */
  readonly placedMs: number;
  /** Its container may start. */
  readonly startedMs: number;
}

/** Returns a function for the times of each task's replacement. `tasks` are those of the failed node. */
export function replacementTimes(
  tx: ReadTx,
  failed: FailedView,
  tasks: readonly Task[],
): (task: Task) => Times {
  const period = tx.clusters.all()[0]?.spec.dispatcher?.heartbeatPeriod;
  const downMs = MISSED_HEARTBEATS * (durationMs(period, 0) || HEARTBEAT_MS);
  const leaseMsOf = (task: Task): number => {
    const service = needsLease(task) ? tx.services.get(task.serviceId) : undefined;
    return service ? expectedHoldMs(tx, task, service, failed.view.leaseOf?.(task.id)) : 0;
  };
  // A failover waits for the leases of all tasks on its volumes, and then replaces them at once.
  const failoverMs = new Map<string, number>();
  for (const task of tasks) {
    for (const name of failed.failedOver(task))
      failoverMs.set(name, Math.max(failoverMs.get(name) ?? downMs, leaseMsOf(task)));
  }
  return (task) => {
    const failovers = failed.failedOver(task).map((name) => failoverMs.get(name) ?? 0);
    const placedMs =
      failovers.length > 0 ? Math.max(...failovers) : downMs + downPatienceMs(tx, task);
    return { placedMs, startedMs: Math.max(placedMs, leaseMsOf(task)) };
  };
}
