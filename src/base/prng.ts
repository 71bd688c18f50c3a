import { assert } from "./assert.ts";

/**
 * Seeded generator for jitter, shuffles and simulations. Never use it for keys or ids.
 * Source: xoshiro128** by Blackman and Vigna, seeded through splitmix32.
 */
export class Prng {
  #a: number;
  #b: number;
  #c: number;
  #d: number;

  constructor(seed: number) {
    let state = (seed ^ Math.floor(seed / 2 ** 32)) >>> 0;
    const next = (): number => {
      state = (state + 0x9e3779b9) >>> 0;
      let mixed = state ^ (state >>> 16);
      mixed = Math.imul(mixed, 0x21f0aaad);
      mixed ^= mixed >>> 15;
      mixed = Math.imul(mixed, 0x735a2d97);
      return (mixed ^ (mixed >>> 15)) >>> 0;
    };
    this.#a = next();
    this.#b = next();
    this.#c = next();
    this.#d = next() | 1;
  }

  uint32(): number {
    const scaled = Math.imul(this.#b, 5);
    const result = Math.imul((scaled << 7) | (scaled >>> 25), 9) >>> 0;
    const shifted = this.#b << 9;
    this.#c ^= this.#a;
    this.#d ^= this.#b;
    this.#b ^= this.#c;
    this.#a ^= this.#d;
    this.#c ^= shifted;
    this.#d = (this.#d << 11) | (this.#d >>> 21);
    return result;
  }

  /** Returns a number in [0, 1). */
  unit(): number {
    return this.uint32() / 2 ** 32;
  }

  /** Returns an integer in [0, limit). */
  below(limit: number): number {
    assert(limit > 0 && limit <= 2 ** 32, `Prng.below: limit out of range: ${limit}`);
    return Math.floor(this.unit() * limit);
  }

  /** Picks an item with uniform probability. */
  pick<T>(items: readonly T[]): T {
    const item = items[this.below(items.length)];
    return item as T; // The index is in range, and T may include undefined.
  }

  /** Returns a shuffled copy. Source: Fisher and Yates. */
  shuffle<T>(items: readonly T[]): T[] {
    const copy = [...items];
    for (let last = copy.length - 1; last > 0; last--) {
      const other = this.below(last + 1);
      [copy[last], copy[other]] = [copy[other] as T, copy[last] as T];
    }
    return copy;
  }
}
