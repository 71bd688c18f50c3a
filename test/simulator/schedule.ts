/** An event at a point in virtual time. */
export interface ScheduledEvent {
  readonly atMs: number;
  readonly sequence: number;
  readonly run: () => void;
  cancelled: boolean;
}

/** Priority queue of events, ordered by time and then by insertion. */
export class Schedule {
  readonly #heap: ScheduledEvent[] = [];
  #sequence = 0;
  #cancelledCount = 0;

  get size(): number {
    return this.#heap.length - this.#cancelledCount;
  }

  add(atMs: number, run: () => void): ScheduledEvent {
    const item: ScheduledEvent = { atMs, sequence: this.#sequence++, run, cancelled: false };
    this.#heap.push(item);
    this.#siftUp(this.#heap.length - 1);
    return item;
  }

  cancel(item: ScheduledEvent): void {
    if (item.cancelled) return;
    item.cancelled = true;
    this.#cancelledCount++;
    // Cancelled events are removed lazily. Compact the heap once they make up most of it.
    if (this.#cancelledCount > 1000 && this.#cancelledCount > this.#heap.length / 2) this.#sweep();
  }

  nextAtMs(): number | undefined {
    this.#dropCancelled();
    return this.#heap[0]?.atMs;
  }

  /** Removes and returns the next event. Cancelling it afterwards has no effect. */
  take(): ScheduledEvent | undefined {
    this.#dropCancelled();
    const first = this.#removeFirst();
    if (first !== undefined) first.cancelled = true;
    return first;
  }

  #dropCancelled(): void {
    while (this.#heap[0]?.cancelled === true) {
      this.#removeFirst();
      this.#cancelledCount--;
    }
  }

  #sweep(): void {
    const live = this.#heap
      .filter((item) => !item.cancelled)
      .sort((a, b) => (before(a, b) ? -1 : 1));
    this.#heap.splice(0, this.#heap.length, ...live);
    this.#cancelledCount = 0;
  }

  #removeFirst(): ScheduledEvent | undefined {
    const heap = this.#heap;
    const first = heap[0];
    const last = heap.pop();
    if (first !== undefined && last !== undefined && last !== first) {
      heap[0] = last;
      this.#siftDown();
    }
    return first;
  }

  #siftUp(from: number): void {
    const heap = this.#heap;
    let index = from;
    while (index > 0) {
      const parent = (index - 1) >> 1;
      if (!before(heap[index]!, heap[parent]!)) return;
      [heap[index], heap[parent]] = [heap[parent]!, heap[index]!];
      index = parent;
    }
  }

  #siftDown(): void {
    const heap = this.#heap;
    let index = 0;
    for (;;) {
      const left = 2 * index + 1;
      if (left >= heap.length) return;
      const right = left + 1;
      const least = right < heap.length && before(heap[right]!, heap[left]!) ? right : left;
      if (!before(heap[least]!, heap[index]!)) return;
      [heap[index], heap[least]] = [heap[least]!, heap[index]!];
      index = least;
    }
  }
}

function before(a: ScheduledEvent, b: ScheduledEvent): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.sequence < b.sequence);
}
