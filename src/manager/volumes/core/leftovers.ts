// A leftover is old data that nothing uses. It may have writes that exist nowhere else, so a user decides on it.
// For the data that `down -v` has kept, the user has decided already (removed-data.ts).

import {
  makeLeftover,
  type Leftover,
  type Node,
  type RemoveVolumeCopiesRequest,
} from "../../../model/generated/types.ts";
import { displayName, nodeArgument } from "../../../model/node/node-name.ts";
import { isLossless } from "../../../model/status/standby-status.ts";
import { isInside } from "../../../model/task/directories.ts";
import { directoryNameOf } from "../../../model/task/origins.ts";
import { isReplacedName, originalNameOf } from "../../../model/task/replaced-name.ts";
import { instantText } from "../../../model/time.ts";
import { openFailoversOf } from "./failovers.ts";
import { historyKey } from "./history.ts";
import { sourceOf, type UsesByName } from "./move-plan.ts";
import { lockProblem, unreachableProblem } from "./problems.ts";
import { planRemoval } from "./removal.ts";
import { REMOVED_DATA_MS } from "./removed-data.ts";
import { poolOn, standbyRecordOf } from "./standby.ts";
import { allSurvivors } from "./survivors.ts";
import { currentHome, isMarked, type VolumeView } from "./volume-view.ts";

const EARLIER_STATE = "an earlier state";

/** Returns the leftovers that the inventories show, without obstacles and sizes. */
export function leftoversOf(view: VolumeView): readonly Leftover[] {
  const copies = view.nodes
    .all()
    .flatMap((node) =>
      (view.inventoryOf(node.id)?.names ?? []).flatMap((name) => oldCopy(view, node, name) ?? []),
    );
  const pools = allSurvivors(view)
    .filter(
      ({ nodeId, poolId }) =>
        !Object.values(view.inventoryOf(nodeId)?.pools ?? {}).includes(poolId),
    )
    .map(({ poolId: name, nodeId, hostname, volumes, copiedMs }) => {
      const contents = `the state of ${instantText(copiedMs)}`;
      return makeLeftover({ kind: "surviving", name, nodeId, hostname, volumes, contents });
    });
  return [...copies, ...pools];
}

/** Describes the old files that a node has reported, unless a project has made them its directory. */
export function oldFilesOn(
  view: VolumeView,
  node: Node,
  name: string,
  path: string,
): Leftover | undefined {
  if (view.homes.all().some((home) => home.path !== "" && isInside(home.path, path)))
    return undefined;
  const place = {
    kind: "files",
    name: path,
    nodeId: node.id,
    hostname: displayName(node),
  } as const;
  if (name === "") return makeLeftover({ ...place, contents: "files of an adopted container" });
  // A converted volume may have become a directory again.
  const volume = currentHome(view, name) ? name : (directoryNameOf(name) ?? name);
  return makeLeftover({ ...place, volumes: [volume], contents: EARLIER_STATE });
}

function oldCopy(view: VolumeView, node: Node, name: string): Leftover | undefined {
  const home = view.homes.get(name);
  if (home?.nodeId === node.id) return undefined;
  // A replaced volume gets a home when a service mounts it. An export leaves a record without one.
  const isReplaced = !currentHome(view, name) && isReplacedName(name);
  if (!isReplaced && !isMarked(view, node.id, name) && !home?.supersededNodeIds.includes(node.id))
    return undefined;
  const volume = isReplaced ? originalNameOf(name) : name;
  const failover = openFailoversOf(view, volume).find(
    (each) => each.nodeId === node.id && (each.keptAs || volume) === name && !each.wasOutdated,
  );
  const removed = view.removedDataOf?.(name);
  const contents =
    failover && !isLossless(failover)
      ? `the writes since ${instantText(failover.lostSinceMs)} that a failover lost`
      : EARLIER_STATE;
  return makeLeftover({
    kind: isReplaced ? "replaced" : "superseded",
    name,
    nodeId: node.id,
    hostname: displayName(node),
    volumes: [volume],
    contents: removed
      ? `what down -v removed, kept until ${instantText(removed.removedMs + REMOVED_DATA_MS)}`
      : contents,
  });
}

/** For a superseded or replaced copy. */
export function removalOf({ kind, name, nodeId }: Leftover): RemoveVolumeCopiesRequest {
  return { name, nodeId, onlySuperseded: kind === "superseded", keepsData: false };
}

/** Says why the leftover must stay. */
export function leftoverObstacle(
  view: VolumeView,
  uses: UsesByName,
  leftover: Leftover,
): string | undefined {
  const { kind, name, nodeId, volumes } = leftover;
  const node = view.nodes.get(nodeId);
  const absence = node && unreachableProblem(view, node);
  if (absence !== undefined) return absence;
  for (const volume of view.removedDataOf?.(name) ? [] : volumes) {
    const hold = view.homes.get(volume)?.hold;
    if (hold) return lockProblem(volume, hold);
    if (
      !sourceOf(view, volume, uses.get(volume) ?? []).ok ||
      standbyRecordOf(view, volume)?.homeCheck?.damage
    )
      return `it may be the last good copy of ${volume}. ${byHand(view, leftover)}`;
    if (hasAwaitedPoints(view, leftover, volume))
      return `its points are not copied yet: see "skein volume history ${volume}". ${byHand(view, leftover)}`;
  }
  if (kind === "surviving" || kind === "files") return undefined;
  const removal = planRemoval(view, removalOf(leftover), uses.get(name) ?? []);
  return removal.ok ? undefined : removal.error;
}

/** A former pool keeps its record until the home needs no more of its points. */
function hasAwaitedPoints(
  view: VolumeView,
  { kind, name, nodeId }: Leftover,
  volume: string,
): boolean {
  const poolId = kind === "surviving" ? name : poolOn(view, nodeId, name);
  const isFormer = poolId !== poolOn(view, currentHome(view, volume)?.nodeId ?? "", volume);
  return isFormer && view.historyOf?.(historyKey(nodeId, poolId))?.names.includes(volume) === true;
}

function byHand(view: VolumeView, { kind, name, nodeId, hostname }: Leftover): string {
  if (kind === "files") return `If you do not need it, delete it on ${hostname}`;
  return kind === "surviving"
    ? `If you do not need it, run "skein volume copies rm ${name}" on ${hostname}`
    : `If you do not need it, run "skein volume rm --node ${nodeArgument(view, nodeId)} ${name}"`;
}
