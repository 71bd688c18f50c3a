import { cpSync, readdirSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { logsOf } from "../../src/system/real/leveldb/level-check.ts";
import type { Storage } from "../../src/system/storage/storage.ts";

/**
 * Records how much of the LevelDB database in `directory` is synced. LevelDB always syncs tables
 * and manifests, and a synced batch syncs the newest log. The Node.js binding skips empty batches.
 */
export class PowerCut {
  readonly storage: Storage;
  readonly #directory: string;
  readonly #syncedBytes = new Map<string, number>();

  constructor(storage: Storage, directory: string) {
    this.#directory = directory;
    this.storage = {
      get: (key) => storage.get(key),
      range: (range) => storage.range(range),
      batch: async (changes, options) => {
        await storage.batch(changes, options);
        if (options.sync && changes.length > 0) this.#noteSync();
      },
      purge: () => storage.purge(),
      close: () => storage.close(),
    };
  }

  /** Copies the database as a loss of power would leave it now. */
  copyTo(target: string): void {
    cpSync(this.#directory, target, { recursive: true });
    for (const log of logsOf(readdirSync(target))) {
      truncateSync(join(target, log), this.#syncedBytes.get(log) ?? 0);
    }
  }

  #noteSync(): void {
    const newest = logsOf(readdirSync(this.#directory)).at(-1);
    if (newest === undefined) return;
    this.#syncedBytes.set(newest, statSync(join(this.#directory, newest)).size);
  }
}
