// `down -v` keeps a pool's data for a day under another name, so that a mistake can be undone.
// This is the only old data that Skein deletes automatically.

import type { RemovedData } from "../../../model/generated/types.ts";
import { fullDiskOf } from "../../../model/disks/space.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { CANNOT_GROW, reportsNoRoom, warnsOfStandby } from "../../../model/status/stored-texts.ts";
import { originalNameOf } from "../../../model/task/replaced-name.ts";
import { poolOn } from "./standby.ts";
import { currentHome, hasCopy, type VolumeView } from "./volume-view.ts";

export const REMOVED_DATA_MS = 24 * 3_600_000;

/** Keeping renames the volume, which only a pool does without a copy. */
export function canKeep(view: VolumeView, nodeId: string, name: string): boolean {
  return currentHome(view, name)?.nodeId === nodeId && poolOn(view, nodeId, name) !== "";
}

/** False once the user has deleted the data, or a service has mounted it, which gives it a home. */
export function isKept(view: VolumeView, { name, nodeId }: RemovedData): boolean {
  return hasCopy(view, nodeId, name) === true && !currentHome(view, name);
}

export function hasExpired({ removedMs }: RemovedData, wallMs: number): boolean {
  return wallMs >= removedMs + REMOVED_DATA_MS;
}

/**
 * Returns the data to delete now. Of each volume, the first and the latest removal stay: the first
 * has the real data, even if a script has since repeated `up` and `down -v`. A node without room
 * deletes one at a time, the latest first.
 */
export function dueData(
  view: VolumeView,
  all: readonly RemovedData[],
  wallMs: number,
): readonly RemovedData[] {
  const kept = all
    .filter((each) => isKept(view, each))
    .sort((left, right) => left.removedMs - right.removedMs);
  const current = kept.filter((each) => !hasExpired(each, wallMs));
  const stays = (data: RemovedData): boolean => {
    const same = current.filter(({ name }) => originalNameOf(name) === originalNameOf(data.name));
    const isLatestOfNode = data === current.findLast(({ nodeId }) => nodeId === data.nodeId);
    return (
      (data === same[0] || data === same.at(-1)) &&
      !(isLatestOfNode && lacksRoom(view, data.nodeId))
    );
  };
  return kept.filter((each) => !stays(each));
}

function lacksRoom(view: VolumeView, id: string): boolean {
  const node = view.nodes.get(id);
  const hasTightPool = view.homes.all().some(({ nodeId, standbyId }) => {
    const record = view.standbyOf?.(standbyId);
    if (!record || !node) return false;
    const { spaceWarning, error } = record;
    const warnedId = warnsOfStandby(spaceWarning) ? record.nodeId : nodeId;
    const isStuck = spaceWarning.includes(CANNOT_GROW) && warnedId === id;
    return isStuck || reportsNoRoom(error, displayName(node));
  });
  return hasTightPool || fullDiskOf(node) !== undefined;
}
