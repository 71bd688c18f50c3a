import { assert } from "../../base/assert.ts";
import type { Clock } from "../../system/clock.ts";
import { StorageFailure } from "../../system/storage/storage.ts";
import type { Compaction } from "../disk/compaction.ts";
import type {
  EntryId,
  Message,
  SnapshotMeta,
  SnapshotOrder,
  StoredChunks,
} from "../core/messages.ts";
import type { Write } from "../core/ready.ts";
import type { DiskQueue } from "../disk/disk-queue.ts";
import type { WaitGroup } from "../../system/async/wait-group.ts";
import type { LogStore } from "../disk/log-store.ts";
import type { Peers } from "../peers/peers.ts";

export interface SnapshotTrafficDeps {
  readonly store: LogStore;
  readonly clock: Clock;
  readonly compaction: Compaction;
  readonly jobs: WaitGroup;
  readonly peers: () => Peers;
  readonly disk: () => DiskQueue;
  /** Stops the member with a fatal error. */
  readonly fail: (error: unknown) => void;
}

const NO_DATA = new Uint8Array(0);
/** Time for which the entries after a sent snapshot stay pinned for its receiver. */
const PIN_MS = 10_000;

/** Lets the event loop do other work between chunks. */
const CHUNK_PAUSE_MS = 1;

/**
 * Creates, sends and receives snapshots in the background. Data is streamed in chunks, so a
 * snapshot is never fully in memory.
 */
export class SnapshotTraffic {
  readonly #deps: SnapshotTrafficDeps;
  readonly #releases = new Set<() => void>();

  constructor(deps: SnapshotTrafficDeps) {
    this.#deps = deps;
  }

  stop(): void {
    for (const cancel of this.#releases) cancel();
  }

  /** Sends the newest snapshot. The outcome is reported through `PeerReports`. */
  send(order: SnapshotOrder): void {
    this.#deps.jobs.start(this.#send(order));
  }

  /** Encodes and stores a snapshot, yielding after each chunk. */
  create(
    meta: SnapshotMeta,
    chunks: Iterable<Uint8Array>,
    compactTo: EntryId,
    signal: AbortSignal,
  ): void {
    this.#deps.jobs.start(this.#create(meta, chunks, compactTo, signal));
  }

  /** Writes an incoming snapshot's data to disk. */
  async stage(data: AsyncIterable<Uint8Array>): Promise<StoredChunks> {
    const writer = this.#deps.store.stage();
    try {
      for await (const chunk of data) await writer.write(chunk);
      return await writer.finish();
    } catch (error) {
      if (error instanceof StorageFailure) this.#deps.fail(error);
      else this.#discard(writer.stored);
      throw error;
    }
  }

  /** Deletes the message's staged snapshot, unless `write` uses it. */
  discardUnused(message: Message, write?: Write): void {
    if (message.type !== "snapshotRequest") return;
    const { stored } = message.snapshot;
    if (stored && stored !== write?.snapshot?.stored) this.#discard(stored);
  }

  async #send({ from, to, term }: SnapshotOrder): Promise<void> {
    const { store, compaction, peers, fail } = this.#deps;
    const newest = store.openSnapshot();
    assert(newest, "No stored snapshot to send");
    const { meta, reader } = newest;
    const release = compaction.pin(meta.index);
    try {
      const snapshot = { ...meta, data: NO_DATA };
      await peers().sendSnapshot({ from, to, term, type: "snapshotRequest", snapshot }, reader);
      await reader.close();
      this.#releaseLater(release);
      if (reader.failure) fail(reader.failure.error);
    } catch (error) {
      fail(error);
    }
  }

  /** The follower needs time to restore the snapshot before it can accept the next entries. */
  #releaseLater(release: () => void): void {
    const cancel = this.#deps.clock.after(PIN_MS, () => {
      this.#releases.delete(cancel);
      release();
    });
    this.#releases.add(cancel);
  }

  async #create(
    meta: SnapshotMeta,
    chunks: Iterable<Uint8Array>,
    compactTo: EntryId,
    signal: AbortSignal,
  ): Promise<void> {
    const { store, clock, disk, fail } = this.#deps;
    const writer = store.stage();
    try {
      for (const chunk of chunks) {
        await writer.write(chunk);
        await clock.sleep(CHUNK_PAUSE_MS, signal);
        if (signal.aborted) return; // The next startup deletes the partial snapshot.
      }
      const snapshot = { ...meta, data: NO_DATA, stored: await writer.finish() };
      disk().pushSnapshot({ snapshot, compactTo });
    } catch (error) {
      fail(error);
    }
  }

  #discard(stored: StoredChunks): void {
    if (stored.count === 0) return;
    const { jobs, store, fail } = this.#deps;
    jobs.start(store.discard(stored).catch(fail));
  }
}
