import { assert } from "../../base/assert.ts";
import { Inflights, type InflightLimits } from "./inflights.ts";
import type { LogIndex } from "./messages.ts";

/**
 * Replication mode of a follower.
 *
 *             acknowledged                      next entry compacted
 *     probe ───────────────▶ replicate     any ─────────────────────▶ snapshot
 *       ▲                         │                                       │
 *       └── rejected, unreachable ┘◀────── sent, failed or acknowledged ──┘
 */
export type ProgressMode = "probe" | "replicate" | "snapshot";

/**
 * The leader's replication state for one follower. Invariant: match < next.
 * Source: etcd raft tracker/progress.go.
 */
export class Progress {
  #match: LogIndex = 0;
  #next: LogIndex;
  #mode: ProgressMode = "probe";
  /** Index of the snapshot in flight, or 0. */
  #pendingSnapshot: LogIndex = 0;
  #snapshotTicks = 0;
  /** The highest commit index that was sent and may have arrived. */
  #sentCommit: LogIndex = 0;
  #paused = false;
  readonly #inflights: Inflights;
  /** True if the follower has responded since the last quorum check. */
  recentlyActive: boolean;

  constructor(next: LogIndex, limits: InflightLimits, options: { recentlyActive: boolean }) {
    this.#next = next;
    this.#inflights = new Inflights(limits);
    this.recentlyActive = options.recentlyActive;
  }

  get match(): LogIndex {
    return this.#match;
  }

  get next(): LogIndex {
    return this.#next;
  }

  get mode(): ProgressMode {
    return this.#mode;
  }

  get inflightCount(): number {
    return this.#inflights.count;
  }

  /** While true, no appends are sent. A response from the follower resumes them. */
  get paused(): boolean {
    return this.#mode === "snapshot" || this.#paused;
  }

  /** If false, only empty appends are sent. They reopen a window whose messages were all lost. */
  get mayCarryEntries(): boolean {
    return this.#mode !== "replicate" || !this.#inflights.full;
  }

  /** True if an empty append could advance the follower's commit index. */
  wouldLearnCommit(commitIndex: LogIndex): boolean {
    return commitIndex > this.#sentCommit && this.#sentCommit < this.#next - 1;
  }

  becomeProbe(): void {
    const afterSnapshot = this.#mode === "snapshot" ? this.#pendingSnapshot + 1 : 0;
    this.#enter("probe");
    this.#setNext(Math.max(this.#match + 1, afterSnapshot));
  }

  becomeReplicate(): void {
    this.#enter("replicate");
    this.#setNext(this.#match + 1);
  }

  becomeSnapshot(index: LogIndex): void {
    this.#enter("snapshot");
    this.#pendingSnapshot = index;
    this.#next = Math.max(index, this.#match) + 1;
    this.#sentCommit = index;
  }

  /** Returns to probe mode, paused until the follower responds. */
  snapshotDone(outcome: "sent" | "failed"): void {
    if (this.#mode !== "snapshot") return;
    // After a failure, probe from the match index instead of the snapshot index.
    if (outcome === "failed") this.#pendingSnapshot = 0;
    this.becomeProbe();
    this.#paused = true;
  }

  /** Treats a snapshot as failed if no outcome is reported within `limit` ticks. */
  tickSnapshot(limit: number): void {
    if (this.#mode !== "snapshot") return;
    this.#snapshotTicks++;
    if (this.#snapshotTicks >= limit) this.snapshotDone("failed");
  }

  onAppendSent(entryCount: number, bytes: number, commitIndex: LogIndex): void {
    assert(this.#mode !== "snapshot", "Progress.sent: paused for a snapshot");
    if (entryCount > 0) {
      if (this.#mode === "replicate") {
        this.#next += entryCount;
        this.#inflights.add(this.#next - 1, bytes);
        this.#paused = this.#inflights.full;
      } else {
        this.#paused = true;
      }
    } else if (this.#mode === "replicate" && this.#inflights.full) {
      this.#paused = true;
    }
    this.#sentCommit = Math.max(this.#sentCommit, commitIndex);
  }

  /** Raises the match index. Returns false for a stale acknowledgement. */
  acknowledge(index: LogIndex): boolean {
    if (this.#mode === "replicate") this.#inflights.freeUpTo(index);
    if (index <= this.#match) return false;
    this.#match = index;
    this.#next = Math.max(this.#next, index + 1);
    this.#paused = false;
    return true;
  }

  /**
   * Handles the rejection of an append whose previous index was `rejected`. The follower's log may
   * match up to `hint`. Returns false for a stale rejection.
   */
  reject(rejected: LogIndex, hint: LogIndex): boolean {
    if (this.#mode === "replicate") {
      if (rejected <= this.#match) return false;
      this.#setNext(this.#match + 1);
      return true;
    }
    if (this.#next - 1 !== rejected) return false;
    this.#setNext(Math.max(Math.min(rejected, hint + 1), this.#match + 1));
    this.#paused = false;
    return true;
  }

  /** Allows one more append after a heartbeat response. */
  unpause(): void {
    this.#paused = false;
  }

  #enter(mode: ProgressMode): void {
    this.#mode = mode;
    this.#paused = false;
    this.#pendingSnapshot = 0;
    this.#snapshotTicks = 0;
    this.#inflights.reset();
  }

  /** Also rewinds `#sentCommit`, because earlier messages may have been lost. */
  #setNext(next: LogIndex): void {
    assert(next > this.#match, "Progress: next must be beyond match");
    this.#next = next;
    this.#sentCommit = Math.min(this.#sentCommit, next - 1);
  }
}
