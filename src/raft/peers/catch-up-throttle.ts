import type { Clock } from "../../system/clock.ts";

/** Leaves the leader time for live proposals, and the follower's disk for other writes. */
const BYTES_PER_MS = 16 << 10;
/** Unthrottled after this: under constant load a throttled follower might never catch up. */
const THROTTLED_MS = 10_000;
/** Lets the event loop do other work between messages. */
const YIELD_MS = 1;

/** Throttles the committed entries and snapshots sent to a follower that is behind. */
export class CatchUpThrottle {
  readonly #clock: Clock;
  readonly #throttledUntilMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#throttledUntilMs = clock.monotonicMs() + THROTTLED_MS;
  }

  /** Resolves when more may be sent after `bytes`, or when `signal` aborts. */
  wait(bytes: number, signal: AbortSignal): Promise<void> {
    const isUnthrottled = this.#clock.monotonicMs() >= this.#throttledUntilMs;
    return this.#clock.sleep(isUnthrottled ? YIELD_MS : bytes / BYTES_PER_MS, signal);
  }
}
