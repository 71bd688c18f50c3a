import { OperationalError } from "../../../base/errors.ts";
import type { DirectoryTarget } from "../../../worker/engine/engine.ts";
import type { PoolContents } from "../core/snapshots.ts";
import type { CopyMark } from "../core/copy.ts";
import type { PoolPoints } from "./pool-points.ts";
import type { PoolRewinds } from "./pool-rewinds.ts";
import type { Digests } from "../core/content-check.ts";

/** The error of `reserve` on a full disk. */
export class DiskFull extends OperationalError {}

export interface PoolState extends PoolContents {
  readonly mark: CopyMark;
  /** The volumes of a home, or those in a standby's newest snapshot. */
  readonly names: readonly string[];
  /** True if a read has failed since the latest check. */
  readonly hasNewErrors: boolean;
  /** Changes when the pool is mounted again, which may have lost the writes that were only in memory. */
  readonly mountId: string;
  readonly usedBytes: number;
  /** Why the pool lacks room, or would after a promotion. Otherwise "". */
  readonly spaceWarning: string;
}

/**
 * The pools of one host. Implemented with Btrfs, and in the simulator. Calls for one pool are sequential,
 * except `inspect`, `changeMark`, `check`, `digest` and `send`. A snapshot is complete only once it is on the disk, and `inspect` lists no others.
 */
export interface Pools {
  readonly rewinds: PoolRewinds;
  /** Its calls may run beside all others. */
  readonly points: PoolPoints;
  /** Returns undefined if the host has no such pool. */
  inspect(id: string, signal: AbortSignal): Promise<PoolState | undefined>;
  /** Creates or grows the pool, so that it can hold this much data. Throws if the host has no room. */
  reserve(id: string, dataBytes: number, signal: AbortSignal): Promise<void>;
  discard(id: string, signal: AbortSignal): Promise<void>;
  /** Takes a snapshot of all volumes in the pool, at one instant. */
  takeSnapshot(id: string, snapshot: string, signal: AbortSignal): Promise<void>;
  /** True only if the volumes have no write that the snapshot lacks. */
  isUnchanged(id: string, snapshot: string, signal: AbortSignal): Promise<boolean>;
  /** Returns the volumes that contain a subvolume, which snapshots omit. */
  nestedNames(id: string, signal: AbortSignal): Promise<readonly string[]>;
  /** True if a process outside the host's mount namespace can write to one of the volumes. Needs no engine. */
  hasWriters(id: string, names: readonly string[], signal: AbortSignal): Promise<boolean>;
  /** Takes a snapshot with the same files as `base`. */
  repeatSnapshot(id: string, snapshot: string, base: string, signal: AbortSignal): Promise<void>;
  /** Also writes this node's cluster into the mark. */
  changeMark(id: string, change: Partial<CopyMark>, signal: AbortSignal): Promise<void>;
  /** Reads the whole pool from the disk. Returns what is damaged, or "", and writes that into the mark. */
  check(id: string, isUrgent: boolean, signal: AbortSignal): Promise<string>;
  /** Reads the snapshot's files from the disk. Once it has begun, a round may delete the snapshot. */
  digest(id: string, snapshot: string, isUrgent: boolean, signal: AbortSignal): Promise<Digests>;
  /** Deletes all other snapshots, also incomplete ones. */
  keepSnapshots(id: string, snapshots: readonly string[], signal: AbortSignal): Promise<void>;
  /** Streams the snapshot, or only its difference from `base`. */
  send(
    id: string,
    snapshot: string,
    base: string | undefined,
    signal: AbortSignal,
  ): AsyncIterable<Uint8Array>;
  receive(
    id: string,
    snapshot: string,
    stream: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void>;
  /** Gives the engine these volumes with the snapshot's files. Keeps the files of an earlier call. */
  promote(
    id: string,
    snapshot: string,
    names: readonly string[],
    signal: AbortSignal,
  ): Promise<void>;
  /** Undoes `promote`. Throws if the pool has any data that the snapshot lacks. */
  demote(
    id: string,
    snapshot: string,
    names: readonly string[],
    signal: AbortSignal,
  ): Promise<void>;
  /** Gives a volume's files to the new volume `kept`, and removes `name`. It need not be in a pool. */
  setAside(name: string, kept: string, signal: AbortSignal): Promise<void>;
  /** Checks that the volume can move into the pool, or with "" into the engine's directory. Returns where to stage it. */
  expect(
    id: string,
    name: string,
    signal: AbortSignal,
    mayBeMounted?: boolean,
  ): Promise<DirectoryTarget | undefined>;
  /** Replaces the volume's files with their staged copy, which keeps their identity. It cannot be cancelled. */
  adopt(id: string, name: string, staging: string): Promise<void>;
  /** Like `expect` and `adopt`, for a volume that does not exist yet. They may run beside a round. */
  expectNew(id: string, name: string, signal: AbortSignal): Promise<DirectoryTarget | undefined>;
  adoptNew(id: string, name: string, staging: string): Promise<void>;
  /** Does `setAside` and `adoptNew`, with no snapshot between them. The volume keeps its labels. */
  replace(id: string, name: string, staging: string, kept: string): Promise<void>;
  /** Deletes a pool that `expect` has created and that got no volume. */
  dropIfEmpty(id: string, signal: AbortSignal): Promise<void>;
}
