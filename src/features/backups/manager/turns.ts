import { Condition } from "../../../system/async/condition.ts";

/** Locks by key, for which callers wait in order. */
export class Turns {
  readonly #taken = new Set<string>();
  readonly #released = new Condition();

  isTaken(keys: readonly string[]): boolean {
    return keys.some((key) => this.#taken.has(key));
  }

  /** Takes all keys at once. Returns a function that releases them, once. */
  async take(keys: readonly string[], signal: AbortSignal): Promise<() => void> {
    const tryToTake = (): boolean => {
      if (this.isTaken(keys)) return false;
      for (const key of keys) this.#taken.add(key);
      return true;
    };
    signal.throwIfAborted();
    await this.#released.until(tryToTake, signal);
    let isHeld = true;
    return () => {
      if (!isHeld) return;
      isHeld = false;
      for (const key of keys) this.#taken.delete(key);
      this.#released.changed();
    };
  }

  async during<T>(
    keys: readonly string[],
    signal: AbortSignal,
    work: () => Promise<T>,
  ): Promise<T> {
    const release = await this.take(keys, signal);
    return work().finally(release);
  }
}
