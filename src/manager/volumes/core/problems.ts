import {
  NodeSpec_Availability,
  type Node,
  type VolumeHold,
  type VolumeHome,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { conditionOf, isDown, isUp, lastFaultOf } from "../../../model/node/condition.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { displayName, nodeArgument } from "../../../model/node/node-name.ts";
import { isHeld } from "../../../model/node/hold.ts";
import { diagnosisOf, needsRepair, repairableFault } from "../../../model/node/remedies.ts";
import {
  hasCopy,
  isExternalOn,
  isMarked,
  supersededIdsOf,
  type VolumeView,
} from "./volume-view.ts";
import { listNames } from "../../../base/text.ts";
import { isRecreated } from "./identity.ts";
import { isAnchor } from "../../../model/task/named-volumes.ts";
import { lastCopyAdviceOf } from "./standby.ts";
import { restoreCommandOf } from "./backup-advice.ts";
import { conflictProblem } from "./copy-faults.ts";
import { survivorAdvice } from "./survivors.ts";
import { isRewinding, rewindProblem } from "./rewinding.ts";
import {
  chooseCommand,
  otherNodesWithCopy,
  waysOutOf,
  waysOutText,
  type HomeName,
} from "./ways-out.ts";

// Each text says why a volume's tasks wait and, after a colon, the ways out.

/** `lastResort` follows only if no standby or former home is within reach. */
function waysOut(view: VolumeView, home: HomeName, lastResort = ""): string {
  const ways = waysOutOf(view, home);
  return (
    waysOutText(view, home.name, ways) +
    (ways.some(({ kind }) => kind === "standby" || kind === "formerHome") ? "" : lastResort)
  );
}

export function homeProblem(view: VolumeView, home: VolumeHome): string | undefined {
  if (isRewinding(home) && isUp(view.nodes.get(home.nodeId)))
    return dataProblem(view, home) ?? rewindProblem(home);
  if (home.hold && !isRewinding(home)) return lockProblem(home.name, home.hold);
  const node = isAnchor(home.name) ? undefined : view.nodes.get(home.nodeId);
  return dataProblem(view, home) ?? (node && nodeProblem(view, home.name, node));
}

/** Activities of the locks that the leader takes without a command. */
export const POOL_ACTIVITIES = {
  into: "prepared for its standby",
  outOf: "moved back from its pool",
};

export function lockProblem(name: string, { activity }: VolumeHold): string {
  const advice = Object.values(POOL_ACTIVITIES).includes(activity)
    ? "its services start again once the last changes are copied"
    : "wait until that command ends, or interrupt it";
  return `volume ${name} is being ${activity}: ${advice}`;
}

/** Says why the home's copy is missing or may be stale. */
export function dataProblem(view: VolumeView, home: VolumeHome): string | undefined {
  const { name, nodeId, hostname, rivalNodeIds, isCreated } = home;
  if (isAnchor(name)) return undefined;
  const rivals = rivalNodeIds.filter(
    (id) => view.nodes.get(id) && hasCopy(view, id, name) !== false,
  );
  const node = view.nodes.get(nodeId);
  if (!node)
    return `volume ${name} was on ${hostname}, which was removed: ${waysOut(view, home, olderCopy(view, home))}. If that host still has the data, let it join again instead`;
  if (isCreated && hasCopy(view, nodeId, name) === false) {
    return `volume ${name} has vanished from ${displayName(node)}: restore it there, as by mounting its disk, or ${waysOut(view, home, olderCopy(view, home))}${unseenCopy(view, home)}`;
  }
  if (isRecreated(view, name)) return recreatedProblem(view, home, node);
  if (isMarked(view, nodeId, name)) return supersededProblem(view, name, nodeId);
  return rivals.length > 0
    ? choiceProblem(view, name, [nodeId, ...rivals])
    : conflictProblem(view, name);
}

function recreatedProblem(view: VolumeView, home: VolumeHome, node: Node): string {
  const { name } = home;
  const host = nodeArgument(view, node.id);
  const ways =
    lastCopyAdviceOf(view, name) ??
    `${survivorAdvice(view, name)}run ${restoreCommandOf(view, name) ?? `"skein volume import --replace --node ${host} ${name}" with an archive`}, ` +
      `or "skein volume choose ${name} ${host}" to use it as it is${olderCopy(view, home)}`;
  return `volume ${name} on ${displayName(node)} was created again, and is not the one that held the data: mount its disk, or ${ways}`;
}

/** A full disk does not keep tasks from starting, but they may fail. */
export function fullDiskProblem(
  view: VolumeView,
  nodeId: string,
  name: string,
): string | undefined {
  if (view.inventoryOf(nodeId)?.fullNames.includes(name) !== true) return undefined;
  return `the disk of volume ${name} on ${nodeArgument(view, nodeId)} is full: free some space there, or run "skein volume move ${name}"`;
}

export function supersededProblem(view: VolumeView, name: string, nodeId: string): string {
  const node = nodeArgument(view, nodeId);
  const newer = otherNodesWithCopy(view, { name, nodeId, hostname: "" }).filter(
    ({ id }) => !isMarked(view, id, name),
  );
  const way =
    newer.length > 0
      ? `run ${chooseCommand(view, name, newer)} to use the copy there`
      : `bring back the node with the newer copy and choose that`;
  return (
    `volume ${name} on ${node} was superseded by another copy, which a restored backup does not know: ` +
    `${way}, or run "skein volume choose ${name} ${node}" to return to the old data` +
    (restoreCommandOf(view, name)
      ? `. If "skein volume restore" was interrupted, repeat that instead`
      : "")
  );
}

/** Says why the node with the volume takes no tasks. */
export function nodeProblem(view: VolumeView, name: string, node: Node): string | undefined {
  const start = `volume ${name} is on ${displayName(node)}, which is`;
  if (!isUp(node)) {
    const state = isDown(node) ? "down" : "not connected";
    // Such as a full disk. The data is intact, so no other copy is offered.
    const fault = repairableFault(diagnosisOf(node));
    if (fault !== undefined) return `${start} ${state}: repair that node, which reports "${fault}"`;
    if (conditionOf(node) === "rebooting") return `${start} ${state}: wait for its reboot`;
    return `${start} ${state}: start that node, or ${waysOut(view, { name, nodeId: node.id, hostname: displayName(node) })}`;
  }
  if (node.spec.availability === NodeSpec_Availability.ACTIVE) return undefined;
  if (isHeld(node))
    return `${start} held: wait until its reboot, takeover or hand-back has finished`;
  const state = node.spec.availability === NodeSpec_Availability.DRAIN ? "drained" : "paused";
  return `${start} ${state}: run "skein node update --availability active ${nodeArgument(view, node.id)}", or "skein volume move ${name} NODE"`;
}

/** Says why the leader cannot read, write or remove the node's volumes. */
export function unreachableProblem(view: VolumeView, node: Node): string | undefined {
  const host = displayName(node);
  if (!isUp(node))
    return isHeld(node)
      ? `${host} is held: try again when its reboot, takeover or hand-back has finished`
      : `${host} is down: ${needsRepair(diagnosisOf(node)) ? "repair" : "start"} it, or remove the node`;
  if (!hasFeature(node, FEATURES.volumeHomes))
    return `${host} does not run ${FEATURES.volumeHomes.requirement}: upgrade it, or use "docker volume" there`;
  return view.inventoryOf(node.id)
    ? undefined
    : `${host} has not listed its volumes: check its engine`;
}

export function choiceProblem(view: VolumeView, name: string, nodeIds: readonly string[]): string {
  const nodes = listNames(nodeIds.map((id) => nodeArgument(view, id)).sort());
  return (
    `volume ${name} is on several nodes (${nodes}): run "skein volume choose ${name} NODE", ` +
    `or set ${LABELS.volumes.key}=any on the service if every copy will do`
  );
}

export function mixedProblem(view: VolumeView, name: string): string | undefined {
  const nodeIds = view.nodes.all().map(({ id }) => id);
  const local = nodeIds.filter((id) => hasCopy(view, id, name) === true);
  if (local.length === 0) return undefined;
  const external = nodeIds.filter((id) => isExternalOn(view, id, name));
  const names = (ids: readonly string[]): string =>
    listNames(ids.map((id) => nodeArgument(view, id)).sort());
  return (
    `volume ${name} is local on ${names(local)}, but has a driver or options on ${names(external)}: ` +
    `run "skein volume choose ${name} NODE" to use a local copy, or "skein volume rm --node NODE ${name}" for each`
  );
}

/** A node that has just joined or been upgraded may turn out to have the volume. */
export function inventoryProblem(view: VolumeView, name: string): string | undefined {
  const silent = view.nodes.all().find((node) => owesInventory(view, node));
  return (
    silent &&
    `volume ${name} may be on ${displayName(silent)}, which has not listed its volumes yet: if this lasts, check its engine`
  );
}

export function owesInventory(view: VolumeView, node: Node): boolean {
  return (
    isUp(node) &&
    hasFeature(node, FEATURES.volumeHomes) &&
    lastFaultOf(node) === undefined &&
    view.inventoryOf(node.id) === undefined
  );
}

/** The last resort, once the home's data is gone. */
function olderCopy(view: VolumeView, { name, nodeId }: HomeName): string {
  const nodes = supersededIdsOf(view, name)
    .flatMap((id) => view.nodes.get(id) ?? [])
    .filter((node) => node.id !== nodeId && isUp(node));
  if (nodes.length === 0) return "";
  return `. ${chooseCommand(view, name, nodes)} returns to a superseded copy, which lacks all later writes`;
}

/** A restored cluster does not know of a move since its backup. */
function unseenCopy(view: VolumeView, { nodeId }: HomeName): string {
  const hosts = view.nodes
    .all()
    .filter((node) => node.id !== nodeId && isDown(node))
    .map(displayName);
  if (hosts.length === 0) return "";
  return `. If this cluster was restored from a backup, first bring back ${listNames(hosts.sort())}: the volume may have moved there since`;
}
