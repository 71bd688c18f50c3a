import type { Clock } from "../clock.ts";

/** Each probe wakes an idle process. Stalls shorter than this may go undetected. */
const PROBE_MS = 250;
/** Stalls are remembered this long, because they tend to recur under load. */
const WINDOW_MS = 10_000;

/** Measures event-loop lag, so that timeouts do not mistake a local stall for a peer failure. */
export class StallMonitor {
  readonly #clock: Clock;
  #peaks: readonly { readonly atMs: number; readonly lateMs: number }[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the maximum lag within the last `WINDOW_MS`. */
  lateMs(): number {
    const since = this.#clock.monotonicMs() - WINDOW_MS;
    return this.#peaks.reduce(
      (worst, { atMs, lateMs }) => (atMs < since ? worst : Math.max(worst, lateMs)),
      0,
    );
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const before = this.#clock.monotonicMs();
      await this.#clock.sleep(PROBE_MS, signal);
      const now = this.#clock.monotonicMs();
      this.#record(now, Math.max(0, now - before - PROBE_MS));
    }
  }

  /** Sliding-window maximum: a new sample replaces all older samples that are not larger. */
  #record(atMs: number, lateMs: number): void {
    const since = atMs - WINDOW_MS;
    this.#peaks = [
      ...this.#peaks.filter((each) => each.atMs >= since && each.lateMs > lateMs),
      { atMs, lateMs },
    ];
  }
}
