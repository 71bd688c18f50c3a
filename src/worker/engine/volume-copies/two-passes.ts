// The first pass copies a tree while it changes. The second runs while nothing writes: it copies
// everything but the unchanged regular files, which are then renamed in from the first copy.

import { rename, stat, statfs } from "node:fs/promises";
import { dirname } from "node:path";
import type { Clock } from "../../../system/clock.ts";
import { keepingTimes } from "../volumes/archives.ts";
import { refusal } from "../volumes/directories.ts";
import { syncFileSystem } from "../volumes/disk.ts";
import { MAX_ENTRIES, listTree, pathIn, type Entry } from "./listing.ts";

/**
 * ext4, XFS and Btrfs change a file's ctime at the first write to a mapped page after a sync. tmpfs
 * does not, and a network file system has another clock. Source of the numbers: statfs(2).
 */
const RELIABLE_FILE_SYSTEMS = [0xef53, 0x58465342, 0x9123683e];
/** Some ext4 file systems store whole seconds, so a second write may leave the ctime as it is. */
const SETTLE_MS = 1_100;

/** Regular files whose ctime will show any later change, by path. */
export type Baseline = Map<string, Entry>;

export interface Changes {
  /** Paths of the files to take from the first copy. */
  readonly kept: readonly string[];
  /** Paths of all other entries. */
  readonly copied: readonly string[];
  readonly copiedBytes: number;
}

/** Call it before the first pass. If the result is empty, a first pass would save nothing. */
export async function takeBaseline(
  root: string,
  clock: Pick<Clock, "wallMs">,
  signal: AbortSignal,
): Promise<Baseline> {
  const [baseline, stats] = [new Map<string, Entry>(), await stat(root, { bigint: true })];
  if (!stats.isDirectory() || !RELIABLE_FILE_SYSTEMS.includes((await statfs(root)).type))
    return baseline;
  const settledMs = clock.wallMs() - SETTLE_MS;
  await syncFileSystem(root, signal);
  let count = 0;
  for await (const entry of listTree(root, true, signal)) {
    if (++count > MAX_ENTRIES) return new Map();
    const { path, type, inode, changedMs } = entry;
    if (type === "f" && changedMs < settledMs && inode.startsWith(`${stats.dev}:`))
      baseline.set(path, entry);
  }
  return baseline;
}

/**
 * Returns a test for files whose path may have led elsewhere at some time after `sinceMs`. Renaming a
 * directory changes the ctime of both the directory and its parent.
 */
export async function findRenames(
  root: string,
  sinceMs: number,
  signal: AbortSignal,
): Promise<(path: string) => boolean> {
  const unchanged = new Set<string>();
  for await (const { type, path, changedMs } of listTree(root, true, signal))
    if (type === "d" && changedMs < sinceMs - SETTLE_MS) unchanged.add(path);
  const isFixed = (path: string): boolean =>
    path === "." ||
    ((unchanged.has(path) || unchanged.has(dirname(path))) && isFixed(dirname(path)));
  return (path) => !isFixed(dirname(path));
}

/**
 * `confirmed` is the part of the baseline that the first copy has. It may lack an unchanged file, because
 * renaming a directory does not change its files. Returns undefined if everything must be copied.
 */
export async function findChanges(
  root: string,
  confirmed: Baseline,
  signal: AbortSignal,
): Promise<Changes | undefined> {
  if (confirmed.size === 0) return undefined;
  const entries: Entry[] = [];
  const changedInodes = new Set<string>();
  let copiedBytes = 0;
  for await (const entry of listTree(root, false, signal)) {
    const { path, inode, changedMs, stamp } = entry;
    const old = confirmed.get(path);
    const isSame = old?.inode === inode && old.changedMs === changedMs && old.stamp === stamp;
    if (entries.push(isSame ? old : entry) > MAX_ENTRIES) return undefined;
    if (isSame || changedInodes.has(inode)) continue;
    changedInodes.add(inode);
    copiedBytes += entry.diskBytes;
  }
  const [kept, copied] = [[] as string[], [] as string[]];
  // All names of an inode go the same way, or its hard links would break.
  for (const { path, inode } of entries) (changedInodes.has(inode) ? copied : kept).push(path);
  return { kept, copied, copiedBytes };
}

/** Completes the second copy. `kept` must come from a listing of the first, so that it contains no links. */
export async function mergeCopies(
  first: string,
  second: string,
  kept: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  if (kept.length === 0) return;
  const parents = new Set(kept.map(dirname));
  const found: string[] = [];
  for await (const { type, path } of listTree(second, false, signal))
    if (type === "d" && parents.has(path)) found.push(path);
  if (found.length < parents.size) throw refusal("the copy lacks a directory: try again");
  await keepingTimes(second, found, `${first}.tar`, signal, async () => {
    for (const path of kept) {
      signal.throwIfAborted();
      await rename(pathIn(first, path), pathIn(second, path));
    }
  });
}
