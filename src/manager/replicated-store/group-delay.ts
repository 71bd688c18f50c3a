import { Wake } from "../../system/async/wake.ts";
import type { Clock } from "../../system/clock.ts";

/** A group with this many requests starts at once: its commit costs little per request. */
const FULL_GROUP = 32;
/** The delay in commit durations. Alternating groups make a request take as long. */
const DELAY_COMMITS = 2;
/** Limits the delay after a slow commit. */
const MAX_DELAY_MS = 6;

/**
 * Delays a group until the callers of the previous one have sent their next requests. Concurrent
 * clients otherwise split into two alternating groups, and each pays for a commit.
 */
export class GroupDelay {
  readonly #clock: Clock;
  readonly #wake = new Wake();
  #waitingCount = 0;
  #expectedCount = 0;
  #untilMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** False for a single client, and once the delay has expired. */
  get isWaiting(): boolean {
    if (this.#expectedCount < 2 || this.#waitingCount >= this.#expectedCount) return false;
    return this.#clock.monotonicMs() < this.#untilMs;
  }

  onQueued(): void {
    if (++this.#waitingCount >= this.#expectedCount) this.#wake.set();
  }

  onDequeued(requestCount: number): void {
    this.#waitingCount -= requestCount;
  }

  /** `startMs` is the time at which the group was proposed. */
  onCommitted(requestCount: number, startMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    this.#expectedCount = Math.min(requestCount + this.#waitingCount, FULL_GROUP);
    this.#untilMs = nowMs + Math.min(DELAY_COMMITS * (nowMs - startMs), MAX_DELAY_MS);
  }

  async wait(): Promise<void> {
    const cancel = this.#clock.after(this.#untilMs - this.#clock.monotonicMs(), () => {
      this.#expectedCount = 0;
      this.#wake.set();
    });
    while (this.isWaiting) await this.#wake.wait();
    cancel();
  }
}
