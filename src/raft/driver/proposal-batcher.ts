import type { Clock } from "../../system/clock.ts";
import type { LogIndex } from "../core/messages.ts";

/** So many proposals are a batch worth sending, whatever is under way. */
const FULL_BATCH_SIZE = 256;
const LINGER_MS = 2;
/** However many still come, one after the other. */
const MAX_DELAY_MS = 8;
/** For so long, and up to twice as long, it is remembered how many callers there were at once. */
const WINDOW_MS = 50;

/**
 * Lets a few proposals wait for more: until those before them are committed, and then until as many
 * are here as there were callers at once lately, for whoever was answered mostly comes back with more.
 * They wait no longer than a moment, which costs little on a far network. Each batch is the same work
 * for every member, however few are in it.
 */
export class ProposalBatcher {
  readonly #clock: Clock;
  readonly #wake: () => void;
  readonly #recentCallers: RecentCallers;
  #last = { index: 0, atMs: -Infinity };
  #pending = EMPTY_BATCH;
  #cancel: (() => void) | undefined;

  /** `wake` is called when a moment is over. */
  constructor(clock: Clock, wake: () => void) {
    this.#clock = clock;
    this.#wake = wake;
    this.#recentCallers = new RecentCallers();
  }

  /** A batch was appended, up to `index`. */
  appended(index: LogIndex): void {
    this.#last = { index, atMs: this.#clock.monotonicMs() };
    this.#pending = EMPTY_BATCH;
  }

  /** Whether so many proposals had better wait. */
  shouldWait(count: number, commitIndex: LogIndex): boolean {
    const nowMs = this.#clock.monotonicMs();
    this.#pending = this.#pending.with(count, nowMs);
    const uncommitted = Math.max(this.#last.index - commitIndex, 0);
    const peakCallers = this.#recentCallers.record(count + uncommitted, nowMs);
    if (count >= FULL_BATCH_SIZE || (uncommitted === 0 && count >= peakCallers)) return false;
    const untilMs = uncommitted > 0 ? this.#last.atMs + LINGER_MS : this.#pending.untilMs;
    const leftMs = untilMs - nowMs;
    if (leftMs <= 0) return false;
    this.#cancel ??= this.#clock.after(leftMs, () => {
      this.#cancel = undefined;
      this.#wake();
    });
    return true;
  }

  stop(): void {
    this.#cancel?.();
  }
}

/** Proposals that are not appended yet. */
class PendingBatch {
  readonly #count: number;
  readonly #firstMs: number;
  readonly untilMs: number;

  constructor(count: number, firstMs: number, lastMs: number) {
    this.#count = count;
    this.#firstMs = firstMs;
    this.untilMs = Math.min(lastMs + LINGER_MS, firstMs + MAX_DELAY_MS);
  }

  with(count: number, nowMs: number): PendingBatch {
    if (count <= this.#count) return this;
    return new PendingBatch(count, this.#count === 0 ? nowMs : this.#firstMs, nowMs);
  }
}

const EMPTY_BATCH = new PendingBatch(0, 0, -Infinity);

/** The most callers that there were at once lately. */
class RecentCallers {
  #sinceMs = -Infinity;
  #peak = 0;
  #previousPeak = 0;

  /** So many are there now; gives the most of them lately. */
  record(count: number, nowMs: number): number {
    const ageMs = nowMs - this.#sinceMs;
    if (ageMs >= WINDOW_MS) {
      this.#previousPeak = ageMs < 2 * WINDOW_MS ? this.#peak : 0;
      this.#peak = 0;
      this.#sinceMs = nowMs;
    }
    this.#peak = Math.max(this.#peak, count);
    return Math.max(this.#peak, this.#previousPeak);
  }
}
