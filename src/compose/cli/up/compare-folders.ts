import { createHash } from "node:crypto";
import { createReadStream, type Stats } from "node:fs";
import { lstat, readdir, realpath, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { errnoOf } from "../../../base/errors.ts";
import type { FolderState } from "../../core/up/path-changes.ts";
import { PLACEHOLDER } from "../../../model/task/data-identity.ts";
import { hasFiles } from "./host-paths.ts";

export interface FormerFolder {
  readonly path: string;
  /** Files that are older came with the project, and are not data. */
  readonly deployedMs: number;
  readonly isInUse: boolean;
  /** If they are gone now, their disk may not be mounted. */
  readonly hadFiles: boolean;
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
  if (here === "ENOENT" || (former.hadFiles && !(await hasFiles(local)))) return "empty";
  if (there === "ENOENT") return "unwritten";
  if (here === there && here?.startsWith("/") === true) return "current";
  if (!(await hasFiles(local)) && (await hasFiles(former.path))) return "empty";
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
