import type { Clock } from "../../system/clock.ts";
import { Wake } from "../../system/async/wake.ts";

/**
 * Deduplicating FIFO queue with delayed adds and per-key throttling. Its size is bounded by the
 * number of distinct keys.
 */
export class WorkQueue<K> {
  readonly #clock: Clock;
  readonly #keys = new Set<K>();
  readonly #timers = new Map<K, () => void>();
  /** `marked` is set if the key must be queued when its throttle ends. */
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

  /** Keeps the key out of the queue for `ms`. Adds during that time are deferred. */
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

  /** Adds the key after `ms`, replacing any earlier delayed add. */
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

  /** Resolves when the queue is not empty or `signal` aborts. */
  async wait(signal: AbortSignal): Promise<void> {
    while (this.#keys.size === 0 && !signal.aborted) await this.#wake.wait(signal);
  }

  /** Removes and returns up to `limit` keys, oldest first. */
  take(limit: number): readonly K[] {
    const batch: K[] = [];
    for (const key of this.#keys) {
      if (batch.length >= limit) break;
      batch.push(key);
    }
    for (const key of batch) this.#keys.delete(key);
    return batch;
  }

  /** Empties the queue and cancels all timers. */
  close(): void {
    for (const cancel of this.#timers.values()) cancel();
    for (const { cancel } of this.#throttled.values()) cancel();
    this.#throttled.clear();
    this.#timers.clear();
    this.#keys.clear();
  }
}
