import { backoffMs } from "../../../base/backoff.ts";
import {
  makeBackupRecord,
  type BackupRecord,
  type BackupSnapshot,
} from "../../../model/generated/types.ts";
import type { Timetable } from "../../../model/labels/schema/schedule-types.ts";
import { DELETED, STATE_RECORD } from "../../../model/status/backup-status.ts";
import type { Coverage } from "./coverage.ts";

const HOUR_MS = 3_600_000;
/** Each attempt may pause a database. */
const RETRY = { firstMs: 5 * 60_000, maxMs: 6 * HOUR_MS };
/** Time for a scheduled backup to succeed before it is overdue. */
const GRACE_MS = 6 * HOUR_MS;
/** How long a deleted volume's last backup stays listed. */
const DELETED_MS = 90 * 24 * HOUR_MS;
/** Nodes can have thousands of volumes that no service uses. */
const MAX_OMISSIONS = 500;
const OTHERS_RECORD = "(others)";

export function dueMs(record: BackupRecord, timetable: Timetable): number {
  const { omission, parent, sinceMs, failedMs, failureCount } = record;
  // A restored record gets its time from `currentRecords`.
  if (omission !== "" || parent !== "" || sinceMs === 0) return Infinity;
  if (failureCount === 0) return timetable(sinceMs) ?? Infinity;
  const nextMs = timetable(failedMs);
  return nextMs === undefined ? Infinity : Math.min(nextMs, retryMs(record));
}

/** Returns the earliest time of the next attempt. */
export function retryMs({ failedMs, failureCount }: BackupRecord): number {
  return failureCount === 0 ? 0 : failedMs + backoffMs(RETRY, failureCount);
}

/** Returns the records that the store should have now, sorted by name. */
export function currentRecords(
  stored: readonly BackupRecord[],
  { targets, parents, omissions }: Coverage,
  timetable: Timetable,
  nowMs: number,
): readonly BackupRecord[] {
  const byName = new Map(stored.map((each) => [each.name, each]));
  const inactive = (name: string, why: Partial<BackupRecord>): BackupRecord => {
    const { last, labels, path } = byName.get(name) ?? makeBackupRecord();
    return makeBackupRecord({ name, last, labels, path, ...why });
  };
  const active = (name: string): BackupRecord => {
    const record = byName.get(name) ?? makeBackupRecord({ name });
    // A time in the future, from a wrong clock, must not suspend the backups.
    const sinceMs = Math.min(record.sinceMs || nowMs, nowMs);
    const failedMs = Math.min(record.failedMs, nowMs);
    const isOverdue = nowMs > (timetable(sinceMs) ?? Infinity) + GRACE_MS;
    return { ...record, omission: "", parent: "", sinceMs, failedMs, isOverdue };
  };
  // A directory's own backup stays in use until its new parent has a later one.
  const nested = (name: string, parent: string): BackupRecord =>
    (byName.get(name)?.last?.timeMs ?? 0) > (byName.get(parent)?.last?.timeMs ?? 0)
      ? inactive(name, { omission: `it waits for the next backup of ${parent}, which contains it` })
      : makeBackupRecord({ name, parent });
  const records = [
    ...stored
      .filter(({ last }) => last && nowMs < last.timeMs + DELETED_MS)
      .map(({ name }) => inactive(name, { omission: DELETED })),
    ...[...omissions]
      .filter(([name], index) => index < MAX_OMISSIONS || byName.get(name)?.last)
      .map(([name, omission]) => inactive(name, { omission })),
    ...(omissions.size > MAX_OMISSIONS
      ? [inactive(OTHERS_RECORD, { omission: `only ${MAX_OMISSIONS} such places are listed` })]
      : []),
    ...[...parents].map(([name, parent]) => nested(name, parent)),
    ...[STATE_RECORD, ...targets.map(({ name }) => name)].map(active),
  ];
  // Of several records with one name, the last counts.
  return [...new Map(records.map((each) => [each.name, each])).values()].sort((a, b) =>
    a.name < b.name ? -1 : 1,
  );
}

/**
 * Restarts the schedule in a state that is restored from `state`. A run that counted as missed would
 * make this state the latest, and prune others, before the user has checked it.
 */
export function restoredRecord(record: BackupRecord, state: BackupSnapshot): BackupRecord {
  const saved = record.name === STATE_RECORD ? { last: state, error: "" } : {};
  return { ...record, ...saved, sinceMs: 0, failedMs: 0, failureCount: 0, isOverdue: false };
}
