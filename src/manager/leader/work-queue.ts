import type { Clock } from "../../system/clock.ts";
import { Wake } from "../../system/async/wake.ts";

/**
 * The keys that a loop must look at, each once however often it was marked; bounded by the number
 * of keys there are. Keys may also be marked for later.
 */
export class WorkQueue<K> {
  readonly #clock: Clock;
  readonly #keys = new Set<K>();
  readonly #timers = new Map<K, () => void>();
  /** Keys that must not be taken for a while, and whether they were marked meanwhile. */
  readonly #throttled = new Map<K, { marked: boolean; readonly cancel: () => void }>();
  readonly #wake = new Wake();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(key: K): void {
    const throttle = this.#throttled.get(key);
    if (throttle) {
      throttle.marked = true;
      return;
    }
    this.#keys.add(key);
    this.#wake.set();
  }

  /** Leaves the key alone for so long, however often it is marked: looking at it is dear. */
  throttle(key: K, ms: number): void {
    const before = this.#throttled.get(key);
    before?.cancel();
    const cancel = this.#clock.after(ms, () => {
      const marked = this.#throttled.get(key)?.marked === true;
      this.#throttled.delete(key);
      if (marked) this.add(key);
    });
    const marked = this.#keys.delete(key) || before?.marked === true;
    this.#throttled.set(key, { marked, cancel });
  }

  /** Marks the key in `ms` from now, and no more at the time that was said before. */
  addAfter(key: K, ms: number): void {
    this.#timers.get(key)?.();
    this.#timers.delete(key);
    if (ms <= 0) {
      this.add(key);
      return;
    }
    const cancel = this.#clock.after(ms, () => {
      this.#timers.delete(key);
      this.add(key);
    });
    this.#timers.set(key, cancel);
  }

  /** Resolves once there is something to take, or when `signal` is aborted. */
  async wait(signal: AbortSignal): Promise<void> {
    while (this.#keys.size === 0 && !signal.aborted) await this.#wake.wait(signal);
  }

  /** Takes at most `most` keys, those marked first. */
  take(limit: number): readonly K[] {
    const batch: K[] = [];
    for (const key of this.#keys) {
      if (batch.length >= limit) break;
      batch.push(key);
    }
    for (const key of batch) this.#keys.delete(key);
    return batch;
  }

  /** Forgets everything; nothing is marked later any more. */
  close(): void {
    for (const cancel of this.#timers.values()) cancel();
    for (const { cancel } of this.#throttled.values()) cancel();
    this.#throttled.clear();
    this.#timers.clear();
    this.#keys.clear();
  }
}
