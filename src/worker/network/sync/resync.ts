import type { Clock } from "../../../system/clock.ts";

/** Interval of the full check that repairs changes made by other programs. */
export const RESYNC_INTERVAL_MS = 15_000;
/** Lets the other program finish first, as in a reload of the firewall. */
export const EVENT_DELAY_MS = 3_000;

/** A step that resolves with false was interrupted, and runs again. */
type Step = (signal: AbortSignal) => Promise<unknown>;

/**
 * Runs the periodic check in the gaps between changes, so that it does not delay the removal of dead
 * backends. It resumes where it stopped: starting over would cost each change some twenty programs.
 */
export class Resync {
  readonly #clock: Clock;
  readonly #isIdle: () => boolean;
  readonly #steps: readonly Step[];
  #doneCount = 0;
  #dueAtMs = 0;

  constructor(clock: Clock, isIdle: () => boolean, steps: readonly Step[]) {
    this.#clock = clock;
    this.#isIdle = isIdle;
    this.#steps = steps;
  }

  get dueInMs(): number {
    return Math.max(1, this.#dueAtMs - this.#clock.monotonicMs());
  }

  /** Makes all steps due. */
  restart(): void {
    this.#doneCount = 0;
    this.#dueAtMs = 0;
  }

  /** Brings the next check forward, because another program has changed the host. */
  onEvent(): void {
    this.#dueAtMs = Math.min(this.#dueAtMs, this.#clock.monotonicMs() + EVENT_DELAY_MS);
  }

  async runIfDue(signal: AbortSignal): Promise<void> {
    if (this.#clock.monotonicMs() < this.#dueAtMs) return;
    for (const step of this.#steps.slice(this.#doneCount)) {
      if (!this.#isIdle() || (await step(signal)) === false) return;
      this.#doneCount++;
    }
    this.#doneCount = 0;
    this.#dueAtMs = this.#clock.monotonicMs() + RESYNC_INTERVAL_MS;
  }
}
