import { OperationalError } from "../../base/errors.ts";
import { Condition } from "../../system/async/condition.ts";

/** Publishes status changes to listeners and to callers that wait for a condition. */
export class Watchers<T> {
  readonly #listeners = new Set<(value: T) => void>();
  readonly #condition = new Condition();
  #lastKey = "";

  observe(listener: (value: T) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Rechecks all awaited conditions. Calls the listeners only if `key` has changed. */
  notify(key: string, value: () => T): void {
    this.#condition.changed();
    if (key === this.#lastKey) return;
    this.#lastKey = key;
    if (this.#listeners.size === 0) return;
    const current = value();
    for (const listener of [...this.#listeners]) listener(current);
  }

  /** Like `Condition.until`, but reports an abort as `cancelled`. */
  async until(predicate: () => boolean, signal: AbortSignal): Promise<void> {
    try {
      await this.#condition.until(predicate, signal);
    } catch (error) {
      if (error !== signal.reason) throw error;
      throw new OperationalError("cancelled", "Gave up waiting for raft", { cause: error });
    }
  }

  end(reason: Error): void {
    this.#condition.fail(reason);
  }
}
