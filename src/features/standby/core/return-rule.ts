import { unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { poolOn } from "../../../manager/volumes/core/standby.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import type { Failover, Node } from "../../../model/generated/types.ts";
import { placementObstacle, wantsTasks } from "./failover-rule.ts";
import type { StandbyGroup } from "./groups.ts";

/** Time for the services to start on a new home, before the former one may take them back. */
export const START_MS = 15_000;

export interface FormerHome {
  readonly node: Node;
  readonly poolId: string;
  /** The promoted snapshot. A disk whose lineage lacks it has gone back in time. */
  readonly snapshot: string;
}

/** Returns the automatic failover that brought all the volumes here, unless a task is known to have started since. */
export function reversibleFailover(
  view: VolumeView,
  { names }: StandbyGroup,
): Failover | undefined {
  const failovers = names.map((name) => view.homes.get(name)?.failover);
  const [first] = failovers;
  const isSame = (each: Failover | undefined): boolean =>
    each?.unusedSnapshot === first?.unusedSnapshot && each?.keptAs === "";
  return first?.unusedSnapshot && failovers.every(isSame) ? first : undefined;
}

/** Returns the home before that failover, if it is fit, has the volumes and could run the services. */
export function formerHomeOf(view: VolumeView, group: StandbyGroup): FormerHome | undefined {
  const failover = reversibleFailover(view, group);
  const node = view.nodes.get(failover?.nodeId ?? "");
  if (!failover || !node || group.mode !== "auto" || !wantsTasks(view, group)) return undefined;
  if (unreachableProblem(view, node) ?? placementObstacle(view, group, node)) return undefined;
  const [poolId, ...others] = new Set(group.names.map((name) => poolOn(view, node.id, name)));
  if (!poolId || others.length > 0 || group.strays.length > 0) return undefined;
  return { node, poolId, snapshot: failover.unusedSnapshot };
}
