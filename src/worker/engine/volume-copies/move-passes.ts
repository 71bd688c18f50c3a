// Both sides of a move read every file of the first pass back, and compare digests before the services
// stop. The final fingerprints reuse those checksums for the files that have not changed since.

import type { BigIntStats } from "node:fs";
import { mkdir, unlink } from "node:fs/promises";
import { join } from "node:path";
import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { EMPTY_ARCHIVE } from "../../../model/task/sent-files.ts";
import type { Clock } from "../../../system/clock.ts";
import type { MoveReceiver, MoveSender } from "../engine.ts";
import { checkClean, pack, unpack } from "../volumes/archives.ts";
import { refusal } from "../volumes/directories.ts";
import { syncFileSystem } from "../volumes/disk.ts";
import { runToEnd } from "../volumes/programs.ts";
import { sumReader, type FileSums } from "./file-sums.ts";
import { MAX_ENTRIES, joinRecords, listTree, pathIn, splitRecords } from "./listing.ts";
import { findChanges, mergeCopies, takeBaseline, type Baseline } from "./two-passes.ts";

type Bytes = AsyncIterable<Uint8Array>;
export type KnownChecksums = (stats: BigIntStats) => string | undefined;

interface SideDeps {
  readonly root: string;
  readonly fingerprint: (known: KnownChecksums) => Promise<string>;
  readonly signal: AbortSignal;
}

export function moveSender({ root, fingerprint, signal }: SideDeps, clock: Clock): MoveSender {
  let baseline: Baseline = new Map();
  const confirmed: Baseline = new Map();
  const sumsByPath = new Map<string, FileSums | undefined>();
  const keptByInode = new Map<string | undefined, FileSums | undefined>();
  return {
    async *firstPass() {
      baseline = await takeBaseline(root, clock, signal);
      try {
        yield* baseline.size === 0 ? [EMPTY_ARCHIVE] : pack(root, true, signal);
      } catch (error) {
        // The digests show what has arrived. The second pass reports an error that persists.
        if (errorCodeOf(error) !== "failedPrecondition") throw error;
      }
    },
    async compare(digests) {
      const sumsOf = sumReader(signal);
      for (const [path, entry] of baseline) sumsByPath.set(path, await sumsOf(root, entry));
      for await (const record of splitRecords(digests)) {
        const entry = baseline.get(record.slice(record.indexOf(" ") + 1));
        if (!entry) continue;
        // Within one node, only the reading of the digests begins the first pass.
        if (!sumsByPath.has(entry.path)) sumsByPath.set(entry.path, await sumsOf(root, entry));
        const own = sumsByPath.get(entry.path);
        if (own && record.startsWith(`${own.digest} `)) confirmed.set(entry.path, entry);
      }
    },
    async secondPass() {
      const { kept = [], copied } = (await findChanges(root, confirmed, signal)) ?? {};
      for (const path of kept) keptByInode.set(confirmed.get(path)?.inode, sumsByPath.get(path));
      return { kept: joinRecords(kept), archive: pack(root, false, signal, copied) };
    },
    fingerprint: () =>
      fingerprint(({ dev, ino, ctimeNs }) => {
        const sums = keptByInode.get(`${dev}:${ino}`);
        return sums?.ctimeNs === ctimeNs ? sums.checksums : undefined;
      }),
  };
}

/** `root` and `scratch` are empty directories on one file system. */
export function moveReceiver(
  { root, fingerprint, signal }: SideDeps,
  scratch: string,
): MoveReceiver {
  const first = join(scratch, "first");
  const files = new Map<string, FileSums & { readonly inode: string }>();
  const keptByInode = new Map<string, string>();
  return {
    async *firstPass(archive) {
      if (!(await tryUnpack(first, archive, signal))) return;
      await syncFileSystem(first, signal);
      const sumsOf = sumReader(signal);
      for await (const entry of listTree(first, false, signal)) {
        const sums = entry.type === "f" && files.size < MAX_ENTRIES && (await sumsOf(first, entry));
        if (sums) files.set(entry.path, { ...sums, inode: entry.inode });
      }
      yield* joinRecords(Array.from(files, ([path, { digest }]) => `${digest} ${path}`));
    },
    async secondPass({ kept, archive }) {
      const paths: string[] = [];
      for await (const path of splitRecords(kept)) {
        const file = files.get(path);
        if (!file) throw refusal("the first copy lacks a file: try again");
        files.delete(path);
        keptByInode.set(file.inode, file.checksums);
        paths.push(path);
      }
      // Outdated files go first, so that a move needs room for only one copy.
      for (const path of files.keys()) await unlink(pathIn(first, path));
      await unpack(root, archive, signal);
      await mergeCopies(first, root, paths, signal);
      await syncFileSystem(root, signal);
    },
    fingerprint: () => fingerprint(({ dev, ino }) => keptByInode.get(`${dev}:${ino}`)),
  };
}

/** Reads the whole archive. That of a changing tree may be invalid, which leaves all to the second pass. */
async function tryUnpack(directory: string, archive: Bytes, signal: AbortSignal): Promise<boolean> {
  const chunks = archive[Symbol.asyncIterator]();
  const keptOpen = { [Symbol.asyncIterator]: () => ({ next: () => chunks.next() }) };
  await mkdir(directory);
  try {
    await unpack(directory, keptOpen, signal);
    return true;
  } catch (error) {
    const code = errorCodeOf(error);
    const isInvalid = code === "failedPrecondition" || code === "invalidArgument";
    if (!isInvalid || /Operation not (supported|permitted)/.test(messageOf(error))) throw error;
    for await (const _rest of keptOpen) signal.throwIfAborted();
    checkClean(await runToEnd("rm", ["-rf", directory], signal));
    return false;
  }
}
