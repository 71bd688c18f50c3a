import { lstat, readlink, rename, rm, rmdir, symlink } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { MOVED_LINK } from "../../../model/task/origins.ts";
import { syncDirectory } from "../../../system/real/files.ts";
import { refusal } from "../volumes/directories.ts";
import { keepOriginal } from "./originals.ts";

/** Linux has the same limit. */
const MAX_LINKS = 40;

export interface Location {
  /** Without the user's symbolic links. It need not exist. */
  readonly real: string;
  /** The volume that has the path's data, if the path is a link to say so. */
  readonly volume: string | undefined;
}

export async function locate(path: string, links = 0): Promise<Location> {
  if (path === "/") return { real: path, volume: undefined };
  if (links > MAX_LINKS) throw refusal(`${path} has too many levels of symbolic links`);
  const parent = await locate(dirname(path), links);
  if (parent.volume !== undefined)
    throw refusal(`${parent.real} has moved to volume ${parent.volume}: mount that instead`);
  const real = join(parent.real, basename(path));
  const isPresent = await lstat(real).then(Boolean, () => false);
  const target = await readlink(isPresent ? real : preparedPath(real)).catch(() => undefined);
  if (target?.startsWith(MOVED_LINK)) return { real, volume: target.slice(MOVED_LINK.length) };
  return target === undefined || !isPresent
    ? { real, volume: undefined }
    : locate(resolve(parent.real, target), links + 1);
}

/** Renames the files, and puts the link in their place. Returns their new path, or "" for an empty directory. */
export async function replaceByLink(
  real: string,
  volume: string,
  id: string,
  shelters: readonly string[] = [],
): Promise<string> {
  await rm(preparedPath(real), { force: true });
  await symlink(MOVED_LINK + volume, preparedPath(real));
  const kept = await rmdir(real).then(
    () => "",
    () => keepOriginal(real, id, shelters),
  );
  await completeLink(real);
  return kept;
}

/** For a path of which `locate` has returned a volume. */
export async function completeLink(real: string): Promise<void> {
  if (!(await lstat(real).catch(() => undefined))) await rename(preparedPath(real), real);
  await syncDirectory(dirname(real));
}

export async function removeLink(real: string): Promise<void> {
  for (const path of [preparedPath(real), real]) await rm(path, { force: true });
}

/** The link is made first, so that after a crash the path does not look new. */
function preparedPath(real: string): string {
  return join(dirname(real), `.${basename(real)}.skein-link`);
}
