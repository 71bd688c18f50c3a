// Outside src/backups, because a cluster without backups reads these too.

import { ResourceKind } from "../../manager/replicated-store/resources.ts";
import type { ReadTx } from "../../manager/store/store.ts";
import type { BackupRecord } from "../../model/generated/types.ts";
import { BackupRecordCodec, BackupSettingsCodec } from "../../wire/generated/codecs.ts";

/** One record, under "", while backups are on. */
export const BACKUP_SETTINGS = new ResourceKind("skein.v1.BackupSettings", BackupSettingsCodec);
/** By name. */
export const BACKUP_RECORDS = new ResourceKind("skein.v1.BackupRecord", BackupRecordCodec);
/** Names the record of the state and the stored images. No volume can have this name. */
export const STATE_RECORD = "(state)";

export function backupRecords(tx: ReadTx): readonly BackupRecord[] {
  if (!BACKUP_SETTINGS.get(tx, "")) return [];
  return BACKUP_RECORDS.keys(tx)
    .toSorted()
    .flatMap((name) => BACKUP_RECORDS.get(tx, name) ?? []);
}
