import { openFailoversOf } from "../../../manager/volumes/core/failovers.ts";
import { unreachableProblem } from "../../../manager/volumes/core/problems.ts";
import { poolOn } from "../../../manager/volumes/core/standby.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import type { Node } from "../../../model/generated/types.ts";
import { isLossless } from "../../../model/status/standby-status.ts";
import type { StandbyGroup } from "./groups.ts";
import { reversibleFailover } from "./return-rule.ts";

export interface SpareHome {
  readonly node: Node;
  readonly poolId: string;
  readonly names: readonly string[];
}

/** Returns a former home that is back, had handed over with its last writes, and can no longer be returned to. */
export function spareHomeOf(view: VolumeView, group: StandbyGroup): SpareHome | undefined {
  if (reversibleFailover(view, group)) return undefined;
  const handedOverIds = (name: string): readonly string[] =>
    openFailoversOf(view, name).flatMap((each) =>
      isLossless(each) && each.keptAs === "" && each.nodeId !== group.homeId ? each.nodeId : [],
    );
  for (const id of new Set(group.names.flatMap(handedOverIds))) {
    const node = view.nodes.get(id);
    const names = group.names.filter((name) => handedOverIds(name).includes(id));
    const [poolId, ...others] = new Set(names.map((name) => poolOn(view, id, name)));
    if (node && !unreachableProblem(view, node) && poolId && others.length === 0)
      return { node, poolId, names };
  }
  return undefined;
}
