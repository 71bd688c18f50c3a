import { Condition } from "./condition.ts";
import { Wake } from "./wake.ts";

export interface QueueLimits<T> {
  /** Writers wait while the queued items have at least this total size. */
  readonly capacity: number;
  readonly sizeOf: (item: T) => number;
  /** `take` stops adding items to a batch at this size. Defaults to `capacity`. */
  readonly batchSize?: number;
}

/** FIFO queue with backpressure, for any number of writers and one reader. */
export class BoundedQueue<T> {
  readonly #limits: QueueLimits<T>;
  readonly #items: T[] = [];
  readonly #readable = new Wake();
  readonly #writable = new Condition();
  #size = 0;
  #ended = false;
  #failure: Error | undefined;

  constructor(limits: QueueLimits<T>) {
    this.#limits = limits;
  }

  get ended(): boolean {
    return this.#ended;
  }

  /** Adds `item`, then waits until the queue is below its capacity. */
  async write(item: T, signal: AbortSignal): Promise<void> {
    this.#throwIfStopped(signal);
    this.push([item]);
    while (this.#isFull && !signal.aborted) await this.#writable.wait(signal);
    this.#throwIfStopped(signal);
  }

  /** Waits until the queue is below its capacity. Returns false as soon as it has ended. */
  async hasRoom(signal: AbortSignal): Promise<boolean> {
    while (this.#isFull && !this.#ended && !signal.aborted) await this.#writable.wait(signal);
    this.#throwIfStopped(signal);
    return !this.#ended;
  }

  /** Adds items without waiting. Await `hasRoom` first, unless they are small and rare. */
  push(items: readonly T[]): void {
    if (this.#ended) return;
    for (const item of items) {
      this.#items.push(item);
      this.#size += this.#limits.sizeOf(item);
    }
    this.#readable.set();
  }

  /** Returns the next batch, or undefined once the queue has ended and is empty or `signal` aborts. */
  async take(signal: AbortSignal): Promise<readonly T[] | undefined> {
    while (this.#items.length === 0 && !this.#ended && !signal.aborted) {
      await this.#readable.wait(signal);
    }
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#items.length === 0 || signal.aborted) return undefined;
    return this.#removeBatch(this.#limits.batchSize ?? this.#limits.capacity);
  }

  /** Yields items one by one until the queue ends. Throws if it fails or `signal` aborts. */
  async *read(signal: AbortSignal): AsyncGenerator<T> {
    for (;;) {
      this.#throwIfStopped(signal);
      if (this.#items.length > 0) yield this.#removeBatch(0)[0] as T;
      else if (this.#ended) return;
      else await this.#readable.wait(signal);
    }
  }

  /** Ignores further writes. Queued items can still be read. */
  end(): void {
    this.#ended = true;
    this.#readable.set();
    this.#writable.changed();
  }

  /** Ends the queue and drops its items, which releases blocked writers. */
  discard(): void {
    this.#items.length = 0;
    this.#size = 0;
    this.end();
  }

  /** Like `discard`, but the reader and the writers throw `error`. */
  fail(error: Error): void {
    this.#failure ??= error;
    this.discard();
  }

  get #isFull(): boolean {
    return this.#size >= this.#limits.capacity;
  }

  #throwIfStopped(signal: AbortSignal): void {
    if (this.#failure !== undefined) throw this.#failure;
    signal.throwIfAborted();
  }

  /** Always removes at least one item. */
  #removeBatch(targetSize: number): T[] {
    let size = 0;
    let count = 0;
    for (const item of this.#items) {
      size += this.#limits.sizeOf(item);
      count++;
      if (size >= targetSize) break;
    }
    this.#size -= size;
    this.#writable.changed();
    return this.#items.splice(0, count);
  }
}
