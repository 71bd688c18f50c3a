import type { Prng } from "../../src/base/prng.ts";
import { addMethods } from "../wrap.ts";

export function wrapPrng(current: typeof Prng): typeof Prng {
  return addMethods(current, {
    between(low: number, high: number): number {
      return low + this.below(high - low + 1);
    },
    chance(probability: number): boolean {
      return this.unit() < probability;
    },
  });
}
