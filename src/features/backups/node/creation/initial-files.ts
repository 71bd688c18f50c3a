// Source: restic's manual, "References: Design", sections "Repository Format" and "Keys, Encryption and MAC".

import { createCipheriv, createHash, randomBytes, scryptSync } from "node:crypto";
import { realClock } from "../../../../system/real/clock.ts";
import { randomPolynomial } from "./polynomial.ts";

export interface RepositoryFile {
  /** Relative to the repository. */
  readonly path: string;
  readonly data: Buffer;
}

/** Restic creates the subdirectories of `data` when it needs them. */
export const DIRECTORIES = ["data", "index", "keys", "locks", "snapshots"];

/** About a millisecond. Restic's own parameters take half a second at each of its starts. */
const QUICK_SCRYPT = { N: 1024, r: 8, p: 1 };
const POLY1305_PRIME = (1n << 130n) - 5n;
const POLY1305_CLAMP = 0x0ffffffc0ffffffc0ffffffc0fffffffn;

/**
 * Returns the files of an empty repository that each password opens. `config` comes last: with it,
 * the repository exists. The passwords must be too random to guess.
 */
export function initialFiles(passwords: readonly string[]): readonly RepositoryFile[] {
  const master = randomBytes(64);
  const config = {
    version: 2,
    id: randomBytes(32).toString("hex"),
    chunker_polynomial: randomPolynomial().toString(16),
  };
  return [
    ...passwords.map((password) => keyFile(master, password)),
    { path: "config", data: seal(master, config) },
  ];
}

function keyFile(master: Buffer, password: string): RepositoryFile {
  const salt = randomBytes(64);
  const { encrypt, k, r } = partsOf(master);
  const plain = {
    mac: { k: k.toString("base64"), r: r.toString("base64") },
    encrypt: encrypt.toString("base64"),
  };
  const file = {
    created: new Date(realClock.wallMs()).toISOString(),
    username: "skein",
    hostname: "",
    kdf: "scrypt",
    ...QUICK_SCRYPT,
    salt: salt.toString("base64"),
    data: seal(scryptSync(password, salt, 64, QUICK_SCRYPT), plain).toString("base64"),
  };
  const data = Buffer.from(JSON.stringify(file));
  return { path: `keys/${createHash("sha256").update(data).digest("hex")}`, data };
}

function partsOf(key: Buffer): Readonly<Record<"encrypt" | "k" | "r", Buffer>> {
  return { encrypt: key.subarray(0, 32), k: key.subarray(32, 48), r: key.subarray(48) };
}

/** Encrypts JSON with AES-256-CTR, and authenticates it with Poly1305-AES. */
function seal(key: Buffer, value: object): Buffer {
  const { encrypt, k, r } = partsOf(key);
  const nonce = randomBytes(16);
  const ciphertext = createCipheriv("aes-256-ctr", encrypt, nonce).update(JSON.stringify(value));
  const pad = createCipheriv("aes-128-ecb", k, null).update(nonce);
  return Buffer.concat([nonce, ciphertext, poly1305(r, pad, ciphertext)]);
}

/** Node.js offers it only with ChaCha20. Source: RFC 8439, section 2.5. */
function poly1305(r: Buffer, pad: Buffer, message: Buffer): Buffer {
  const factor = littleEndian(r) & POLY1305_CLAMP;
  let sum = 0n;
  for (let at = 0; at < message.length; at += 16) {
    const block = Buffer.concat([message.subarray(at, at + 16), Buffer.of(1)]);
    sum = ((sum + littleEndian(block)) * factor) % POLY1305_PRIME;
  }
  const tag = BigInt.asUintN(128, sum + littleEndian(pad));
  return Buffer.from(tag.toString(16).padStart(32, "0"), "hex").reverse();
}

function littleEndian(bytes: Buffer): bigint {
  return bytes.reduceRight((value, byte) => (value << 8n) | BigInt(byte), 0n);
}
