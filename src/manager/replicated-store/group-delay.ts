import { Wake } from "../../system/async/wake.ts";
import type { Clock } from "../../system/clock.ts";

/** A group with this many requests starts at once: its commit costs little per request. */
const FULL_GROUP = 32;
/** Longest delay, in commit durations. Without a delay, a request waits for two commits. */
const DELAY_COMMITS = 2;
/** Limits the delay after a slow commit. */
const MAX_DELAY_MS = 6;
/** Clients that never return in time still cause one delay per this many commits. */
const MAX_SKIPPED_COMMITS = 64;

/**
 * Delays a group until the callers of the previous one have sent their next requests. Concurrent
 * clients otherwise split into two alternating groups, and each pays for a commit. Backs off
 * exponentially while the callers do not return in time.
 */
export class GroupDelay {
  readonly #clock: Clock;
  readonly #wake = new Wake();
  #waitingCount = 0;
  #expectedCount = 0;
  #untilMs = 0;
  #backoffCommits = 0;
  #commitsToSkip = 0;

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

  /** Call it before the callers are answered. `startMs` is the time of the proposal. */
  onCommitted(requestCount: number, startMs: number): void {
    this.#expectedCount = 0;
    if (this.#commitsToSkip > 0) {
      this.#commitsToSkip--;
      return;
    }
    // Many requests do not wait for a few. The groups merge after the next commit instead.
    if (requestCount < this.#waitingCount) return;
    const nowMs = this.#clock.monotonicMs();
    this.#expectedCount = Math.min(requestCount + this.#waitingCount, FULL_GROUP);
    this.#untilMs = nowMs + Math.min(DELAY_COMMITS * (nowMs - startMs), MAX_DELAY_MS);
  }

  async wait(): Promise<void> {
    const expectedCount = this.#expectedCount;
    const cancel = this.#clock.after(this.#untilMs - this.#clock.monotonicMs(), () => {
      this.#expectedCount = 0;
      this.#wake.set();
    });
    while (this.isWaiting) await this.#wake.wait();
    cancel();
    if (this.#waitingCount >= expectedCount) {
      // Shrinks more slowly than it grows, because unrelated requests also end a wait.
      this.#backoffCommits = Math.floor(0.75 * this.#backoffCommits);
      return;
    }
    this.#backoffCommits = Math.min(2 * this.#backoffCommits + 2, MAX_SKIPPED_COMMITS);
    this.#commitsToSkip = this.#backoffCommits;
  }
}
