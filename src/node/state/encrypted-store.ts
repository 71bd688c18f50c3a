import { EncryptedStorage, isEncrypted } from "../../system/storage/encrypted-storage.ts";
import type { Storage } from "../../system/storage/storage.ts";
import { DataKeys, type DataKeysOptions } from "./data-keys.ts";

export interface EncryptedStore {
  readonly storage: EncryptedStorage;
  readonly keys: DataKeys;
}

/**
 * Opens `storage` with its data keys and encrypts any plaintext records. Closes `storage` on
 * failure.
 */
export async function openEncrypted(
  storage: Storage,
  options: DataKeysOptions,
): Promise<EncryptedStore> {
  try {
    // A plaintext store has no keys yet.
    const keys = await DataKeys.open(options, !(await isEncrypted(storage)));
    return { storage: await EncryptedStorage.open(storage, keys, options.store.remedy), keys };
  } catch (error) {
    await storage.close();
    throw error;
  }
}
