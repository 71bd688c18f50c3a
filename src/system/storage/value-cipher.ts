/** Authenticated encryption that binds each value to its storage key. */
export interface ValueCipher {
  /** Stored with every value to identify its encryption key. */
  readonly keyId: number;
  seal(storageKey: string, plain: Uint8Array): Uint8Array;
  /** Returns undefined if the storage key or encryption key is wrong, or the data is corrupt. */
  unseal(storageKey: string, sealed: Uint8Array): Uint8Array | undefined;
}

/** Encryption keys of one store, persisted outside that store. */
export interface Keyring {
  /** Returns the cipher for new writes. */
  active(): ValueCipher;
  /** Looks up the active key or an older one. */
  byId(keyId: number): ValueCipher | undefined;
  /** True if values may still be encrypted with an older key. */
  readonly hasOlder: boolean;
  /** Generates and activates a new key. Resolves once it is durable. */
  rotate(): Promise<void>;
  /** Removes all inactive keys. Call this only after all values are re-encrypted. */
  forgetOlder(): Promise<void>;
}
