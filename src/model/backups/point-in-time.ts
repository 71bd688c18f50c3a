import { err, ok, type Result } from "../../base/result.ts";
import type { BackupSnapshot } from "../generated/types.ts";

/** Selects a backup. With neither field, the latest. */
export interface PointInTime {
  /** The backup is the last one up to this time, or 0. */
  readonly atMs: number;
  /** The beginning of its id, or "". */
  readonly snapshotId: string;
}

/** `snapshots` are oldest first. */
export function backupAt(
  snapshots: readonly BackupSnapshot[],
  { atMs, snapshotId }: PointInTime,
  subject: string,
): Result<BackupSnapshot, string> {
  // After a wrong clock, the times are not in the order in which the backups were taken.
  const ordered = atMs === 0 ? snapshots : snapshots.toSorted((a, b) => a.timeMs - b.timeMs);
  const found = ordered.findLast(
    ({ id, timeMs }) => id.startsWith(snapshotId) && (atMs === 0 || timeMs <= atMs),
  );
  if (found) return ok(found);
  if (snapshots.length === 0) return err(`${subject} has no backup`);
  return err(
    snapshotId === ""
      ? `${subject} has no backup that old: give a later time in --at`
      : `${subject} has no backup ${snapshotId}: check --at`,
  );
}
