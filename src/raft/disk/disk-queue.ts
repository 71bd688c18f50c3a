import type { Clock } from "../../system/clock.ts";
import { Wake } from "../../system/async/wake.ts";
import type { EntryId, Snapshot, SnapshotMeta } from "../core/messages.ts";
import type { Write } from "../core/ready.ts";
import type { LogStore } from "./log-store.ts";

/** A locally created snapshot. Storing it drops the entries up to `compactTo`. */
export interface LocalSnapshot {
  readonly snapshot: Snapshot;
  readonly compactTo: EntryId;
}

export interface DiskQueueEvents {
  /** Restores the state from a leader's snapshot once it is durable. Runs before `written`. */
  replaced(snapshot: SnapshotMeta): Promise<void>;
  /** Called with completed writes, in order. */
  written(writes: readonly Write[], tookMs: number): void;
  /** Called when a local snapshot was stored (`isNewest`) or superseded. */
  compacted(local: LocalSnapshot, isNewest: boolean): void;
}

/** Longest time that a commit index update waits to be merged into the next write. */
const DEFER_MS = 1000;

/**
 * Writes to disk in order, with group commit: writes that arrive during one batch form the next
 * batch. Syncs never overlap.
 */
export class DiskQueue {
  readonly #store: LogStore;
  readonly #clock: Clock;
  readonly #events: DiskQueueEvents;
  readonly #wake = new Wake();
  #writes: Write[] = [];
  #snapshot: LocalSnapshot | undefined;
  #busy = false;
  #workSinceMs: number | undefined;
  #deferUntilMs = 0;
  /** Cancels the timer that flushes a deferred commit index. */
  #cancelFlush: (() => void) | undefined;
  #flushDue = false;

  constructor(store: LogStore, clock: Clock, events: DiskQueueEvents) {
    this.#store = store;
    this.#clock = clock;
    this.#events = events;
  }

  /** True while a write is queued or in progress. The driver batches proposals during that time. */
  get busy(): boolean {
    return this.#busy || this.#writes.length > 0;
  }

  /** Duration so far of the disk operation that proposals wait for, or 0. */
  get blockedMs(): number {
    if (!this.busy || this.#workSinceMs === undefined) return 0;
    return this.#clock.monotonicMs() - this.#workSinceMs;
  }

  push(write: Write): void {
    this.#writes.push(write);
    this.#wake.set();
  }

  pushSnapshot(local: LocalSnapshot): void {
    this.#snapshot = local;
    this.#wake.set();
  }

  /** Runs until `signal` aborts. Rejects on a disk failure, which is fatal for the member. */
  async run(signal: AbortSignal): Promise<void> {
    const wake = (): void => this.#wake.set();
    signal.addEventListener("abort", wake, { once: true });
    try {
      while (!signal.aborted) {
        this.#workSinceMs = this.#clock.monotonicMs();
        await this.#work();
        this.#workSinceMs = undefined;
        if (!this.busy && !this.#snapshot) await this.#wake.wait();
      }
    } finally {
      signal.removeEventListener("abort", wake);
      this.#cancelFlush?.();
    }
  }

  async #work(): Promise<void> {
    const writes = this.#writes;
    this.#writes = [];
    if (writes.length > 0) {
      const startMs = this.#clock.monotonicMs();
      if (startMs < this.#deferUntilMs && !writes.some(({ mustSync }) => mustSync)) {
        this.#store.defer(writes);
        this.#flushLater();
        this.#events.written(writes, 0);
        return;
      }
      this.#busy = true;
      const snapshot = await this.#store.write(writes);
      const doneMs = this.#clock.monotonicMs();
      this.#deferUntilMs = doneMs + DEFER_MS;
      if (snapshot) await this.#events.replaced(snapshot);
      this.#busy = false;
      this.#events.written(writes, doneMs - startMs);
    } else if (this.#snapshot) {
      const local = this.#snapshot;
      const isNewest = await this.#store.saveSnapshot(local.snapshot, local.compactTo);
      this.#snapshot = undefined;
      this.#events.compacted(local, isNewest);
    } else if (this.#flushDue) {
      this.#flushDue = false;
      this.#busy = true;
      await this.#store.write([]);
      this.#busy = false;
    }
  }

  #flushLater(): void {
    this.#cancelFlush ??= this.#clock.after(DEFER_MS, () => {
      this.#cancelFlush = undefined;
      this.#flushDue = true;
      this.#wake.set();
    });
  }
}
