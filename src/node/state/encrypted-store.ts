import { EncryptedStorage, isEncrypted } from "../../system/storage/encrypted-storage.ts";
import type { Storage } from "../../system/storage/storage.ts";
import { DataKeys, type DataKeysOptions } from "./data-keys.ts";

export interface EncryptedStore {
  readonly storage: EncryptedStorage;
  readonly keys: DataKeys;
}

/** Opens `storage` with its data keys, and encrypts what was written in clear. Closes `storage` if that fails. */
export async function openEncrypted(
  storage: Storage,
  options: DataKeysOptions,
): Promise<EncryptedStore> {
  try {
    // One that was written in clear has no keys yet.
    const keys = await DataKeys.open(options, !(await isEncrypted(storage)));
    return { storage: await EncryptedStorage.open(storage, keys, options.store.remedy), keys };
  } catch (error) {
    await storage.close();
    throw error;
  }
}
