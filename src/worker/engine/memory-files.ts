import {
  chmod,
  chown,
  constants,
  lchown,
  lstat,
  mkdir,
  open,
  readdir,
  readFile,
  rename,
  rm,
  rmdir,
  statfs,
  symlink,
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
  /** Absent for a regular file. The data of a link is its target. */
  readonly type?: "file" | "directory" | "link";
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
  readonly data: Uint8Array;
}

/** Magic numbers of tmpfs and ramfs. Source: statfs(2). */
export const IN_MEMORY: readonly number[] = [0x01021994, 0x858458f6];

/** Used for new tasks where possible. The default directory keeps the files that it already has. */
export interface PreferredDirectory {
  readonly path: string;
  readonly accepts: (files: readonly MemoryFile[]) => Promise<boolean>;
}

/**
 * Stores task files that must never reach a disk. Each task has a private directory on tmpfs, which
 * is created atomically.
 */
export class MemoryFiles {
  readonly #directory: string;
  readonly #preferred: PreferredDirectory | undefined;
  readonly #parents: readonly string[];
  /** Parent directory by task id. */
  readonly #parentOf = new Map<string, string>();
  /** Keeps `withdraw` from removing the empty directory that `provide` is about to use. */
  readonly #changes = new SerialQueue();

  /** Both directories are private to this daemon and are created on first use. */
  constructor(directory: string, preferred?: PreferredDirectory) {
    this.#directory = directory;
    this.#preferred = preferred;
    this.#parents = preferred ? [preferred.path, directory] : [directory];
  }

  /** Valid after `provide`. */
  pathOf(taskId: string, path: string): string {
    return join(this.#parentOf.get(taskId) ?? this.#directory, taskId, path);
  }

  /** Writes a task's files unless all of them exist. Only `owner` can read the directory. */
  provide(taskId: string, files: readonly MemoryFile[], owner = 0): Promise<void> {
    return this.#changes.run(async () => {
      const parent = await this.#chooseParent(taskId, files);
      this.#parentOf.set(taskId, parent);
      const paths = ["", ...files.map(({ path }) => path)];
      const found = await Promise.all(paths.map((path) => exists(join(parent, taskId, path))));
      if (found.includes(false)) await write(join(parent, taskId), files, owner);
    });
  }

  /** Keeps the inode, which a container has mounted. Pads with spaces, so that no reader finds it empty. */
  async overwrite(taskId: string, path: string, text: string): Promise<void> {
    const parent = await this.#chooseParent(taskId, []);
    const file = await open(join(parent, taskId, path), constants.O_WRONLY | constants.O_NOFOLLOW);
    try {
      await file.writeFile(text.padEnd((await file.stat()).size));
    } finally {
      await file.close();
    }
  }

  /** Keeps a note with a task's files, for the next daemon. Creates their directory if needed. */
  async writeNote(taskId: string, name: string, text: string): Promise<void> {
    await this.provide(taskId, []);
    // The directory's owner may have put a symlink there, which "wx" and `rename` do not follow.
    const path = this.pathOf(taskId, name);
    await rm(`${path}.new`, { force: true });
    await writeFile(`${path}.new`, text, { flag: "wx", mode: 0o600 });
    await rename(`${path}.new`, path);
  }

  /** Returns "" without a note. */
  async readNote(taskId: string, name: string): Promise<string> {
    const path = join(await this.#chooseParent(taskId, []), taskId, name);
    const flag = constants.O_RDONLY | constants.O_NOFOLLOW;
    return readFile(path, { encoding: "utf8", flag }).catch(unlessExhausted(""));
  }

  async withdraw(taskId: string): Promise<void> {
    this.#parentOf.delete(taskId);
    for (const parent of this.#parents) {
      if (!(await exists(parent))) continue;
      await rm(join(parent, taskId), { recursive: true, force: true });
      // Fails while other tasks have files.
      await this.#changes.run(() => rmdir(parent).catch(() => undefined));
    }
  }

  /** Includes leftover temporary directories, so that they are swept like unknown tasks. */
  async taskIds(): Promise<readonly string[]> {
    const lists = this.#parents.map((path) => readdir(path).catch(unlessExhausted<string[]>([])));
    return (await Promise.all(lists)).flat();
  }

  /** Existing files stay where they are, because a container refers to their paths. */
  async #chooseParent(taskId: string, files: readonly MemoryFile[]): Promise<string> {
    for (const parent of this.#parents) if (await exists(join(parent, taskId))) return parent;
    const preferred = this.#preferred;
    return preferred && (await preferred.accepts(files)) ? preferred.path : this.#directory;
  }
}

async function write(
  taskDirectory: string,
  files: readonly MemoryFile[],
  owner: number,
): Promise<void> {
  const parent = dirname(taskDirectory);
  const temporary = `${taskDirectory}.new`;
  try {
    await prepareParent(parent);
    await rm(temporary, { recursive: true, force: true });
    await mkdir(temporary, { mode: 0o700 });
    for (const file of files) await writeEntry(join(temporary, file.path), file);
    if (owner !== 0) await chown(temporary, owner, 0);
    // An incomplete directory is replaced, not repaired: its owner may have put symlinks in it.
    await rm(taskDirectory, { recursive: true, force: true });
    await rename(temporary, taskDirectory);
  } catch (error) {
    await rm(temporary, { recursive: true, force: true }).catch(() => undefined);
    if (error instanceof OperationalError) throw error;
    const text = `Cannot write secrets and configs in "${parent}": ${messageOf(error)}`;
    throw new OperationalError(failureCode(error), text, { cause: error });
  }
}

async function writeEntry(path: string, { type, uid, gid, mode, data }: MemoryFile): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o755 });
  if (type === "link") await symlink(Buffer.from(data), path);
  else if (type === "directory") await mkdir(path);
  else await writeFile(path, data, { mode: 0o400 });
  await lchown(path, uid, gid);
  if (type !== "link") await chmod(path, mode);
}

/** Creates the directory and verifies its owner, mode and file system. */
async function prepareParent(directory: string): Promise<void> {
  await mkdir(dirname(directory), { recursive: true, mode: 0o711 });
  await mkdir(directory, { mode: 0o711 }).catch(() => undefined); // Verified below.
  const stats = await lstat(directory);
  const { uid: ownUid } = userInfo();
  if (!stats.isDirectory() || stats.uid !== ownUid || (stats.mode & 0o022) !== 0) {
    throw new OperationalError(
      "failedPrecondition",
      `Cannot write secrets and configs: "${directory}" is not this daemon's own directory; remove it`,
    );
  }
  const { type } = await statfs(directory);
  if (!IN_MEMORY.includes(type)) {
    throw new OperationalError(
      "failedPrecondition",
      `Cannot write secrets and configs: "${directory}" is on a disk; start skeind with --memory-dir and a directory on a tmpfs`,
    );
  }
}

async function exists(path: string): Promise<boolean> {
  return lstat(path).then(
    () => true,
    () => false,
  );
}
