import { gateObstacle } from "../../../manager/volumes/core/gated-leases.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import { TaskState, type Standby } from "../../../model/generated/types.ts";
import { gatedLifetimeMs } from "../../../model/node/leases.ts";
import { GATE_SETUP_MS } from "../../../model/status/standby-status.ts";
import type { HomeContact } from "./write-times.ts";

/** Returns how long a failover would wait now, and whether a new gate is about to shorten that. */
export function failoverWait(
  view: VolumeView,
  record: Standby,
  { leases, wallMs }: HomeContact,
): Pick<Standby, "failoverMs" | "awaitsGate" | "ungatedSinceMs"> {
  const waitsMs = leases.map(({ isGated, leaseMs, holdMs }) =>
    isGated ? gatedLifetimeMs(leaseMs) : holdMs,
  );
  const ungated = leases.flatMap(({ taskId, nodeId, isGated, waiver }) => {
    const task = isGated ? undefined : view.tasks.onNode(nodeId).find(({ id }) => id === taskId);
    if (!task || gateObstacle(view, task) !== undefined) return [];
    return { isDue: waiver === 0 && task.status.state === TaskState.RUNNING };
  });
  const isDue = ungated.length > 0 && ungated.every((each) => each.isDue);
  const ungatedSinceMs = isDue ? record.ungatedSinceMs || Math.floor(wallMs) : 0;
  const awaitsGate = isDue ? wallMs - ungatedSinceMs < GATE_SETUP_MS : ungated.length > 0;
  return { failoverMs: Math.max(0, ...waitsMs), awaitsGate, ungatedSinceMs };
}
