import { StorageFailure, type Storage } from "../../system/storage/storage.ts";

/**
 * Reports a disk failure to `onFailure` instead of the writer, and drops that write. Suits only
 * records that can be recovered from elsewhere, as after a crash.
 */
export function lossyStorage(
  storage: Storage,
  onFailure: (error: StorageFailure) => void,
): Storage {
  const report = (error: unknown): void => {
    if (!(error instanceof StorageFailure)) throw error;
    onFailure(error);
  };
  return {
    get: (key) => storage.get(key),
    range: (range) => storage.range(range),
    batch: (changes, options) => storage.batch(changes, options).catch(report),
    purge: () => storage.purge().catch(report),
    close: () => storage.close(),
  };
}
