import { OperationalError } from "../../base/errors.ts";
import type { Storage, StorageChange, StorageRange } from "./storage.ts";
import type { Keyring } from "./value-cipher.ts";

/** Stores the progress of the initial encryption: the last encrypted key, or `DONE`. */
const PROGRESS_KEY = "encryption";
const DONE = "\u{10ffff}";
/** Kept small, because writes are blocked during a re-encryption step. */
const VALUES_PER_STEP = 16;
const KEY_ID_BYTES = 4;

/** True if `storage` is fully or partly encrypted, so that opening it requires the keyring. */
export async function isEncrypted(storage: Storage): Promise<boolean> {
  return (await storage.get(PROGRESS_KEY)) !== undefined;
}

/**
 * Storage wrapper that encrypts values but not keys. A plaintext store is encrypted on open. The
 * data key can be rotated at any time.
 */
export class EncryptedStorage implements Storage {
  readonly #storage: Storage;
  readonly #keyring: Keyring;
  readonly #remedy: string;
  /** Re-encryption step in progress. Writers wait for it. */
  #step: Promise<void> | undefined;
  #rotation: Promise<void> = Promise.resolve();
  /**
   * Forces synced writes until the old key is removed, so that a power loss cannot restore a value
   * that needs it.
   */
  #rotating = false;
  #closed = false;
  readonly #writes = new Set<Promise<void>>();

  private constructor(storage: Storage, keyring: Keyring, remedy: string) {
    this.#storage = storage;
    this.#keyring = keyring;
    this.#remedy = remedy;
  }

  /** `remedy` is advice appended to corruption errors: a sentence without a final period. */
  static async open(storage: Storage, keyring: Keyring, remedy: string): Promise<EncryptedStorage> {
    const encrypted = new EncryptedStorage(storage, keyring, remedy);
    await encrypted.#encryptAll();
    if (keyring.hasOlder) await encrypted.#reencryptAll();
    return encrypted;
  }

  async get(key: string): Promise<Uint8Array | undefined> {
    const sealed = await this.#storage.get(key);
    return sealed && this.#unseal(key, sealed);
  }

  async batch(
    changes: readonly StorageChange[],
    options: { readonly sync: boolean },
  ): Promise<void> {
    while (this.#step) await this.#step;
    // An unsynced deletion could be lost later, and bring back a value whose key was removed.
    const sync = options.sync || this.#rotating || changes.some(({ type }) => type === "del");
    const write = this.#storage.batch(
      changes.map((change) => this.#seal(change)),
      { sync },
    );
    this.#writes.add(write);
    try {
      await write;
    } finally {
      this.#writes.delete(write);
    }
  }

  async *range(range: StorageRange): AsyncIterable<readonly [string, Uint8Array]> {
    const { limit = Infinity } = range;
    // Read one extra entry, in case the range includes `PROGRESS_KEY`.
    const wider = range.limit === undefined ? range : { ...range, limit: range.limit + 1 };
    let count = 0;
    for await (const [key, sealed] of this.#storage.range(wider)) {
      if (key === PROGRESS_KEY) continue;
      if (++count > limit) return;
      yield [key, this.#unseal(key, sealed)];
    }
  }

  purge(): Promise<void> {
    return this.#storage.purge();
  }

  /** Waits for a running rotation to stop, so that the keyring is not written after closing. */
  async close(): Promise<void> {
    this.#closed = true;
    await Promise.allSettled([this.#rotation]);
    await this.#storage.close();
  }

  /**
   * Re-encrypts all values with a new data key, then removes the old key. Reads and writes
   * continue. After a crash, `open` completes the rotation.
   */
  async rotate(): Promise<void> {
    const rotation = this.#rotation.then(async () => {
      this.#checkOpen();
      this.#rotating = true;
      try {
        await this.#keyring.rotate();
        await this.#reencryptAll();
      } finally {
        this.#rotating = false;
      }
    });
    this.#rotation = rotation.catch(() => undefined); // The error is thrown below.
    await rotation;
  }

  async #reencryptAll(): Promise<void> {
    const { keyId } = this.#keyring.active();
    let from: string | undefined = "";
    while (from !== undefined) from = await this.#reencryptStep(from, keyId);
    await this.#keyring.forgetOlder();
  }

  /** Re-encrypts a few values while writes are blocked. Returns the key to continue from. */
  async #reencryptStep(from: string, keyId: number): Promise<string | undefined> {
    this.#checkOpen();
    const { promise, resolve: end }: PromiseWithResolvers<void> = Promise.withResolvers();
    this.#step = promise;
    try {
      // A failed write is reported to its own caller, and makes all later writes fail.
      await Promise.allSettled(this.#writes);
      const changes: StorageChange[] = [];
      let last: string | undefined;
      let count = 0;
      for await (const [key, sealed] of this.#storage.range({
        gte: from,
        limit: VALUES_PER_STEP,
      })) {
        last = key;
        count++;
        if (key === PROGRESS_KEY || keyIdOf(sealed) === keyId) continue;
        changes.push(this.#seal({ type: "put", key, value: this.#unseal(key, sealed) }));
      }
      // Sync every step: a final sync would not cover steps in an older log file.
      if (changes.length > 0) await this.#storage.batch(changes, { sync: true });
      return last === undefined || count < VALUES_PER_STEP ? undefined : successorOf(last);
    } finally {
      this.#step = undefined;
      end();
    }
  }

