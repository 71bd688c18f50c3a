import type { BackupRecord, BackupSnapshot } from "../../../model/generated/types.ts";

/** The texts of a file system, of an HTTP server, of B2 and of MinIO. A record keeps only the text. */
const FULL =
  /no space left on device(?!: free some space)|quota|insufficient storage|storage cap exceeded|minimum free drive/i;

export function failedForSpace(record: BackupRecord | undefined): boolean {
  return FULL.test(record?.error ?? "");
}

/**
 * Returns the times of the backups that the newest saved state may name instead of the record's latest.
 * That is one of the last two before the state, because a slow backup ends after it. `snapshots` are oldest first.
 */
export function timesNamedByState(
  snapshots: readonly BackupSnapshot[],
  { sinceMs }: BackupRecord,
  stateMs: number,
): readonly number[] {
  if (sinceMs <= stateMs) return [];
  return snapshots.flatMap(({ timeMs }) => (timeMs <= stateMs ? timeMs : [])).slice(-2);
}
