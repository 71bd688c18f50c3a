import { assert, must } from "../../base/assert.ts";
import { OperationalError } from "../../base/errors.ts";
import type { Storage, StorageChange } from "../../system/storage/storage.ts";
import { JoinResponseCodec } from "../../wire/generated/codecs.ts";
import type { StoredLog } from "../core/log.ts";
import {
  NO_ENTRY,
  type Entry,
  type EntryId,
  type HardState,
  type LogIndex,
  type Snapshot,
  type SnapshotMeta,
  type StoredChunks,
} from "../core/messages.ts";
import type { Write } from "../core/ready.ts";
import { KEYS, logKey } from "./record-keys.ts";
import { EMPTY_HARD_STATE, recover, type Identity } from "./log-recovery.ts";
import {
  packEntries,
  packEntryId,
  packFormat,
  packHardState,
  packSnapshotMeta,
  packChunkLocation,
  seal,
} from "./records.ts";
import { SnapshotStore, type SnapshotReader, type SnapshotWriter } from "./snapshot-store.ts";
import { TermRuns } from "./term-runs.ts";

/** Initial contents of a new member's log. */
export interface InitialLog {
  readonly identity: Identity;
  readonly hardState?: HardState;
  readonly entries?: readonly Entry[];
}

/**
 * Persists one member's log, hard state and newest snapshot. Writes must not overlap; `DiskQueue`
 * serializes them. Corrupt records throw `dataLoss` and are never skipped.
 */
export class LogStore {
  readonly #storage: Storage;
  #identity: Identity | undefined;
  #hardState: HardState = EMPTY_HARD_STATE;
  /** Commit index update to include in the next write. */
  #deferred: HardState | undefined;
  #compacted: EntryId = NO_ENTRY;
  #newest: StoredSnapshot | undefined;
  #snapshots: SnapshotStore;
  /** First indexes of the stored batches, ascending. */
  #batches: LogIndex[] = [];
  readonly #terms = new TermRuns();
  #entries: readonly Entry[] = [];

  private constructor(storage: Storage) {
    this.#storage = storage;
    this.#snapshots = new SnapshotStore(storage, undefined);
  }

  /** Reads, validates and syncs the log. */
  static async open(storage: Storage): Promise<LogStore> {
    const store = new LogStore(storage);
    const recovered = await recover(storage);
    if (!recovered) return store;
    // Unsynced data is still readable from the page cache. Sync it before acknowledging it to the
    // leader, or a power failure could lose it.
    if (recovered.hardState !== EMPTY_HARD_STATE) {
      await storage.batch([put(KEYS.hardState, packHardState(recovered.hardState))], {
        sync: true,
      });
    }
    store.#identity = recovered.identity;
    store.#hardState = recovered.hardState;
    store.#compacted = recovered.compacted;
    const { snapshot: meta, stored } = recovered;
    store.#newest = meta && stored && { meta, stored };
    store.#snapshots = new SnapshotStore(storage, recovered.stored);
    store.#batches = [...recovered.batches];
    store.#entries = recovered.entries;
    store.#terms.reset(recovered.compacted);
    store.#terms.append(recovered.entries);
    return store;
  }

  /** Absent until `initialise`. */
  get identity(): Identity | undefined {
    return this.#identity;
  }

  get hardState(): HardState {
    return this.#hardState;
  }

  /** Returns the recovered log and releases its entries. Call it only once. */
  takeLog(): StoredLog {
    const log = this.peekLog();
    this.#entries = [];
    return log;
  }

  /** Like `takeLog`, but keeps the entries. */
  peekLog(): StoredLog {
    return {
      snapshot: this.#newest?.meta,
      compacted: this.#compacted,
      entries: this.#entries,
      commitIndex: this.#hardState.commitIndex,
    };
  }

  /** Appends entries outside consensus, for force-new-cluster. Call it before `takeLog`. */
  async append(entries: readonly Entry[], hardState: HardState): Promise<void> {
    const { changes } = this.#changesOf({ hardState, entries, snapshot: undefined });
    await this.#storage.batch(changes, { sync: true });
    this.#entries = [...this.#entries, ...entries];
    this.#hardState = hardState;
  }

