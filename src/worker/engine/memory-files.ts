import {
  chmod,
  chown,
  lstat,
  mkdir,
  readdir,
  rename,
  rm,
  rmdir,
  statfs,
  writeFile,
} from "node:fs/promises";
import { userInfo } from "node:os";
import { dirname, join } from "node:path";
import { OperationalError, messageOf } from "../../base/errors.ts";
import { SerialQueue } from "../../system/async/serial-queue.ts";
import { failureCode, unlessExhausted } from "./exhaustion.ts";

/** `path` is relative to the task's directory. */
export interface MemoryFile {
  readonly path: string;
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
  readonly data: Uint8Array;
}

/** Magic numbers of tmpfs and ramfs. Source: statfs(2). */
const IN_MEMORY: readonly number[] = [0x01021994, 0x858458f6];

/**
 * Stores task files that must never reach a disk. Each task has a private directory on tmpfs, which
 * is created atomically.
 */
export class MemoryFiles {
  readonly #directory: string;
  /** Keeps `withdraw` from removing the empty directory that `provide` is about to use. */
  readonly #changes = new SerialQueue();

  /** `directory` is private to this daemon and is created on first use. */
  constructor(directory: string) {
    this.#directory = directory;
  }

  pathOf(taskId: string, path: string): string {
    return join(this.#directory, taskId, path);
  }

  /** Writes a task's files unless they exist. Only `owner` can read the directory. */
  provide(taskId: string, files: readonly MemoryFile[], owner = 0): Promise<void> {
    return this.#changes.run(() => this.#write(taskId, files, owner));
  }

  async #write(taskId: string, files: readonly MemoryFile[], owner: number): Promise<void> {
    const taskDirectory = join(this.#directory, taskId);
    if (await exists(taskDirectory)) return;
    const temporary = `${taskDirectory}.new`;
    try {
      await this.#prepare();
      await rm(temporary, { recursive: true, force: true });
      await mkdir(temporary, { mode: 0o700 });
      for (const { path, uid, gid, mode, data } of files) {
        const target = join(temporary, path);
        await mkdir(dirname(target), { recursive: true, mode: 0o755 });
        await writeFile(target, data, { mode: 0o400 });
        await chown(target, uid, gid);
        await chmod(target, mode);
      }
      if (owner !== 0) await chown(temporary, owner, 0);
      await rename(temporary, taskDirectory);
    } catch (error) {
      await rm(temporary, { recursive: true, force: true }).catch(() => undefined);
      if (error instanceof OperationalError) throw error;
      const text = `Cannot write secrets and configs in "${this.#directory}": ${messageOf(error)}`;
      throw new OperationalError(failureCode(error), text, { cause: error });
    }
  }

  async withdraw(taskId: string): Promise<void> {
    await rm(join(this.#directory, taskId), { recursive: true, force: true });
    // Fails while other tasks have files.
    await this.#changes.run(() => rmdir(this.#directory).catch(() => undefined));
  }

  /** Includes leftover temporary directories, so that they are swept like unknown tasks. */
  async taskIds(): Promise<readonly string[]> {
    return readdir(this.#directory).catch(unlessExhausted<string[]>([]));
  }

  /** Creates the directory and verifies its owner, mode and file system. */
  async #prepare(): Promise<void> {
    await mkdir(dirname(this.#directory), { recursive: true, mode: 0o711 });
    await mkdir(this.#directory, { mode: 0o711 }).catch(() => undefined); // Verified below.
    const stats = await lstat(this.#directory);
    const { uid: ownUid } = userInfo();
    if (!stats.isDirectory() || stats.uid !== ownUid || (stats.mode & 0o022) !== 0) {
      throw new OperationalError(
        "failedPrecondition",
        `Cannot write secrets and configs: "${this.#directory}" is not this daemon's own directory; remove it`,
      );
    }
    const { type } = await statfs(this.#directory);
    if (!IN_MEMORY.includes(type)) {
      throw new OperationalError(
        "failedPrecondition",
        `Cannot write secrets and configs: "${this.#directory}" is on a disk; start skeind with --memory-dir and a directory on a tmpfs`,
      );
    }
  }
}

async function exists(path: string): Promise<boolean> {
  return lstat(path).then(
    () => true,
    () => false,
  );
}
