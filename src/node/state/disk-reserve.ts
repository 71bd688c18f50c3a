import { randomBytes } from "node:crypto";
import { appendFile, rm, stat, statfs } from "node:fs/promises";
import { dirname } from "node:path";
import { StorageFailure, type Storage } from "../../system/storage/storage.ts";

/** LevelDB copies its log into a table when it opens, and starts a new log at this size. */
const RESERVE_BYTES = 4 << 20;
/** The reserve must not be what fills the disk. */
const MIN_FREE_BYTES = 4 * RESERVE_BYTES;

/**
 * A file that holds space for opening the lock and the task journal on a full disk. Without them, a
 * restarted daemon has no agent, and its healthy containers lose their DNS and their traffic.
 */
export class DiskReserve {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  /** Repeats `open` with the reserve's space if the disk refuses it. Returns that refusal too. */
  async lend<T>(open: () => Promise<T>): Promise<readonly [T, StorageFailure?]> {
    try {
      return [await open()];
    } catch (error) {
      if (!(error instanceof StorageFailure) || !(await this.#release())) throw error;
      // What remains is kept for the next restart.
      return [await open().finally(() => this.#fill()), error];
    }
  }

  /** A store that opens only with the reserve can be read, and fails each write. */
  async openStorage(open: () => Promise<Storage>): Promise<Storage> {
    const [storage, failure] = await this.lend(open);
    if (!failure) {
      const space = await statfs(dirname(this.#path)).catch(() => undefined);
      if (space && space.bavail * space.bsize >= MIN_FREE_BYTES) await this.#fill();
      return storage;
    }
    const refuse = (): Promise<never> => Promise.reject(failure);
    return { ...storage, batch: refuse, purge: refuse };
  }

  #release(): Promise<boolean> {
    return rm(this.#path).then(
      () => true,
      () => false,
    );
  }

  /** Takes as much as fits. The bytes are random, because the file system may compress. */
  async #fill(): Promise<void> {
    const { size = 0 } = (await stat(this.#path).catch(() => undefined)) ?? {};
    if (size >= RESERVE_BYTES) return;
    const bytes = randomBytes(RESERVE_BYTES - size);
    await appendFile(this.#path, bytes, { mode: 0o600 }).catch(() => undefined);
  }
}
