// A failover is open, and reported, for as long as the former home has the writes that it lost.

import type { Failover, VolumeHome } from "../../../model/generated/types.ts";
import { isLossless } from "../../../model/status/standby-status.ts";
import { isReplacedName, isReplacedNameOf } from "../../../model/task/replaced-name.ts";
import { withLoss } from "./losses.ts";
import { hasCopy, type VolumeView } from "./volume-view.ts";

/** Oldest first. */
export function openFailoversOf(view: VolumeView, name: string): readonly Failover[] {
  const { earlierFailovers = [], failover = [] } = view.homes.get(name) ?? {};
  return earlierFailovers
    .concat(failover)
    .filter(
      ({ nodeId, keptAs }) =>
        view.nodes.get(nodeId) && hasCopy(view, nodeId, keptAs || name) === true,
    );
}

/** Returns the failovers that stay open when the copy on `homeId` becomes the home. */
export function failoversBeside(
  view: VolumeView,
  name: string,
  homeId: string,
): readonly Failover[] {
  return openFailoversOf(view, name).filter(
    ({ nodeId, keptAs }) => nodeId !== homeId || keptAs !== "",
  );
}

export function withFailover(home: VolumeHome, failover: Failover): VolumeHome {
  const ordinal = (home.earlierFailovers.at(-1)?.ordinal ?? -1) + 1;
  return {
    ...(isLossless(failover)
      ? home
      : withLoss(home, "failover", failover.lostSinceMs, failover.atMs)),
    failover: { ...failover, ordinal },
  };
}

/** Returns the records that change because the node, which now lists `names`, has renamed a superseded copy. */
export function homesWithRenamedCopies(
  view: VolumeView,
  nodeId: string,
  names: readonly string[],
): readonly VolumeHome[] {
  const added = names.filter(
    (name) => isReplacedName(name) && hasCopy(view, nodeId, name) === false,
  );
  if (added.length === 0) return [];
  const isAffected = (each?: Failover): boolean => each?.nodeId === nodeId && each.keptAs === "";
  return view.homes.all().flatMap((home) => {
    const { name, failover, earlierFailovers } = home;
    if (![failover, ...earlierFailovers].some(isAffected)) return [];
    const keptAs = added.find((each) => isReplacedNameOf(name, each));
    if (keptAs === undefined) return [];
    const renamed = (each: Failover): Failover => (isAffected(each) ? { ...each, keptAs } : each);
    return {
      ...home,
      failover: failover && renamed(failover),
      earlierFailovers: earlierFailovers.map(renamed),
    };
  });
}
