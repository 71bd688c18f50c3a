import { OperationalError } from "../../base/errors.ts";
import { tryParseJson } from "../../base/json.ts";
import { LOG_REMEDY } from "../../raft/disk/records.ts";
import { DATA_KEY_BYTES, aesCipher } from "../../security/value-cipher.ts";
import { SerialQueue } from "../../system/async/serial-queue.ts";
import type { Keyring, ValueCipher } from "../../system/storage/value-cipher.ts";
import { REAL_KEY_FILES, type KeyFiles } from "./key-files.ts";
import type { KeyVault } from "./key-vault.ts";

interface DataKey {
  readonly id: number;
  /** 32 bytes in base64. */
  readonly key: string;
  /** Set if the key was once readable without the unlock key. Only used on nodes with a vault. */
  readonly exposed?: true;
}

/** Encrypted store that data keys belong to. */
interface KeyedStore {
  /** Binds sealed keys to this store. */
  readonly label: string;
  /** Used in error messages. */
  readonly name: string;
  /** Advice for damaged records and for missing keys, without the final period. */
  readonly remedy: string;
  readonly keysRemedy: string;
}

export const RAFT_LOG: KeyedStore = {
  label: "raft-keys",
  name: "the raft log",
  remedy: LOG_REMEDY,
  keysRemedy:
    "Restore it from a backup, or remove this node from the cluster, leave with --force and join again",
};

const JOURNAL_REMEDY =
  "Remove tasks/ from the state directory: the managers send the tasks again, and containers keep running";

export const TASK_JOURNAL: KeyedStore = {
  label: "task-keys",
  name: "this node's tasks",
  remedy: JOURNAL_REMEDY,
  keysRemedy: JOURNAL_REMEDY,
};

export interface DataKeysOptions {
  readonly path: string;
  readonly store: KeyedStore;
  readonly vault: KeyVault;
  /** Returns cryptographically secure random bytes. */
  readonly randomBytes: (count: number) => Uint8Array;
  readonly files?: KeyFiles;
}

/**
 * The data keys of one encrypted store, kept in an owner-only file and sealed if the node has a
 * vault. The last key is active. On a locked node, `open` replaces an exposed active key, because
 * the rotation after locking may have failed.
 */
export class DataKeys implements Keyring {
  readonly #options: DataKeysOptions;
  readonly #files: KeyFiles;
  /** Serializes read-modify-write cycles on the file. */
  readonly #writes = new SerialQueue();
  #keys: readonly DataKey[];
  #ciphers = new Map<number, ValueCipher>();

  private constructor(options: DataKeysOptions, keys: readonly DataKey[]) {
    this.#options = options;
    this.#files = options.files ?? REAL_KEY_FILES;
    this.#keys = keys;
  }

  /** Reads the key file. Creates a missing file if `create` is set. */
  static async open(options: DataKeysOptions, create: boolean): Promise<DataKeys> {
    const { path, store, files = REAL_KEY_FILES } = options;
    const text = await files.read(path);
    if (text === undefined && !create) {
      throw new OperationalError(
        "dataLoss",
        `The file ${path} with the keys of ${store.name} is missing. ${store.keysRemedy}`,
      );
    }
    const keys = new DataKeys(options, text === undefined ? [] : parse(text, options));
    if (text === undefined || keys.#mustRotate) await keys.rotate();
    return keys;
  }

  active(): ValueCipher {
    const cipher = this.byId(this.#keys.at(-1)?.id ?? 0);
    if (!cipher) throw new OperationalError("internal", "There is no active data key");
    return cipher;
  }

  byId(keyId: number): ValueCipher | undefined {
    const cached = this.#ciphers.get(keyId);
    if (cached) return cached;
    const found = this.#keys.find(({ id }) => id === keyId);
    if (!found) return undefined;
    const cipher = aesCipher(keyId, Buffer.from(found.key, "base64"));
    this.#ciphers.set(keyId, cipher);
    return cipher;
  }

  get #mustRotate(): boolean {
    return !this.#options.vault.isLockedBy(undefined) && this.#keys.at(-1)?.exposed === true;
  }

  get hasOlder(): boolean {
    return this.#keys.length > 1;
  }

  async rotate(): Promise<void> {
    const key = Buffer.from(this.#options.randomBytes(DATA_KEY_BYTES)).toString("base64");
    await this.#change((keys) => [...keys, { id: (keys.at(-1)?.id ?? 0) + 1, key }]);
  }

  async forgetOlder(): Promise<void> {
    await this.#change((keys) => keys.slice(-1));
    this.#ciphers = new Map([...this.#ciphers].filter(([id]) => id === this.#keys[0]?.id));
  }

  /** Rewrites the file to match the vault's current sealing state. */
  async rewrite(): Promise<void> {
    await this.#change((keys) => keys);
  }

  /** Copies the keys to another file, protected by `vault`. */
  async copyTo(path: string, vault: KeyVault): Promise<void> {
    await new DataKeys({ ...this.#options, path, vault }, this.#keys).rewrite();
  }

  #change(change: (keys: readonly DataKey[]) => readonly DataKey[]): Promise<void> {
    return this.#writes.run(() => this.#save(change(this.#keys)));
  }

  async #save(changed: readonly DataKey[]): Promise<void> {
    const { path, store, vault } = this.#options;
    const { seals } = vault;
    const isExposed = seals && vault.isLockedBy(undefined);
    const keys = isExposed ? changed.map((key) => ({ ...key, exposed: true as const })) : changed;
    const content = seals ? { sealed: vault.seal(store.label, JSON.stringify(keys)) } : { keys };
    const text = `${JSON.stringify({ version: 1, ...content }, undefined, 2)}\n`;
    await this.#files.write(path, text);
    this.#keys = keys;
  }
}

function parse(text: string, { path, store, vault }: DataKeysOptions): readonly DataKey[] {
  const damagedFile = (problem: string): OperationalError =>
    new OperationalError(
      "dataLoss",
      `The file ${path} with the keys of ${store.name} ${problem}. Restore it from a backup`,
    );
  const value = tryParseJson(text);
  if (value === undefined) throw damagedFile("is not valid JSON");
  const { version, sealed, ...plain } = (value ?? {}) as Readonly<Record<string, unknown>>;
  if (version !== 1)
    throw damagedFile(`has version ${String(version)}, but only version 1 is supported`);
  const plaintext = typeof sealed === "string" ? vault.unseal(store.label, sealed) : undefined;
  if (sealed !== undefined && plaintext === undefined)
    throw damagedFile("was sealed by another node");
  const keys: unknown = plaintext === undefined ? plain["keys"] : JSON.parse(plaintext);
  if (!Array.isArray(keys) || keys.length === 0 || !keys.every(isDataKey)) {
    throw damagedFile("contains an invalid key");
  }
  // These keys were stored in plaintext before the vault existed.
  if (plaintext === undefined && vault.seals) return keys.map((key) => ({ ...key, exposed: true }));
  return keys;
}

function isDataKey(value: unknown): value is DataKey {
  const { id, key } = (value ?? {}) as Partial<Record<keyof DataKey, unknown>>;
  return (
    typeof id === "number" &&
    Number.isInteger(id) &&
    typeof key === "string" &&
    Buffer.from(key, "base64").length === DATA_KEY_BYTES
  );
}
