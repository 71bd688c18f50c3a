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
  let hex = "0x0";
  for (const byte of bytes) hex += byte.toString(16).padStart(2, "0");
  return BigInt(hex).toString(36).padStart(length, "0");
}

/** Generates an object id: 128 random bits as 25 base-36 digits. Source: swarmkit identity. */
export function newId(entropy: Entropy): string {
  const bytes = entropy.bytes(17);
  return base36(bytes, 25).slice(-25);
}

/** Generates a Raft member id: a random positive 63-bit integer. Ids are never reused. */
export function newRaftId(entropy: Entropy): bigint {
  let id = 0n;
  for (const byte of entropy.bytes(8)) id = id * 256n + BigInt(byte);
  return id & 0x7fff_ffff_ffff_ffffn || 1n;
}
