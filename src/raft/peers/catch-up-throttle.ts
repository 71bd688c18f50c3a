import type { Clock } from "../../system/clock.ts";

/** 16 MiB a second leave room on the leader, and on a follower's disk, for what others wait for. */
const BYTES_PER_MS = 16 << 10;
/** Then at a run, or a cluster that has more to say than that would never have its follower back. */
const THROTTLED_MS = 10_000;
/** A turn alone would leave the processor to whoever catches up. */
const YIELD_MS = 1;

/**
 * The pace at which a follower is brought along that nobody waits for: what it gets is committed
 * without it, and its leader has other work.
 */
export class CatchUpThrottle {
  readonly #clock: Clock;
  readonly #throttledUntilMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#throttledUntilMs = clock.monotonicMs() + THROTTLED_MS;
  }

  /** Waits until more may follow so many bytes, or `signal` aborts. */
  wait(bytes: number, signal: AbortSignal): Promise<void> {
    const isUnthrottled = this.#clock.monotonicMs() >= this.#throttledUntilMs;
    return this.#clock.sleep(isUnthrottled ? YIELD_MS : bytes / BYTES_PER_MS, signal);
  }
}
