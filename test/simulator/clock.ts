import { assert } from "../../src/base/assert.ts";
import type { Clock } from "../../src/system/clock.ts";
import type { SimProcess } from "./process.ts";

const RESOLUTION_MS = 0.001;

/** A process's virtual clock, with adjustable skew and wall-clock offset. */
export class SimClock implements Clock {
  /** Number of timers that have fired. Each would wake a real process. */
  wakeUps = 0;
  readonly #process: SimProcess;
  #rate = 1;
  /** True time and clock reading at the last rate change. */
  #anchor = { trueMs: 0, shownMs: 0 };
  #wallOffsetMs = 0;

  constructor(process: SimProcess) {
    this.#process = process;
    this.#anchor = { trueMs: process.sim.nowMs, shownMs: process.sim.nowMs };
  }

  /** Makes the clock run `rate` times as fast as true time from now on. */
  skew(rate: number): void {
    assert(rate > 0, `SimClock.skew: rate out of range: ${rate}`);
    this.#anchor = { trueMs: this.#process.sim.nowMs, shownMs: this.monotonicMs() };
    this.#rate = rate;
  }

  /** Moves the wall clock by `ms` without affecting the monotonic clock. */
  stepWall(ms: number): void {
    this.#wallOffsetMs += ms;
  }

  monotonicMs(): number {
    return this.#anchor.shownMs + (this.#process.sim.nowMs - this.#anchor.trueMs) * this.#rate;
  }

  wallMs(): number {
    const { sim } = this.#process;
    return sim.wallMs - sim.nowMs + this.monotonicMs() + this.#wallOffsetMs;
  }

  sleep(ms: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (signal.aborted) {
        resolve();
        return;
      }
      const done = (): void => {
        cancel();
        signal.removeEventListener("abort", done);
        resolve();
      };
      const cancel = this.after(ms, done);
      signal.addEventListener("abort", done, { once: true });
    });
  }

  after(ms: number, wake: () => void): () => void {
    assert(!Number.isNaN(ms), "SimClock.after: not a number");
    let done = false;
    const once = (): void => {
      if (done) return;
      done = true;
      if (ms > 0) this.wakeUps++;
      wake();
    };
    // A skewed clock could round a shorter delay to zero, and a waiting loop would never end.
    const waitMs = ms > 0 ? Math.max(ms, RESOLUTION_MS) : 0;
    const cancel = this.#process.sim.schedule(waitMs / this.#rate, () => this.#process.post(once));
    return () => {
      done = true;
      cancel();
    };
  }
}
