import type { Clock } from "../clock.ts";

/** Releases a permit after `holdMs`, so that a slow operation (an image pull) does not block others. */
export interface PermitExpiry {
  readonly clock: Clock;
  readonly holdMs: number;
}

/** Limits the number of concurrent operations. Callers wait in FIFO order. */
export class Semaphore {
  readonly #waiters = new Set<() => void>();
  readonly #expiry: PermitExpiry | undefined;
  #available: number;

  constructor(permits: number, expiry?: PermitExpiry) {
    this.#available = permits;
    this.#expiry = expiry;
  }

  /** Runs `work` with a permit. Throws the abort reason if `signal` aborts while waiting for one. */
  async run<T>(signal: AbortSignal, work: () => Promise<T>): Promise<T> {
    await this.#acquire(signal);
    let isHeld = true;
    const release = (): void => {
      if (isHeld) this.#release();
      isHeld = false;
    };
    const cancelExpiry = this.#expiry?.clock.after(this.#expiry.holdMs, release);
    try {
      return await work();
    } finally {
      cancelExpiry?.();
      release();
    }
  }

  async #acquire(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    if (this.#available > 0) {
      this.#available--;
      return;
    }
    await new Promise<void>((resolve, reject) => {
      const grant = (): void => {
        signal.removeEventListener("abort", onAbort);
        resolve();
      };
      const onAbort = (): void => {
        this.#waiters.delete(grant);
        reject(signal.reason as Error);
      };
      this.#waiters.add(grant);
      signal.addEventListener("abort", onAbort, { once: true });
    });
  }

  /** Passes the permit directly to the oldest waiter, so that a new caller cannot overtake it. */
  #release(): void {
    for (const grant of this.#waiters) {
      this.#waiters.delete(grant);
      grant();
      return;
    }
    this.#available++;
  }
}
