import type { WaitTimeout } from "./wake.ts";

/** Condition variable: any number of callers wait for shared state to change. */
export class Condition {
  readonly #waiters = new Set<() => void>();
  #failure: Error | undefined;

  /** Notifies the current waiters. Unlike a `Wake`, the notification is not remembered. */
  changed(): void {
    if (this.#waiters.size === 0) return;
    for (const notify of [...this.#waiters]) notify();
  }

  /** Resolves on the next change, abort or timeout. The caller must recheck its state. */
  wait(signal: AbortSignal, timeout?: WaitTimeout): Promise<void> {
    if (signal.aborted) return Promise.resolve();
    return new Promise((resolve) => {
      const finish = (): void => {
        unsubscribe();
        cancelTimer?.();
        resolve();
      };
      const unsubscribe = this.#subscribe(finish, signal);
      const cancelTimer = timeout?.clock.after(timeout.ms, finish);
    });
  }

  /**
   * Resolves once `predicate` is true; rejects with the reason if `signal` aborts first. The predicate
   * runs inside `changed`, so it sees short-lived states and must not throw.
   */
  until(predicate: () => boolean, signal: AbortSignal): Promise<void> {
    if (predicate()) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const check = (): void => {
        const error = signal.aborted ? (signal.reason as Error) : this.#failure;
        if (error === undefined && !predicate()) return;
        unsubscribe();
        if (error === undefined) resolve();
        else reject(error);
      };
      const unsubscribe = this.#subscribe(check, signal);
      check();
    });
  }

  /** Waits until `predicate` is true. Returns false after a timeout or an abort. */
  async within(
    predicate: () => boolean,
    signal: AbortSignal,
    { clock, ms }: WaitTimeout,
  ): Promise<boolean> {
    const deadlineMs = clock.monotonicMs() + ms;
    while (!predicate()) {
      const leftMs = deadlineMs - clock.monotonicMs();
      if (signal.aborted || leftMs <= 0) return false;
      await this.wait(signal, { clock, ms: leftMs });
    }
    return true;
  }

  /** Marks the state as final: from now on, `until` rejects with `error` instead of waiting. */
  fail(error: Error): void {
    this.#failure = error;
    this.changed();
  }

  #subscribe(notify: () => void, signal: AbortSignal): () => void {
    this.#waiters.add(notify);
    signal.addEventListener("abort", notify, { once: true });
    return () => {
      this.#waiters.delete(notify);
      signal.removeEventListener("abort", notify);
    };
  }
}