  /** Stores the member's identity and initial log in one synced write. */
  async initialise({ identity, hardState, entries }: InitialLog): Promise<void> {
    if (this.#identity) {
      throw new OperationalError(
        "alreadyExists",
        `The raft log already belongs to member ${this.#identity.raftId}: restart it, or clear the state directory to start over`,
      );
    }
    const { raftId, introduced } = identity;
    const value = JoinResponseCodec.encode({ raftId, members: introduced, removedMembers: [] });
    const { changes } = this.#changesOf({
      hardState: hardState ?? EMPTY_HARD_STATE,
      entries: entries ?? [],
      snapshot: undefined,
    });
    await this.#storage.batch(
      [put(KEYS.identity, seal(value)), put(KEYS.format, packFormat()), ...changes],
      { sync: true },
    );
    this.#identity = identity;
    this.#entries = entries ?? [];
    this.#hardState = hardState ?? EMPTY_HARD_STATE;
  }

  /**
   * Stores `writes` as one batch, synced if any of them requires it. If they contain a leader's
   * snapshot, returns it so that the caller can restore the state.
   */
  async write(writes: readonly Write[]): Promise<SnapshotMeta | undefined> {
    const merged = mergeWrites(writes);
    const hardState = merged.hardState ?? this.#deferred;
    const { changes, newest } = this.#changesOf({ ...merged, hardState });
    for (const { snapshot } of writes) {
      if (snapshot?.stored && snapshot !== merged.snapshot) {
        changes.push(...this.#snapshots.removal(snapshot.stored));
      }
    }
    if (changes.length > 0) {
      await this.#storage.batch(changes, { sync: writes.some(({ mustSync }) => mustSync) });
    }
    this.#deferred = undefined;
    if (hardState) this.#hardState = hardState;
    if (newest) this.#newest = newest;
    return newest?.meta;
  }

  /** Merges writes that need no sync into the next write. */
  defer(writes: readonly Write[]): void {
    assert(!writes.some(({ mustSync }) => mustSync), "LogStore.defer: the write requires a sync");
    this.#deferred = mergeWrites(writes).hardState ?? this.#deferred;
  }

  /** Starts writing snapshot chunks, to be saved or discarded later. */
  stage(): SnapshotWriter {
    return this.#snapshots.begin();
  }

  /** Deletes an unused staged snapshot. */
  async discard(stored: StoredChunks): Promise<void> {
    await this.#snapshots.discard(stored);
  }

  /** Stores a local snapshot and drops entries up to `compactTo`. Returns false if superseded. */
  async saveSnapshot(snapshot: Snapshot, compactTo: EntryId): Promise<boolean> {
    if (snapshot.index <= (this.#newest?.meta.index ?? 0)) {
      if (snapshot.stored) await this.discard(snapshot.stored);
      return false;
    }
    const hardState = this.#commitAtLeast(snapshot.index);
    const obsolete = this.#batchesBefore(compactTo.index + 1);
    const { stored, changes } = this.#snapshotChanges(snapshot);
    await this.#storage.batch(
      [
        ...changes,
        put(KEYS.compacted, packEntryId(compactTo)),
        put(KEYS.hardState, packHardState(hardState)),
        ...obsolete.map((first): StorageChange => ({ type: "del", key: logKey(first) })),
      ],
      { sync: true },
    );
    this.#hardState = hardState;
    this.#newest = { meta: metaOf(snapshot), stored };
    this.#compacted = compactTo;
    this.#batches = this.#batches.slice(obsolete.length);
    this.#terms.compact(compactTo.index);
    return true;
  }

  /** Opens the newest snapshot, if any. The caller must close the reader. */
  openSnapshot(): { readonly meta: SnapshotMeta; readonly reader: SnapshotReader } | undefined {
    if (!this.#newest) return undefined;
    const { meta, stored } = this.#newest;
    return { meta, reader: this.#snapshots.read(stored) };
  }

  #commitAtLeast(index: LogIndex): HardState {
    const { commitIndex } = this.#hardState;
    return { ...this.#hardState, commitIndex: Math.max(commitIndex, index) };
  }

  /** Returns the batches that end before `index`, judging by where the next batch starts. */
  #batchesBefore(index: LogIndex): readonly LogIndex[] {
    const count = this.#batches.findIndex((_, at) => (this.#batches[at + 1] ?? Infinity) > index);
    return this.#batches.slice(0, Math.max(0, count));
  }

  #changesOf({ hardState, entries, snapshot }: MergedWrite): {
    readonly changes: StorageChange[];
    readonly newest: StoredSnapshot | undefined;
  } {
    const changes: StorageChange[] = [];
    let newest: StoredSnapshot | undefined;
    if (snapshot) {
      const replacement = this.#snapshotChanges(snapshot);
      newest = { meta: metaOf(snapshot), stored: replacement.stored };
      changes.push(...replacement.changes, put(KEYS.compacted, packEntryId(snapshot)));
      for (const change of this.#dropBatchesFrom(0)) changes.push(change);
      this.#compacted = { term: snapshot.term, index: snapshot.index };
      this.#terms.reset(this.#compacted);
    }
    const [first] = entries;
    if (first) {
      for (const change of this.#dropBatchesFrom(first.index)) changes.push(change);
      const previousTerm = this.#terms.termAt(first.index - 1);
      changes.push(put(logKey(first.index), packEntries(previousTerm, entries)));
      this.#batches.push(first.index);
      this.#terms.append(entries);
    }
    if (hardState) changes.push(put(KEYS.hardState, packHardState(hardState)));
    return { changes, newest };
  }

  /** Returns the storage changes that replace the current snapshot. */
  #snapshotChanges(snapshot: Snapshot): {
    readonly stored: StoredChunks;
    readonly changes: readonly StorageChange[];
  } {
    const old = this.#newest?.stored;
    const staged = snapshot.stored && { stored: snapshot.stored, changes: [] };
    const { stored, changes } = staged ?? this.#snapshots.inline(snapshot.data);
    return {
      stored,
      changes: [
        ...(old ? this.#snapshots.removal(old) : []),
        ...changes,
        put(KEYS.snapshotMeta, packSnapshotMeta(snapshot)),
        put(KEYS.snapshotPlace, packChunkLocation(snapshot.index, stored)),
        put(KEYS.format, packFormat()),
      ],
    };
  }

  #dropBatchesFrom(index: LogIndex): StorageChange[] {
    if ((this.#batches.at(-1) ?? -1) < index) return [];
    const remaining = this.#batches.filter((first) => first < index);
    const dropped = this.#batches.slice(remaining.length);
    this.#batches = remaining;
    return dropped.map((first) => ({ type: "del", key: logKey(first) }));
  }
}

interface StoredSnapshot {
  readonly meta: SnapshotMeta;
  readonly stored: StoredChunks;
}

interface MergedWrite {
  readonly hardState: HardState | undefined;
  readonly entries: readonly Entry[];
  readonly snapshot: Snapshot | undefined;
}

/** Merges a sequence of writes into one with the same effect. */
export function mergeWrites(writes: readonly Write[]): MergedWrite {
  let hardState: HardState | undefined;
  let snapshot: Snapshot | undefined;
  let entries: readonly Entry[] = [];
  for (const write of writes) {
    if (write.hardState) hardState = write.hardState;
    if (write.snapshot) {
      snapshot = write.snapshot;
      entries = [];
    }
    const [next] = write.entries;
    if (next) entries = overwrite(entries, next.index, write.entries);
  }
  return { hardState, entries, snapshot };
}

/** `fresh` replaces everything in `entries` from `index` on. */
function overwrite(
  entries: readonly Entry[],
  index: LogIndex,
  fresh: readonly Entry[],
): readonly Entry[] {
  const [first] = entries;
  if (!first || index <= first.index) return fresh;
  const last = must(entries.at(-1), "mergeWrites: no last entry");
  assert(index <= last.index + 1, "mergeWrites: a gap between writes");
  return [...entries.slice(0, index - first.index), ...fresh];
}

function metaOf({ term, index, conf }: Snapshot): SnapshotMeta {
  return { term, index, conf };
}

function put(key: string, value: Uint8Array): StorageChange {
  return { type: "put", key, value };
}

export function neverInitialised(): OperationalError {
  return new OperationalError(
    "failedPrecondition",
    "The raft log was never initialised: create a new swarm or join one",
  );
}
