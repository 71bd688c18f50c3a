import { entryBytes, type Entry, type LogIndex } from "../core/messages.ts";

/** Snapshot thresholds and log retention. */
export interface CompactionLimits {
  /** Entries between snapshots. With 0, only `snapshotBytes` triggers a snapshot. */
  readonly snapshotInterval: number;
  /** Size of applied entries that triggers a snapshot. */
  readonly snapshotBytes: number;
  /** Limits on the entries retained for slow followers after a snapshot. */
  readonly keptEntries: number;
  readonly keptBytes: number;
}

/** A snapshot of this size or more is rewritten only after the log has grown by as much. */
const LARGE_SNAPSHOT_BYTES = 1 << 20;
/** Multiplies `keptBytes` during a snapshot transfer, so that the follower can then catch up. */
const PINNED_BYTES_FACTOR = 4;
const MAX_CHECKPOINTS = 4096;

/** Total bytes applied up to an index. */
interface Checkpoint {
  readonly index: LogIndex;
  readonly bytes: number;
}

/** Decides when the log is compacted and how far, by counts and by bytes. */
export class Compaction {
  limits: CompactionLimits;
  #appliedBytes = 0;
  #appliedBytesAtSnapshot = 0;
  #snapshotBytes = 0;
  /** Sparse, in ascending order. */
  #checkpoints: Checkpoint[] = [];
  readonly #pins = new Set<{ readonly index: LogIndex }>();

  constructor(limits: CompactionLimits) {
    this.limits = limits;
  }

  applied(entries: readonly Entry[]): void {
    const last = entries.at(-1);
    if (!last) return;
    for (const entry of entries) this.#appliedBytes += entryBytes(entry);
    this.#checkpoints.push({ index: last.index, bytes: this.#appliedBytes });
    if (this.#checkpoints.length > MAX_CHECKPOINTS)
      this.#checkpoints = this.#checkpoints.filter((_, at) => at % 2 === 1);
  }

  isDue(newestSnapshot: LogIndex, applied: LogIndex): boolean {
    const { snapshotInterval, snapshotBytes } = this.limits;
    const bytes = this.#appliedBytes - this.#appliedBytesAtSnapshot;
    if (applied <= newestSnapshot) return false;
    if (bytes >= Math.max(snapshotBytes, this.#snapshotBytes)) return true;
    const isCountDue = snapshotInterval > 0 && applied >= newestSnapshot + snapshotInterval;
    return (
      isCountDue && (this.#snapshotBytes < LARGE_SNAPSHOT_BYTES || bytes >= this.#snapshotBytes)
    );
  }

  snapshotStarted(): void {
    this.#appliedBytesAtSnapshot = this.#appliedBytes;
  }

  snapshotStored(bytes: number): void {
    this.#snapshotBytes = bytes;
  }

  /** Returns the last index that can be dropped once a snapshot at `applied` is stored. */
  dropUpTo(applied: LogIndex): LogIndex {
    const { keptEntries, keptBytes } = this.limits;
    const retainAfter = Math.max(applied - keptEntries, this.#indexBehind(keptBytes));
    const pin = Math.min(...[...this.#pins].map(({ index }) => index));
    return Math.min(
      applied,
      Math.max(Math.min(retainAfter, pin), this.#indexBehind(this.#maxPinnedBytes)),
    );
  }

  /** Retains entries after `index`, up to a size limit. Returns a function that unpins them. */
  pin(index: LogIndex): () => void {
    const pin = { index };
    this.#pins.add(pin);
    return () => this.#pins.delete(pin);
  }

  get #maxPinnedBytes(): number {
    return PINNED_BYTES_FACTOR * this.limits.keptBytes;
  }

  /** Returns the last index that has at least `bytes` applied after it, or 0. */
  #indexBehind(bytes: number): LogIndex {
    const from = this.#appliedBytes - bytes;
    return this.#checkpoints.findLast((checkpoint) => checkpoint.bytes <= from)?.index ?? 0;
  }
}
