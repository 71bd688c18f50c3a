import type { ReadTx } from "../../manager/store/store.ts";
import type { BackupRecord } from "../../model/generated/types.ts";
import { gauge, type MetricFamily, type Sample } from "../../system/metrics.ts";
import { backupRecords } from "../../manager/volumes/backup-records.ts";

export function volumeBackupMetrics(tx: ReadTx): readonly MetricFamily[] {
  const records = backupRecords(tx).filter(({ parent }) => parent === "");
  if (records.length === 0) return [];
  const samples = (valueOf: (record: BackupRecord) => number | boolean): readonly Sample[] =>
    records.map((record) => [{ volume: record.name }, Number(valueOf(record))]);
  return [
    gauge(
      "skein_volume_backup_covered",
      "1 if backups include the volume.",
      samples(({ omission }) => omission === ""),
    ),
    gauge(
      "skein_volume_backup_failing",
      "1 if the volume's latest backup, verification or pruning failed.",
      samples(({ error, verifyError, pruneError }) => error + verifyError + pruneError !== ""),
    ),
    gauge(
      "skein_volume_backup_overdue",
      "1 if the volume's backup is more than 6 hours late.",
      samples(({ isOverdue }) => isOverdue),
    ),
    gauge(
      "skein_volume_backup_timestamp_seconds",
      "Unix time of the volume's latest backup, or 0.",
      samples(({ last }) => (last?.timeMs ?? 0) / 1000),
    ),
  ];
}
