import { randomBytes } from "node:crypto";
import { Prng } from "../../base/prng.ts";
import type { Entropy } from "../entropy.ts";

/** Small requests are served from a pool, because the cost of `randomBytes` is mostly per call. */
const POOL_BYTES = 4096;
const MAX_POOLED_BYTES = 64;

let pool = Buffer.alloc(0);
let used = 0;

function takeFromPool(count: number): Uint8Array {
  if (used + count > pool.length) {
    pool = randomBytes(POOL_BYTES);
    used = 0;
  }
  const bytes = new Uint8Array(pool.subarray(used, used + count));
  pool.fill(0, used, used + count); // The returned bytes may become a key.
  used += count;
  return bytes;
}

export const realEntropy: Entropy = {
  bytes: (count) =>
    count <= MAX_POOLED_BYTES ? takeFromPool(count) : new Uint8Array(randomBytes(count)),
  prng: () => new Prng(randomBytes(6).readUIntBE(0, 6)),
};
