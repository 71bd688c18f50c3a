import { assert, must } from "../../base/assert.ts";
import type { LogIndex } from "./messages.ts";

/** Per-follower limits on unacknowledged appends. */
export interface InflightLimits {
  readonly maxMessages: number;
  /** Soft limit: the message that exceeds it is still sent. */
  readonly maxBytes: number;
}

/** Ring buffer of the unacknowledged appends to one follower, oldest first. */
export class Inflights {
  readonly #limits: InflightLimits;
  /** Last index and size of each append, in the order they were sent. */
  readonly #ring: { readonly index: LogIndex; readonly bytes: number }[] = [];
  #start = 0;
  #count = 0;
  #bytes = 0;

  constructor(limits: InflightLimits) {
    this.#limits = limits;
  }

  get count(): number {
    return this.#count;
  }

  get full(): boolean {
    return this.#count >= this.#limits.maxMessages || this.#bytes >= this.#limits.maxBytes;
  }

  /** Records an append that ends at `index`. Indexes must increase. */
  add(index: LogIndex, bytes: number): void {
    assert(!this.full, "Inflights.add: the window is full");
    const at = (this.#start + this.#count) % this.#limits.maxMessages;
    this.#ring[at] = { index, bytes };
    this.#count++;
    this.#bytes += bytes;
  }

  /** Frees all appends that end at or before `index`. */
  freeUpTo(index: LogIndex): void {
    while (this.#count > 0) {
      const oldest = must(this.#ring[this.#start], "Inflights: empty ring slot");
      if (oldest.index > index) return;
      this.#bytes -= oldest.bytes;
      this.#count--;
      this.#start = (this.#start + 1) % this.#limits.maxMessages;
    }
  }

  reset(): void {
    this.#start = 0;
    this.#count = 0;
    this.#bytes = 0;
  }
}
