/** Covers drift, the clocks of two leaders, and an order's time in transit. */
const TOLERANCE_MS = 120_000;
/** A clock that stays ahead for this long is taken to be right. */
const TRUST_MS = 86_400_000;

/** The time by which points age: a wall clock whose jumps ahead count only after a day. */
export class SteadyTime {
  /** Wall time minus monotonic time. */
  #offsetMs: number;
  #aheadSinceMs: number | undefined;

  constructor(wallMs: number, monotonicMs: number) {
    this.#offsetMs = wallMs - monotonicMs;
  }

  read(wallMs: number, monotonicMs: number): number {
    const steadyMs = Math.floor(monotonicMs + this.#offsetMs);
    if (wallMs > steadyMs + TOLERANCE_MS) {
      this.#aheadSinceMs ??= monotonicMs;
      if (monotonicMs - this.#aheadSinceMs < TRUST_MS) return steadyMs;
    }
    this.#aheadSinceMs = undefined;
    this.#offsetMs = wallMs - monotonicMs;
    return wallMs;
  }
}

/** Returns the newest of the ascending times, or the one before a gap that may be a recent jump of the clock. */
export function lastSteadyMs(timesMs: readonly number[]): number | undefined {
  const newestMs = timesMs.at(-1) ?? 0;
  const recent = timesMs.findIndex((ms) => ms > newestMs - TRUST_MS);
  const gapMs = (timesMs[recent] ?? 0) - (timesMs[recent - 1] ?? Infinity);
  return gapMs > TRUST_MS ? timesMs[recent - 1] : timesMs.at(-1);
}
