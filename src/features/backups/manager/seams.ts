import type { BackupSnapshot, RepositoryAccess } from "../../../model/generated/types.ts";
import type { Destination } from "../../../model/backups/location.ts";

export type OnProgress = (doneBytes: number, totalBytes: number) => void;

export interface SaveOptions {
  readonly timeMs: number;
  readonly tags: readonly string[];
  readonly onProgress: OnProgress;
}

export type SparedTimes = (snapshots: readonly BackupSnapshot[]) => readonly number[];

/** Calls fail with `notFound` without a repository, and with `permissionDenied` for a wrong password. */
export interface Repository {
  /** Oldest first. */
  snapshots(signal: AbortSignal): Promise<readonly BackupSnapshot[]>;
  create(signal: AbortSignal): Promise<void>;
  /** Saves a snapshot without data. */
  saveEmpty(timeMs: number, tags: readonly string[], signal: AbortSignal): Promise<void>;
  addPassword(password: string, signal: AbortSignal): Promise<void>;
  /**
   * Deletes the backups that neither `keep` nor a time from `spare` selects, and their data. `spare`
   * receives all backups. Fails with `aborted` while locked.
   */
  prune(keep: string, signal: AbortSignal, spare?: SparedTimes): Promise<void>;
  /** Deletes data that no backup has, as from a failed upload. Needs almost no free space. */
  removeUnused(signal: AbortSignal): Promise<void>;
  /** Checks the structure, and a random part of the data. */
  verify(percent: number, signal: AbortSignal): Promise<void>;
}

export interface BackupSeams {
  stateAccess(destination: Destination): RepositoryAccess;
  /** The password opens no other repository. */
  volumeAccess(destination: Destination, name: string): RepositoryAccess;
  open(access: RepositoryAccess): Repository;
  /** Saves this manager's state and stored images. The warning names what is missing, or is empty. */
  saveState(
    access: RepositoryAccess,
    options: SaveOptions,
    signal: AbortSignal,
  ): Promise<{ readonly snapshot: BackupSnapshot; readonly warning: string }>;
}
