import { OperationalError } from "../base/errors.ts";
import { makeEncryptionKey, type EncryptionKey } from "../model/generated/types.ts";
import { MANAGER_SUBSYSTEM } from "../model/unlock-key.ts";
import type { Entropy } from "./entropy.ts";

// Unlock key format: SWMKEY-1-<32 bytes in unpadded base64>. Source: swarmkit manager/encryption.
const PREFIX = "SWMKEY-1-";
const KEY_BYTES = 32;

export function newManagerUnlockKey(entropy: Entropy): EncryptionKey {
  return makeEncryptionKey({ subsystem: MANAGER_SUBSYSTEM, key: entropy.bytes(KEY_BYTES) });
}

export function formatUnlockKey(key: Uint8Array): string {
  return PREFIX + btoa(String.fromCharCode(...key)).replace(/=+$/, "");
}

/**
 * Throws `invalidArgument` with Docker's message if the key is invalid. The error never includes
 * the key.
 */
export function parseUnlockKey(text: string): Uint8Array {
  const trimmed = text.trim();
  const encoded = trimmed.slice(PREFIX.length);
  if (trimmed.startsWith(PREFIX) && /^[A-Za-z0-9+/]*$/.test(encoded) && encoded.length % 4 !== 1) {
    const key = Uint8Array.from(atob(encoded), (character) => character.charCodeAt(0));
    if (key.length === KEY_BYTES && formatUnlockKey(key) === trimmed) return key;
  }
  throw new OperationalError("invalidArgument", "invalid key string");
}
