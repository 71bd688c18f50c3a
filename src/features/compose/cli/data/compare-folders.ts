import { createHash } from "node:crypto";
import { createReadStream, type Stats } from "node:fs";
import { lstat, readdir, realpath, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { errnoOf } from "../../../../base/errors.ts";
import type { FolderState } from "../../core/up/path-changes.ts";
import { PLACEHOLDER, parseIdentity } from "../../../../model/task/data-identity.ts";
import { hasFiles } from "./host-paths.ts";

export interface FormerFolder {
  readonly path: string;
  /** Files that are older came with the project, and are not data. */
  readonly deployedMs: number;
  readonly isInUse: boolean;
  /** As its node last saw it, or "". */
  readonly identity: string;
}

/** Checks that `local` has every file that was written in the former directory. Both can be single files. */
export async function compareFolders(
  local: string,
  former: FormerFolder,
  signal: AbortSignal,
): Promise<FolderState> {
  const [here, there] = await Promise.all(
    [local, former.path].map((each) => realpath(each).catch(errnoOf)),
  );
  const { hasUserFiles: hadFiles } = parseIdentity(former.identity);
  if (here === "ENOENT" || (hadFiles && !(await hasFiles(local)))) return "empty";
  // Its disk may not be mounted.
  if (hadFiles && !(await hasFiles(former.path)))
    return (await isMoved(local, former)) ? "current" : "unrelated";
  if (there === "ENOENT") return "unwritten";
  if (here === there && here?.startsWith("/") === true) return "current";
  if (!(await hasFiles(local)) && (await hasFiles(former.path))) return "empty";
  return compareFiles(local, former, signal);
}

async function compareFiles(
  local: string,
  former: FormerFolder,
  signal: AbortSignal,
): Promise<FolderState> {
  const paths = [""];
  let isWritten = false;
  for (const path of paths) {
    signal.throwIfAborted();
    const [file, lacks] = [join(former.path, path), path || "content"];
    try {
      const stats = await (path === "" ? stat : lstat)(file);
      if (stats.isDirectory()) for (const name of await readdir(file)) paths.push(join(path, name));
      // Unlike the time of modification, that of the last change cannot be set back.
      if (
        !stats.isFile() ||
        Math.floor(stats.ctimeMs) <= former.deployedMs ||
        PLACEHOLDER.test(basename(file))
      )
        continue;
      if (!(await isSameFile(file, stats, join(local, path), signal))) return { lacks };
      isWritten = true;
    } catch (error) {
      if (signal.aborted || errnoOf(error) === "") throw error;
      return { lacks };
    }
  }
  if (!isWritten) return "unwritten";
  return former.isInUse ? "inUse" : "current";
}

/**
 * A rename keeps the directory's birth time. `cp -a` and a move to another disk keep the times of its
 * entries, whereas nothing in a checkout is older than its directory.
 */
async function isMoved(local: string, { identity, deployedMs }: FormerFolder): Promise<boolean> {
  const own = await stat(local, { bigint: true }).catch(() => undefined);
  if (!own) return false;
  if (own.birthtimeNs.toString(36) === parseIdentity(identity).birth) return true;
  for (const name of ["", ...(await readdir(local).catch(() => []))]) {
    const { mtimeMs } = await lstat(join(local, name)).catch(() => ({ mtimeMs: 0 }));
    if (mtimeMs > deployedMs && mtimeMs < own.birthtimeMs) return true;
  }
  return false;
}

/** Like rsync, reads the files only if their times differ. */
async function isSameFile(
  file: string,
  { size, mtimeMs }: Stats,
  copy: string,
  signal: AbortSignal,
): Promise<boolean> {
  const copied = await stat(copy);
  if (!copied.isFile() || copied.size !== size) return false;
  if (copied.mtimeMs === mtimeMs) return true;
  const [a, b] = await Promise.all(
    [file, copy].map((each) => hashOf(createReadStream(each, { signal }))),
  );
  return a === b;
}

export async function hashOf(chunks: AsyncIterable<Uint8Array>): Promise<string> {
  const hash = createHash("sha256");
  for await (const chunk of chunks) hash.update(chunk);
  return hash.digest("hex");
}
