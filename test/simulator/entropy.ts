import { Prng } from "../../src/base/prng.ts";
import type { Entropy } from "../../src/system/entropy.ts";

/** Deterministic entropy derived from the seed. */
export class SimEntropy implements Entropy {
  readonly #prng: Prng;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  bytes(count: number): Uint8Array {
    return Uint8Array.from({ length: count }, () => this.#prng.below(256));
  }

  prng(): Prng {
    return new Prng(this.#prng.uint32());
  }
}
