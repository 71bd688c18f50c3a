// A generated key ends with a checksum, which tells it from a passphrase wherever it is used later.

import { createHash, randomBytes } from "node:crypto";

const RANDOM_BYTES = 24;
const CHECKSUM_CHARS = 16;

/** Returns a key for backups, as 64 hexadecimal digits. */
export function generateKey(): string {
  return withChecksum(randomBytes(RANDOM_BYTES).toString("hex"));
}

/** True for a key that cannot be guessed, and so needs no slow key derivation. */
export function isGeneratedKey(key: string): boolean {
  if (key.length !== 2 * RANDOM_BYTES + CHECKSUM_CHARS) return false;
  return key === withChecksum(key.slice(0, 2 * RANDOM_BYTES));
}

function withChecksum(random: string): string {
  const digest = createHash("sha256").update(`skein backup key ${random}`).digest("hex");
  return random + digest.slice(0, CHECKSUM_CHARS);
}
