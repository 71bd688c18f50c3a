// A volume that is deleted or forgotten has a successor of the same name, in the same repository.
// The successor's backups would soon push the last one of the earlier data out of the retention.

import type { BackupSnapshot } from "../../../model/generated/types.ts";

const SINCE = "since=";

/** Marks a backup with the time at which its volume began, so that the mark outlives the records. */
export function sinceTag(sinceMs: number): string {
  return `${SINCE}${sinceMs}`;
}

/** Returns the time of the last backup before each new beginning. `snapshots` are oldest first. */
export function lastTimesOfEarlierData(
  snapshots: readonly BackupSnapshot[],
  sinceMs: number,
): readonly number[] {
  const tags = snapshots.flatMap((each) => each.tags.filter((tag) => tag.startsWith(SINCE)));
  const starts = new Set([sinceMs, ...tags.map((tag) => Number(tag.slice(SINCE.length)))]);
  return [...starts].flatMap((ms) => snapshots.findLast(({ timeMs }) => timeMs < ms)?.timeMs ?? []);
}
