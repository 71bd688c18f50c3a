// The files of a directory with a home are the user's, so only staging directories are ever deleted.
// The "directory" may be a single file.

import { mkdir, readdir, readlink, realpath, rename, rm, rmdir, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { OperationalError, errnoOf } from "../../../base/errors.ts";
import { isInside } from "../../../model/task/directories.ts";
import { STAGING_PREFIX } from "../../../model/task/named-volumes.ts";
import { MOVED_LINK, SINGLE_FILE } from "../../../model/task/origins.ts";
import { POOL_MOUNTS } from "../../../model/task/pools.ts";
import type { DirectoryTarget } from "../engine.ts";
import { checkClean } from "./archives.ts";
import { freeBytes, syncFileSystem } from "./disk.ts";
import { runToEnd } from "./programs.ts";

export async function exists(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    (error: unknown) => !["ENOENT", "ENOTDIR"].includes(errnoOf(error)),
  );
}

/** Returns the free space at the path. Throws if a copy must not or cannot be put there. */
export async function roomAt({ path, replace }: DirectoryTarget): Promise<number> {
  const real = await resolved(path);
  const byHand = 'copy the files yourself and run "skein volume choose"';
  if (await exists(real)) {
    if ((await stat(real)).dev !== (await stat(dirname(real))).dev)
      throw refusal(`${path} is a mount point there: ${byHand}`);
    if (!replace && !(await isEmptyDirectory(real))) throw occupied(path);
  }
  let parent = dirname(real);
  while (!(await exists(parent))) parent = dirname(parent);
  return freeBytes(parent);
}

/** Beside the path, so that a rename can complete the copy. */
export async function stagingPath(path: string, staging: string): Promise<string> {
  return join(dirname(await resolved(path)), `.${staging}`);
}

export async function createStaging(path: string, mode: number): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await mkdir(path, mode);
}

/** Node's recursive `rm` would fill the thread pool, which the Raft log's writes share. */
export async function removeStaging(path: string, signal: AbortSignal): Promise<void> {
  if (basename(path).startsWith(`.${STAGING_PREFIX}`))
    checkClean(await runToEnd("rm", ["-rf", path], signal));
}

/** Returns the unpacked file, if the archive was that of a single one. */
export async function unpackedPath(staged: string): Promise<string> {
  // A pool holds only volumes, and that of a converted file has the same single entry.
  if (isInside(staged, POOL_MOUNTS)) return staged;
  const [first, ...others] = await readdir(staged, { withFileTypes: true });
  const isSingle = first?.name === SINGLE_FILE && first.isFile() && others.length === 0;
  return isSingle ? join(staged, SINGLE_FILE) : staged;
}

/** Renames the staged copy to the path. `register` runs while nothing is there. */
export async function putInPlace(
  staged: string,
  { path, replace }: DirectoryTarget,
  register: () => Promise<void>,
  signal: AbortSignal,
): Promise<string> {
  const real = await resolved(path);
  let kept = "";
  if (await isEmptyDirectory(real)) await rmdir(real);
  else if (await exists(real)) {
    if (!replace) throw occupied(path);
    kept = `${real}.replaced-${staged.slice(-8)}`;
    await rename(real, kept);
  }
  await register();
  // The directory was a volume when it left this host.
  if ((await readlink(real).catch(() => "")).startsWith(MOVED_LINK)) await rm(real);
  await rename(await unpackedPath(staged), real);
  await syncFileSystem(real, signal);
  return kept;
}

function resolved(path: string): Promise<string> {
  return realpath(path).catch(() => path);
}

export function isEmptyDirectory(path: string): Promise<boolean> {
  return readdir(path).then(
    (names) => names.length === 0,
    () => false,
  );
}

function occupied(path: string): OperationalError {
  return refusal(
    `${path} exists there: remove it, or add --replace and name that node to keep it as ${basename(path)}.replaced-ID`,
  );
}

export function refusal(message: string): OperationalError {
  return new OperationalError("failedPrecondition", message);
}
