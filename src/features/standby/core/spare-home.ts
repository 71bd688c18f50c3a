import { hasOtherContents } from "../../../manager/volumes/core/copy-faults.ts";
import { unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { stateOf } from "../../../manager/volumes/core/standby-state.ts";
import { poolOn } from "../../../manager/volumes/core/standby.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import type { Node } from "../../../model/generated/types.ts";
import { isLossless } from "../../../model/status/standby-status.ts";
import { isRebootAnnounced, promotionProblem } from "./failover-rule.ts";
import type { StandbyGroup } from "./groups.ts";
import { evictedNames } from "./relocation.ts";
import { reversibleFailover } from "./return-rule.ts";

export interface SpareHome {
  readonly node: Node;
  readonly poolId: string;
  readonly names: readonly string[];
}

/**
 * Returns the node that has handed the volumes over with their last writes, while it has its superseded copy.
 * A pool that also has replaced data stays as it is: without that, it would differ from its last snapshot.
 */
function handedOverBy(view: VolumeView, { names }: StandbyGroup): SpareHome | undefined {
  const formerIdOf = (name: string): string | undefined => {
    const failover = view.homes.get(name)?.failover;
    return failover?.keptAs === "" && isLossless(failover) ? failover.nodeId : undefined;
  };
  const node = view.nodes.get(names.map(formerIdOf).find(Boolean) ?? "");
  if (!node) return undefined;
  const own = names.filter((name) => formerIdOf(name) === node.id);
  const [poolId, ...others] = new Set(own.map((name) => poolOn(view, node.id, name)));
  if (!poolId || others.length > 0) return undefined;
  const hasReplacedData = evictedNames(view, { homeId: node.id, poolId, names: own }).length > 0;
  return hasReplacedData ? undefined : { node, poolId, names: own };
}

/** Returns that node once its pool can become the standby, or another node has a copy that could take over. */
export function spareHomeOf(view: VolumeView, group: StandbyGroup): SpareHome | undefined {
  const { record, homeId, poolId } = group;
  if (!record || poolId === "" || reversibleFailover(view, group)) return undefined;
  const isSound =
    stateOf(record) === "complete" &&
    promotionProblem(view, group) === undefined &&
    !record.copyCheck?.damage &&
    !hasOtherContents(record);
  if (stateOf(record) !== "vacant" && !isSound) return undefined;
  const spare = handedOverBy(view, group);
  return spare && spare.node.id !== homeId && !unreachableProblem(view, spare.node)
    ? spare
    : undefined;
}

/** Like a standby that reboots, such a node is waited for: any other would need all data. */
export function awaitsSpareHome(view: VolumeView, group: StandbyGroup): boolean {
  return isRebootAnnounced(handedOverBy(view, group)?.node);
}
