import { deepEqual } from "../../../base/object/deep-equal.ts";
import { parseTimetable } from "../../../cron/timetable.ts";
import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import {
  makeBackupOverview,
  type BackupOverview,
  type BackupRecord,
} from "../../../model/generated/types.ts";
import type { Timetable } from "../../../model/labels/schema/schedule-types.ts";
import {
  BACKUP_RECORDS,
  BACKUP_SETTINGS,
  backupRecords,
} from "../../../manager/volumes/backup-records.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import { coverageOf } from "../core/coverage.ts";
import { currentRecords, dueMs } from "../core/records.ts";
import { backupPause, isReadOnly, settingsOf } from "./settings.ts";
import { accessOf, listBackups, type BackupCall } from "./backup-call.ts";
import { orPrecondition } from "../../../manager/validation/refuse.ts";
import { writerOf, writesBackups } from "../../../manager/volumes/writer-records.ts";

/** The largest records must fit into one transaction. */
export const RECORDS_PER_WRITE = 32;

export function timetableOf(tx: ReadTx): Timetable {
  const { schedule, timeZone } = settingsOf(tx);
  return isReadOnly(tx) ? () => undefined : orPrecondition(parseTimetable(schedule, timeZone));
}

export function overviewOf(tx: ReadTx, nowMs: number): BackupOverview {
  const settings = BACKUP_SETTINGS.get(tx, "");
  if (!settings) return makeBackupOverview();
  const timetable = timetableOf(tx);
  const { seriesId } = settings;
  const stored = backupRecords(tx).filter((each) => each.seriesId === seriesId);
  const records = currentRecords(
    stored,
    coverageOf(volumeView(tx), settings.location),
    timetable,
    nowMs,
  ).map((each) => ({ ...each, seriesId }));
  const nextMs = Math.min(...records.map((each) => dueMs(each, timetable)));
  return {
    settings,
    records,
    isReadOnly: isReadOnly(tx),
    nextRunMs: nextMs === Infinity || !writesBackups(tx) ? 0 : nextMs,
    pause: backupPause(tx),
    isAdopting: writesBackups(tx) && writerOf(tx).adoptedMs > 0,
  };
}

/** Makes the stored records follow the volumes and the time. Removes all while backups are off. */
export async function syncRecords({ update, clock }: CommandCall): Promise<void> {
  const writeSome = (tx: WriteTx): boolean => {
    const { records } = overviewOf(tx, Math.floor(clock.wallMs()));
    const wanted = new Map(records.map((each) => [each.name, each]));
    const changed = [...new Set([...BACKUP_RECORDS.keys(tx), ...wanted.keys()])].filter(
      (name) => !deepEqual(wanted.get(name), BACKUP_RECORDS.get(tx, name)),
    );
    for (const name of changed.slice(0, RECORDS_PER_WRITE)) {
      const record = wanted.get(name);
      if (record) BACKUP_RECORDS.put(tx, name, record);
      else BACKUP_RECORDS.remove(tx, name);
    }
    return changed.length > RECORDS_PER_WRITE;
  };
  while (await update(writeSome)) continue;
}

export function changeRecord(
  tx: WriteTx,
  name: string,
  change: (record: BackupRecord) => Partial<BackupRecord>,
): void {
  const record = BACKUP_RECORDS.get(tx, name);
  if (record) BACKUP_RECORDS.put(tx, name, { ...record, ...change(record) });
}

/** Records the backups that the location already has, as after `disable` or a return from another one. */
export async function recallBackups(call: BackupCall): Promise<void> {
  const unknown = call.store
    .view(backupRecords)
    .filter(({ last, omission, parent }) => !last && omission === "" && parent === "");
  for (const { name } of unknown) {
    // The next run reports a repository that cannot be read.
    const last = (await listBackups(call, accessOf(call, name)).catch(() => [])).at(-1);
    if (last)
      await call.update((tx) =>
        changeRecord(tx, name, (record) => ({ last: record.last ?? last })),
      );
  }
}
