import { Counter } from "../../../base/object/counter.ts";
import { hasCopy, type VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import type { Node } from "../../../model/generated/types.ts";
import { zoneOf } from "../../../model/node/node-name.ts";
import type { StandbyGroup } from "./groups.ts";
import { differInArchitecture } from "../../../model/node/architecture.ts";

/** With this much left after the copy, more space is no reason to prefer a node. */
const AMPLE_BYTES = 20 * 2 ** 30;

export interface Offer {
  readonly node: Node;
  /** Free space that the copy would leave on its disk. */
  readonly leftBytes: number;
}

/** Counts by node ID the other pools that would be in use there after the group's home has failed. */
export function failoverLoads(view: VolumeView, { homeId, record }: StandbyGroup): Counter {
  const homeIds = new Map(view.homes.all().map(({ standbyId, nodeId }) => [standbyId, nodeId]));
  return Counter.of(
    (view.standbys?.() ?? []).flatMap(({ id, nodeId, snapshot }) => {
      // A standby that is being appointed has no home yet. Those of one host are often chosen together.
      const ownHomeId = homeIds.get(id) ?? (snapshot === "" ? homeId : undefined);
      if (id === record?.id || ownHomeId === undefined) return [];
      return ownHomeId === homeId ? nodeId : ownHomeId;
    }),
  );
}

/**
 * Orders the candidates: the home's architecture, another zone, enough space, few pools after a failover, no old copy
 * that a failover would have to rename, few standbys. A node is short of space if another has twice as much left.
 */
export function rankOffers(
  view: VolumeView,
  group: StandbyGroup,
  offers: readonly Offer[],
): readonly Offer[] {
  const { homeId, names, record } = group;
  const home = view.nodes.get(homeId);
  const loads = failoverLoads(view, group);
  const standbys = Counter.of((view.standbys?.() ?? []).map(({ nodeId }) => nodeId));
  const enoughBytes = Math.min(
    AMPLE_BYTES,
    Math.max(...offers.map(({ leftBytes }) => leftBytes)) / 2,
  );
  const costsOf = ({ node, leftBytes }: Offer): readonly number[] => [
    Number(differInArchitecture(home, node)),
    Number(home !== undefined && zoneOf(node) === zoneOf(home)),
    Number(node.id === record?.nodeId && !!record.copyCheck?.damage),
    Math.max(0, enoughBytes - leftBytes),
    loads.get(node.id),
    Number(names.some((name) => hasCopy(view, node.id, name))),
    standbys.get(node.id),
  ];
  return offers
    .map((offer) => ({ offer, costs: costsOf(offer) }))
    .sort(
      (left, right) =>
        left.costs.map((cost, at) => cost - (right.costs[at] ?? 0)).find(Boolean) ?? 0,
    )
    .map(({ offer }) => offer);
}
