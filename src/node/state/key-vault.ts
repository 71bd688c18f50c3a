import { OperationalError } from "../../base/errors.ts";
import { tryParseJson } from "../../base/json.ts";
import { DATA_KEY_BYTES, aesCipher } from "../../security/value-cipher.ts";
import type { ValueCipher } from "../../system/storage/value-cipher.ts";
import { REAL_KEY_FILES, type KeyFiles } from "./key-files.ts";

const LABEL = "vault";
const KEY_ID = 1;

/**
 * Holds the key that seals this node's other keys on disk. Its file is either plaintext or sealed
 * with the swarm's unlock key, so locking, unlocking and rotating each replace one file atomically.
 * A node that was never locked has no vault file and seals nothing.
 */
export class KeyVault {
  readonly #path: string;
  readonly #randomBytes: (count: number) => Uint8Array;
  readonly #files: KeyFiles;
  /** The sealed vault key, until `unlock` succeeds. */
  #sealed: Uint8Array | undefined;
  #key: Uint8Array | undefined;
  #cipher: ValueCipher | undefined;
  /** Undefined if the file needs no unlock key. */
  #unlockKey: Uint8Array | undefined;

  private constructor(path: string, randomBytes: (count: number) => Uint8Array, files: KeyFiles) {
    this.#path = path;
    this.#files = files;
    this.#randomBytes = randomBytes;
  }

  /** Reads the vault file if present. */
  static async open(
    path: string,
    randomBytes: (count: number) => Uint8Array,
    files: KeyFiles = REAL_KEY_FILES,
  ): Promise<KeyVault> {
    const vault = new KeyVault(path, randomBytes, files);
    const text = await files.read(path);
    if (text === undefined) return vault;
    const { key, sealed } = parse(text, path);
    if (key) vault.#setKey(key);
    else vault.#sealed = sealed;
    return vault;
  }

  /** Nothing can be read until `unlock` has succeeded. */
  get isLocked(): boolean {
    return this.#sealed !== undefined;
  }

  /** True if keys must be sealed before they are written. */
  get seals(): boolean {
    return this.#cipher !== undefined;
  }

  /** Returns true if the next start requires exactly this key (undefined: no key). */
  isLockedBy(unlockKey: Uint8Array | undefined): boolean {
    if (!unlockKey || !this.#unlockKey) return unlockKey === this.#unlockKey;
    return Buffer.compare(unlockKey, this.#unlockKey) === 0;
  }

  /** Returns false if the key is wrong. */
  unlock(unlockKey: Uint8Array): boolean {
    if (!this.#sealed) return true;
    const key = aesCipher(KEY_ID, unlockKey).unseal(LABEL, this.#sealed);
    if (!key) return false;
    this.#setKey(key);
    this.#sealed = undefined;
    this.#unlockKey = unlockKey;
    return true;
  }

  /** Tries the unlock key of `other`. Does nothing if that key is missing or wrong. */
  unlockWithKeyOf(other: KeyVault): void {
    if (other.#unlockKey) this.unlock(other.#unlockKey);
  }

  /** Creates an unlocked vault file if none exists. Keys are sealed from then on. */
  async create(): Promise<void> {
    if (this.#cipher) return;
    const key = this.#randomBytes(DATA_KEY_BYTES);
    await this.#write({ key: Buffer.from(key).toString("base64") });
    this.#setKey(key);
  }

  /** Creates the file with a new key, which never reaches the disk unsealed if `unlockKey` is set. */
  async createLocked(unlockKey: Uint8Array | undefined): Promise<void> {
    this.#setKey(this.#randomBytes(DATA_KEY_BYTES));
    await this.lockWith(unlockKey);
  }

  /** Seals the vault file with `unlockKey`, or stores it in plaintext if that is undefined. */
  async lockWith(unlockKey: Uint8Array | undefined): Promise<void> {
    const key = this.#key;
    if (!key) throw new OperationalError("internal", "There is no key vault to lock");
    const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString("base64");
    await this.#write(
      unlockKey
        ? { sealed: text(aesCipher(KEY_ID, unlockKey).seal(LABEL, key)) }
        : { key: text(key) },
    );
    this.#unlockKey = unlockKey;
  }

  /**
   * Creates a vault at `path` with a new key and the same unlock key, so that it stays locked after
   * this vault is unlocked. If this vault seals nothing, neither does the copy.
   */
  async copyTo(path: string): Promise<KeyVault> {
    const copy = new KeyVault(path, this.#randomBytes, this.#files);
    if (this.#cipher) await copy.createLocked(this.#unlockKey);
    return copy;
  }

  seal(label: string, plain: string): string {
    return Buffer.from(this.#unlockedCipher.seal(label, Buffer.from(plain))).toString("base64");
  }

  /** Returns undefined unless this vault sealed the value with the same `label`. */
  unseal(label: string, sealed: string): string | undefined {
    const plain = this.#unlockedCipher.unseal(label, Buffer.from(sealed, "base64"));
    return plain && Buffer.from(plain).toString();
  }

  get #unlockedCipher(): ValueCipher {
    if (this.#cipher) return this.#cipher;
    throw new OperationalError(
      "dataLoss",
      this.#sealed
        ? "This node's keys are locked"
        : `The file ${this.#path} is missing, and this node's keys cannot be unsealed without it. Restore ` +
            "it from a backup, or remove this node from the cluster, leave with --force and join again",
    );
  }

  #setKey(key: Uint8Array): void {
    this.#key = key;
    this.#cipher = aesCipher(KEY_ID, key);
  }

  async #write(content: object): Promise<void> {
    const text = `${JSON.stringify({ version: 1, ...content }, undefined, 2)}\n`;
    await this.#files.write(this.#path, text);
  }
}

function parse(
  text: string,
  path: string,
): { readonly key?: Uint8Array; readonly sealed?: Uint8Array } {
  const damagedFile = (problem: string): OperationalError =>
    new OperationalError("dataLoss", `The key vault ${path} ${problem}. Restore it from a backup`);
  const value = tryParseJson(text);
  if (value === undefined) throw damagedFile("is not valid JSON");
  const { version, key, sealed } = (value ?? {}) as Readonly<Record<string, unknown>>;
  if (version !== 1)
    throw damagedFile(`has version ${String(version)}, but only version 1 is supported`);
  if (typeof sealed === "string") return { sealed: Buffer.from(sealed, "base64") };
  const bytes = typeof key === "string" ? Buffer.from(key, "base64") : Buffer.alloc(0);
  if (bytes.length !== DATA_KEY_BYTES) throw damagedFile("holds no key");
  return { key: bytes };
}
