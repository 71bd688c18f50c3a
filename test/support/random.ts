import type { Prng } from "../../src/base/prng.ts";

/** Returns an integer in [low, high]. */
export function between(prng: Prng, low: number, high: number): number {
  return low + prng.below(high - low + 1);
}

export function chance(prng: Prng, probability: number): boolean {
  return prng.unit() < probability;
}
