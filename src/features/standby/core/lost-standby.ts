// The store loses track of a standby whose host joins again, or that was chosen after the store's own
// image. Its pool is then a surviving copy, and the only evidence that the home has gone back in time.

import { NodeRole, type PoolCopy } from "../../../model/generated/types.ts";
import { survivorsOf } from "../../../manager/volumes/core/survivors.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import { isExcluded } from "./candidates.ts";
import type { StandbyGroup } from "./groups.ts";
import { isSnapshotName } from "./snapshots.ts";

export interface ReportedCopy extends PoolCopy {
  readonly nodeId: string;
}

/** With fewer than three managers, the store can go back in time with the home. */
export function sharesDiskWithStore(
  { nodes }: Pick<VolumeView, "nodes">,
  { homeId }: StandbyGroup,
): boolean {
  const managers = nodes.all().filter(({ role }) => role === NodeRole.MANAGER);
  return managers.length < 3 && managers.some(({ id }) => id === homeId);
}

/**
 * Returns the surviving copies from after `sinceMs` that may have been the group's standby, the newest first.
 * Any node can claim a copy, so only those count that the constraints allow to hold this data.
 */
export function formerStandbys(
  view: VolumeView,
  group: StandbyGroup,
  sinceMs: number,
): readonly ReportedCopy[] {
  const [name = ""] = group.names;
  const chosenMs = Math.max(sinceMs, view.homes.get(name)?.failover?.atMs ?? 0);
  return survivorsOf(view, name).flatMap(({ nodeId, poolId, copiedMs }) => {
    const node = view.nodes.get(nodeId);
    const pool = view.inventoryOf(nodeId)?.poolCopies.find((each) => each.poolId === poolId);
    if (!node || !pool || nodeId === group.homeId || isExcluded(group, node)) return [];
    const isWhole =
      isSnapshotName(pool.snapshot) && group.names.every((each) => pool.names.includes(each));
    return isWhole && copiedMs > chosenMs ? { ...pool, nodeId } : [];
  });
}
