import { createHash, randomUUID } from "node:crypto";
import { constants, type Stats } from "node:fs";
import {
  link,
  lstat,
  mkdir,
  open,
  readFile,
  readdir,
  readlink,
  rename,
  rmdir,
  unlink,
} from "node:fs/promises";
import { dirname, join } from "node:path";
import { errnoOf } from "../../../base/errors.ts";
import { UPDATE_LIST, listedFile } from "../../../model/task/sent-files.ts";
import { refusal } from "./directories.ts";
import { syncFileSystem } from "./disk.ts";

/** Beside the volume's data. Keeps replaced files until the next update, because a container may have them open. */
const REPLACED = "skein-replaced";
const MAX_LIST_BYTES = 32 << 20;
/** A container has created or removed the entry since it was read. Its change stays. */
const RACES = ["ENOENT", "EEXIST", "ENOTEMPTY", "ENOTDIR"];

interface Update {
  readonly listed: ReadonlySet<string>;
  readonly replaced: string;
  readonly signal: AbortSignal;
}

/**
 * Moves the files of `from` into `to`. Replaces or removes only the files on the list in `from`.
 * Directories that were empty stay, because they may be mount points.
 */
export async function updateFiles(from: string, to: string, signal: AbortSignal): Promise<void> {
  const list = join(from, UPDATE_LIST);
  const stats = await lstat(list).catch(ignoreRace);
  if (stats?.isFile() !== true || stats.size > MAX_LIST_BYTES)
    throw refusal(`update: add a file ${UPDATE_LIST} of at most 32 MiB to the archive`);
  const listed = new Set((await readFile(list, "utf8")).split("\n"));
  const replaced = join(dirname(to), REPLACED);
  await clearReplaced(replaced);
  await rename(list, join(to, UPDATE_LIST));
  await syncFileSystem(to, signal);
  await updateDirectory(from, to, "", { listed, replaced, signal });
  await syncFileSystem(to, signal);
  await unlink(join(to, UPDATE_LIST)).catch(ignoreRace);
}

async function clearReplaced(directory: string): Promise<void> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  for (const name of await readdir(directory)) {
    const file = join(directory, name);
    if (name.split(".")[0] !== (await contentHash(file, await lstat(file))))
      throw refusal(
        `a container wrote to a file that the last update replaced: move or delete ${file}`,
      );
    await unlink(file);
  }
}

/** Returns true if the directory had entries. */
async function updateDirectory(
  from: string | undefined,
  to: string,
  path: string,
  update: Update,
): Promise<boolean> {
  // A running container could replace a directory by a link to one of the host's.
  await using handle = await open(to, constants.O_DIRECTORY | constants.O_NOFOLLOW);
  const directory = `/proc/self/fd/${handle.fd}`;
  const existing = await readdir(directory);
  const wanted = new Set(from === undefined ? [] : await readdir(from));
  for (const name of new Set([...wanted, ...existing])) {
    update.signal.throwIfAborted();
    const source = wanted.has(name) ? join(from ?? "", name) : undefined;
    await updateEntry(source, join(directory, name), join(path, name), update).catch(ignoreRace);
  }
  return existing.length > 0;
}

async function updateEntry(
  source: string | undefined,
  target: string,
  path: string,
  update: Update,
): Promise<void> {
  const next = source === undefined ? undefined : { source, stats: await lstat(source) };
  const isDirectory = next?.stats.isDirectory() === true;
  const old = await lstat(target).catch(ignoreRace);
  if (old?.isDirectory() === true) {
    const hadEntries = await updateDirectory(
      isDirectory ? source : undefined,
      target,
      path,
      update,
    );
    if (isDirectory || !(hadEntries || next)) return;
    await rmdir(target);
  } else if (old) {
    const hash = await contentHash(target, old);
    if (!update.listed.has(sha256(listedFile(path, hash)))) return;
    if (next?.stats.mode === old.mode && hash === (await contentHash(next.source, next.stats)))
      return;
    await rename(target, join(update.replaced, `${hash}.${randomUUID()}`));
  }
  // Neither call overwrites a file.
  if (next) await (isDirectory ? rename : link)(next.source, target);
}

/** Returns "" for anything but a file or a symbolic link. */
async function contentHash(path: string, stats: Stats): Promise<string> {
  if (stats.isSymbolicLink()) return sha256(await readlink(path));
  if (!stats.isFile()) return "";
  await using file = await open(path, constants.O_NOFOLLOW | constants.O_NONBLOCK);
  if (!(await file.stat()).isFile()) return "";
  const hash = createHash("sha256");
  for await (const chunk of file.createReadStream()) hash.update(chunk as Buffer);
  return hash.digest("hex");
}

function sha256(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}

function ignoreRace(error: unknown): undefined {
  if (!RACES.includes(errnoOf(error))) throw error;
}
