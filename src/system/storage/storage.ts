import { OperationalError } from "../../base/errors.ts";

/** Keys sort by their UTF-8 bytes, so numbers in keys must be zero-padded. */
export type StorageChange =
  | { readonly type: "put"; readonly key: string; readonly value: Uint8Array }
  | { readonly type: "del"; readonly key: string };

export interface StorageRange {
  readonly gte?: string;
  readonly lt?: string;
  readonly reverse?: boolean;
  readonly limit?: number;
}

/**
 * Ordered key-value store: LevelDB in production, a fault-injecting disk in simulations. Throws
 * `dataLoss` for corruption and `StorageFailure` for I/O errors. Treat both as fatal.
 */
export interface Storage {
  get(key: string): Promise<Uint8Array | undefined>;
  /**
   * Applies the changes atomically. With `sync`, resolves once they are durable. An unsynced batch
   * can be lost on power failure even if later batches survive, because a sync covers only
   * LevelDB's newest log file. An empty batch syncs nothing. After a failure, all batches are
   * rejected until the storage is reopened.
   */
  batch(changes: readonly StorageChange[], options: { readonly sync: boolean }): Promise<void>;
  range(range: StorageRange): AsyncIterable<readonly [string, Uint8Array]>;
  /** Compacts the store to remove overwritten and deleted values from the disk. */
  purge(): Promise<void>;
  close(): Promise<void>;
}

/** Disk I/O error. Durability is no longer guaranteed: close the storage and reopen it later. */
export class StorageFailure extends OperationalError {}
