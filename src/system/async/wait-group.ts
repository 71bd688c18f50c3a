import type { Clock } from "../clock.ts";
import { abortOnDeadline } from "./deadline.ts";

/** Tracks one owner's concurrent work, so that it can abort its calls and await its background work. */
export class WaitGroup {
  readonly #background = new Set<Promise<void>>();
  /** Aborted one by one: a shared signal would need a listener per call. */
  readonly #calls = new Set<AbortController>();
  readonly #onError: ((error: unknown) => void) | undefined;
  #aborted = false;

  /** `onError` receives rejections of background work. Without it, they are unhandled. */
  constructor(onError?: (error: unknown) => void) {
    this.#onError = onError;
  }

  /** Number of unfinished pieces of background work. */
  get size(): number {
    return this.#background.size;
  }

  get aborted(): boolean {
    return this.#aborted;
  }

  /** Adds background work, which should handle expected errors itself. */
  start(work: Promise<void>): void {
    const handled = work.catch(this.#onError);
    this.#background.add(handled);
    void handled.then(() => this.#background.delete(handled));
  }

  /** Runs `work` with a signal that aborts after `ms` or on `abort`. The caller awaits it. */
  async run<T>(clock: Clock, ms: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const controller = new AbortController();
    this.#calls.add(controller);
    if (this.#aborted) controller.abort();
    try {
      return await abortOnDeadline(clock, ms, controller, work);
    } finally {
      this.#calls.delete(controller);
    }
  }

  /** Aborts all current and future calls of `run`. */
  abort(): void {
    this.#aborted = true;
    for (const controller of this.#calls) controller.abort();
  }

  /** Resolves when all background work has finished, including work added during the wait. */
  async settled(): Promise<void> {
    while (this.#background.size > 0) await Promise.all(this.#background);
  }
}
