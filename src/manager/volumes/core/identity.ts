import type { Node, VolumeHome } from "../../../model/generated/types.ts";
import { isDown, isUp } from "../../../model/node/condition.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { isOtherData } from "../../../model/task/data-identity.ts";
import { isMarked, type VolumeView } from "./volume-view.ts";
import { ownValue } from "../../../base/object/own-value.ts";

/** Returns the identity that the node reports for its copy, or "". */
export function identityOn(
  view: VolumeView,
  nodeId: string,
  name: string,
  path = view.homes.get(name)?.path,
): string {
  const { identities = {}, directories = {} } = view.inventoryOf(nodeId) ?? {};
  // After a directory's path has changed, the node watches the old one for a moment.
  return path && path !== ownValue(directories, name) ? "" : (ownValue(identities, name) ?? "");
}

export function recordedIdentity(home: VolumeHome | undefined): string {
  return home?.identities[home.nodeId] ?? "";
}

/** True if the home has a volume of this name, but not the one that held the data. */
export function isRecreated(view: VolumeView, name: string): boolean {
  const home = view.homes.get(name);
  return !!home && isOtherData(recordedIdentity(home), identityOn(view, home.nodeId, name));
}

/** Returns the record with the identity that its node reports, or undefined if the record stays. */
export function withReportedIdentity(view: VolumeView, home: VolumeHome): VolumeHome | undefined {
  const [recorded, found] = [recordedIdentity(home), identityOn(view, home.nodeId, home.name)];
  if (found === "" || found === recorded || isOtherData(recorded, found)) return undefined;
  return { ...home, identities: { [home.nodeId]: found } };
}

/**
 * Returns the node under whose id the home's host has joined again with the data. The hostname must
 * match too, because a clone of a disk has the same identities.
 */
export function returnedHost(view: VolumeView, home: VolumeHome): Node | undefined {
  const { name, hold, supersededNodeIds } = home;
  const [former, recorded] = [view.nodes.get(home.nodeId), recordedIdentity(home)];
  if (hold || recorded === "" || (former && !isDown(former))) return undefined;
  const hosts = view.nodes
    .byHostname(former ? displayName(former) : home.hostname)
    .filter((each) => isUp(each) && !supersededNodeIds.includes(each.id))
    .filter(({ id }) => {
      const found = identityOn(view, id, name);
      return found !== "" && !isOtherData(recorded, found) && !isMarked(view, id, name);
    });
  return hosts.length === 1 ? hosts[0] : undefined;
}
