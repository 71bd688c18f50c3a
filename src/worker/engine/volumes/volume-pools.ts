/** The steps that differ for a volume in a pool. src/features/standby implements them. */
export interface VolumePools {
  /** Mounts the host's pools, and completes the changes that a crash has interrupted. */
  recover(signal: AbortSignal): Promise<void>;
  /** Deletes the files of a volume that the engine no longer has, and the pool with its last volume. */
  deleteFiles(poolId: string, name: string, signal: AbortSignal): Promise<void>;
  /** Gives the volume's files to the new volume `kept`, and removes `name`. */
  setAside(name: string, kept: string, signal: AbortSignal): Promise<void>;
  /** Notes in the pool whether the volume is superseded. */
  mark(poolId: string, name: string, isSuperseded: boolean, signal: AbortSignal): Promise<void>;
  /** Prepares a snapshot, which lasts as long as the volume `staging`. Returns undefined if it would omit files. */
  snapshotOf(
    poolId: string,
    name: string,
    staging: string,
    signal: AbortSignal,
  ): Promise<InstantCopy | undefined>;
}

/** A copy of a volume at one instant. Call the methods in order, and `capture` while nothing writes. */
export interface InstantCopy {
  readonly path: string;
  prepare?(signal: AbortSignal): Promise<void>;
  capture(signal: AbortSignal): Promise<void>;
  finish?(signal: AbortSignal): Promise<void>;
}
