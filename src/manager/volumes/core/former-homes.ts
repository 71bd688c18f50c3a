// A home that is replaced while it is out of reach gets no mark on its disk. If its host joins again, the
// node has another ID, so only the data's identity shows that it is the superseded copy.

import type { VolumeHome } from "../../../model/generated/types.ts";
import { isUp } from "../../../model/node/condition.ts";
import { isOtherData } from "../../../model/task/data-identity.ts";
import { isLost } from "./backup-advice.ts";
import { identityOn, recordedIdentity } from "./identity.ts";
import type { VolumeView } from "./volume-view.ts";

const MAX_IDENTITIES = 8;

/** Returns the identities to record when `next` takes the place of `former`. */
export function supersededIdentitiesOf(
  view: VolumeView,
  former: VolumeHome,
  next: VolumeHome,
): readonly string[] {
  // A directory's identity also matches other files at its path.
  const isUnmarked = former.path === "" && !isUp(view.nodes.get(former.nodeId));
  return [...former.supersededIdentities, isUnmarked ? recordedIdentity(former) : ""]
    .filter((each) => each !== "" && each !== recordedIdentity(next))
    .slice(-MAX_IDENTITIES);
}

/**
 * Returns the record after a new node has listed the volume, or undefined if it stays. While the home is
 * lost, the user decides: a restored record may not know that the volume has returned to that host.
 */
export function withFormerHome(
  view: VolumeView,
  home: VolumeHome,
  nodeId: string,
): VolumeHome | undefined {
  const { name, supersededNodeIds, supersededIdentities } = home;
  const found = identityOn(view, nodeId, name);
  if (found === "" || supersededIdentities.every((each) => isOtherData(each, found)))
    return undefined;
  // The present home may have joined again before its former ID is down.
  if (recordedIdentity(home) !== "" && !isOtherData(recordedIdentity(home), found))
    return undefined;
  if (nodeId === home.nodeId || supersededNodeIds.includes(nodeId) || isLost(view, name))
    return undefined;
  return { ...home, supersededNodeIds: [...supersededNodeIds, nodeId] };
}