  /** Encrypts a plaintext store. Each batch records its progress atomically, so it can resume. */
  async #encryptAll(): Promise<void> {
    const progress = await this.#storage.get(PROGRESS_KEY);
    let done = new TextDecoder().decode(progress);
    if (done === DONE) return;
    let hadPlaintext = progress !== undefined;
    const progressChange = (value: string): StorageChange => {
      return { type: "put", key: PROGRESS_KEY, value: new TextEncoder().encode(value) };
    };
    for (;;) {
      const changes: StorageChange[] = [];
      let last: string | undefined;
      const from = done === "" ? "" : successorOf(done);
      for await (const [key, value] of this.#storage.range({ gte: from, limit: VALUES_PER_STEP })) {
        last = key;
        if (key !== PROGRESS_KEY) changes.push(this.#seal({ type: "put", key, value }));
      }
      if (last === undefined) break;
      hadPlaintext = true;
      done = last;
      await this.#storage.batch([...changes, progressChange(done)], { sync: true });
    }
    // Overwritten plaintext is still on disk. Purge before writing `DONE`, so that a crash repeats
    // the purge.
    if (hadPlaintext) await this.#storage.purge();
    await this.#storage.batch([progressChange(DONE)], { sync: true });
  }

  #checkOpen(): void {
    if (this.#closed) throw new OperationalError("unavailable", "The encrypted store is closed");
  }

  #seal(change: StorageChange): StorageChange {
    if (change.type === "del") return change;
    const { key, value } = change;
    const cipher = this.#keyring.active();
    const sealed = cipher.seal(key, value);
    const bytes = new Uint8Array(KEY_ID_BYTES + sealed.length);
    new DataView(bytes.buffer).setUint32(0, cipher.keyId);
    bytes.set(sealed, KEY_ID_BYTES);
    return { type: "put", key, value: bytes };
  }

  #unseal(key: string, bytes: Uint8Array): Uint8Array {
    const keyId = keyIdOf(bytes);
    const cipher = keyId === undefined ? undefined : this.#keyring.byId(keyId);
    const plain = cipher?.unseal(key, bytes.subarray(KEY_ID_BYTES));
    if (plain) return plain;
    const problem =
      keyId === undefined
        ? "it is truncated"
        : cipher
          ? "authentication failed"
          : `its key, number ${keyId}, is not known`;
    throw new OperationalError(
      "dataLoss",
      `The encrypted record ${key} cannot be read: ${problem}. ${this.#remedy}`,
    );
  }
}

function keyIdOf(sealed: Uint8Array): number | undefined {
  if (sealed.length < KEY_ID_BYTES) return undefined;
  return new DataView(sealed.buffer, sealed.byteOffset).getUint32(0);
}

/** Returns the smallest key greater than `key`. */
function successorOf(key: string): string {
  return `${key}\u0000`;
}
