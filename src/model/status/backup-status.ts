import type { BackupRecord, Resource } from "../generated/types.ts";

/** Names the record of the state and the stored images. No volume can have this name. */
export const STATE_RECORD = "(state)";

/** The omission of a volume that is listed only for its earlier backups. */
export const DELETED = "it no longer exists";

export const BACKUP_SETTINGS_KIND = "skein.v1.BackupSettings";

export function hasBackups(resources: readonly Resource[]): boolean {
  return resources.some(({ kind }) => kind === BACKUP_SETTINGS_KIND);
}

/** Completes "The backup of NAME". Returns undefined if nothing is wrong. */
export function backupProblem({
  error,
  verifyError,
  pruneError,
  warning,
  isOverdue,
}: BackupRecord): string | undefined {
  if (error !== "") return `failed: ${error}`;
  if (verifyError !== "") return `failed its verification: ${verifyError}`;
  if (isOverdue) return "is overdue";
  if (pruneError !== "") return `could not be pruned: ${pruneError}`;
  return warning === "" ? undefined : `is incomplete: ${warning}`;
}

/** Returns a short text for a table. */
export function lastBackupText(record: BackupRecord, timeText: (ms: number) => string): string {
  const { last, omission, parent, error, verifyError, isOverdue } = record;
  if (parent !== "") return `with ${parent}`;
  if (omission !== "") return last ? `${timeText(last.timeMs)} (not covered)` : "not covered";
  const note = error || verifyError ? " (failed)" : isOverdue ? " (overdue)" : "";
  return (last ? timeText(last.timeMs) : "never") + note;
}
