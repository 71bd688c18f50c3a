import type { Clock } from "../clock.ts";

const FIRST_DELAY_MS = 1000;
const MAX_DELAY_MS = 30_000;

/**
 * Schedules retries of `work` with exponential backoff. The delay resets after a minute without
 * retries.
 */
export class RetryTimer {
  readonly #clock: Clock;
  readonly #work: () => void;
  #delayMs = FIRST_DELAY_MS;
  #lastMs = -Infinity;
  #cancel: () => void = () => undefined;

  constructor(clock: Clock, work: () => void) {
    this.#clock = clock;
    this.#work = work;
  }

  /** Schedules the next attempt; returns the delay. */
  schedule(): number {
    const nowMs = this.#clock.monotonicMs();
    const isQuiet = nowMs - this.#lastMs > 2 * MAX_DELAY_MS;
    this.#delayMs = isQuiet ? FIRST_DELAY_MS : Math.min(2 * this.#delayMs, MAX_DELAY_MS);
    this.#lastMs = nowMs + this.#delayMs;
    this.#cancel();
    this.#cancel = this.#clock.after(this.#delayMs, this.#work);
    return this.#delayMs;
  }

  cancel(): void {
    this.#cancel();
  }
}
