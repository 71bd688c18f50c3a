// A backup has the time of the leader's clock. One that was taken while that clock was ahead would
// pass for the latest until its time has come, and would push its successors out of the retention.

import type { BackupSnapshot } from "../../../model/generated/types.ts";

const POSITION = "position=";

/** A backup's place in the order in which they were taken. Normally its time. */
function positionOf({ tags, timeMs }: BackupSnapshot): number {
  return Number(tags.find((tag) => tag.startsWith(POSITION))?.slice(POSITION.length)) || timeMs;
}

/** Returns the tags that put a new backup after `previous`, if its time does not. */
export function positionTags(
  previous: BackupSnapshot | undefined,
  timeMs: number,
): readonly string[] {
  const position = previous ? positionOf(previous) : 0;
  return timeMs > position ? [] : [`${POSITION}${position + 1}`];
}

export function isOutOfOrder(snapshot: BackupSnapshot): boolean {
  return positionOf(snapshot) !== snapshot.timeMs;
}

export function oldestFirst<T extends BackupSnapshot>(snapshots: readonly T[]): readonly T[] {
  return snapshots.toSorted((a, b) => positionOf(a) - positionOf(b));
}

/** Widens each rule of `keep` by the backups that are dated after `latest`, which restic counts first. */
export function widenedKeep(
  keep: string,
  snapshots: readonly BackupSnapshot[],
  latest: BackupSnapshot,
): string {
  const extra = snapshots.filter(({ timeMs }) => timeMs > latest.timeMs).length;
  return keep.replace(/\d+/g, (count) => String(Number(count) + extra));
}
