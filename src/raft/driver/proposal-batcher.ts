import type { Clock } from "../../system/clock.ts";
import type { LogIndex } from "../core/messages.ts";

/** A batch of this size is appended without delay. */
const FULL_BATCH_SIZE = 256;
const LINGER_MS = 2;
/** Longest delay of a proposal, however many follow it. */
const MAX_DELAY_MS = 8;
/** The peak number of callers is tracked over the current and the previous window. */
const WINDOW_MS = 50;

/**
 * Delays small batches by a few milliseconds, because each batch has a fixed cost on every member.
 * A batch waits until the previous one is committed, then until it reaches the recent peak of
 * concurrent callers, since most callers propose again right away.
 */
export class ProposalBatcher {
  readonly #clock: Clock;
  readonly #wake: () => void;
  readonly #recentCallers: RecentCallers;
  #last = { index: 0, atMs: -Infinity };
  #pending = EMPTY_BATCH;
  #cancel: (() => void) | undefined;

  /** `wake` is called when a delay expires. */
  constructor(clock: Clock, wake: () => void) {
    this.#clock = clock;
    this.#wake = wake;
    this.#recentCallers = new RecentCallers();
  }

  /** Records that a batch ending at `index` was appended. */
  appended(index: LogIndex): void {
    this.#last = { index, atMs: this.#clock.monotonicMs() };
    this.#pending = EMPTY_BATCH;
  }

  /** Also schedules `wake` if it returns true. */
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

/** Tracks the recent peak of concurrent callers. */
class RecentCallers {
  #sinceMs = -Infinity;
  #peak = 0;
  #previousPeak = 0;

  /** Records a sample and returns the recent peak. */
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
