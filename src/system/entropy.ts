import type { Prng } from "../base/prng.ts";

/** Randomness seam: cryptographically secure in production, seeded in simulations. */
export interface Entropy {
  /** Returns random bytes suitable for keys and tokens. */
  bytes(count: number): Uint8Array;
  /** Creates a generator for jitter and shuffles. */
  prng(): Prng;
}

/** Encodes big-endian bytes in base 36, zero-padded to `length`. */
export function base36(bytes: Uint8Array, length: number): string {
  return toBigInt(bytes).toString(36).padStart(length, "0");
}

function toBigInt(bytes: Uint8Array): bigint {
  let value = 0n;
  // Three bytes at a time, because every BigInt operation allocates.
  let group = 0;
  let remaining = bytes.length;
  for (const byte of bytes) {
    group = (group << 8) | byte;
    if (--remaining % 3 > 0) continue;
    value = (value << 24n) | BigInt(group);
    group = 0;
  }
  return value;
}

const ID_LIMIT = 36n ** 25n;

/** Generates an object id: 128 random bits as 25 base-36 digits. Source: swarmkit identity. */
export function newId(entropy: Entropy): string {
  // Slicing a longer string would make every comparison of the id slow in V8.
  return (toBigInt(entropy.bytes(17)) % ID_LIMIT).toString(36).padStart(25, "0");
}

/** Generates a Raft member id: a random positive 63-bit integer. Ids are never reused. */
export function newRaftId(entropy: Entropy): bigint {
  return toBigInt(entropy.bytes(8)) & 0x7fff_ffff_ffff_ffffn || 1n;
}
