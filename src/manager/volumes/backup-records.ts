// Outside src/features/backups, because a cluster without backups reads these too.

import { ResourceKind } from "../replicated-store/resources.ts";
import type { ReadTx } from "../store/store.ts";
import type { BackupRecord } from "../../model/generated/types.ts";
import { BackupRecordCodec, BackupSettingsCodec } from "../../wire/generated/codecs.ts";
import { BACKUP_SETTINGS_KIND } from "../../model/status/backup-status.ts";

/** One record, under "", while backups are on. */
export const BACKUP_SETTINGS = new ResourceKind(BACKUP_SETTINGS_KIND, BackupSettingsCodec);
/** By name. */
export const BACKUP_RECORDS = new ResourceKind("skein.v1.BackupRecord", BackupRecordCodec);

export function backupRecords(tx: ReadTx): readonly BackupRecord[] {
  if (!BACKUP_SETTINGS.get(tx, "")) return [];
  return BACKUP_RECORDS.keys(tx)
    .toSorted()
    .flatMap((name) => BACKUP_RECORDS.get(tx, name) ?? []);
}
