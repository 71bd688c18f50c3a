// Two nodes compare these digests, so any change of their input needs a new feature.

import { createHash } from "node:crypto";
import type { BigIntStats } from "node:fs";
import { lstat, open, readdir, readlink } from "node:fs/promises";
import { OperationalError, errnoOf, messageOf } from "../../../../base/errors.ts";
import { refusal } from "../../../../worker/engine/volumes/directories.ts";
import { pathIn } from "../../../../worker/engine/volume-copies/listing.ts";
import type { Clock } from "../../../../system/clock.ts";
import type { Digests } from "../../core/content-check.ts";
import { BYTES_PER_SECOND } from "./scrub.ts";
import { ownPath, type Subvolumes } from "./subvolumes.ts";

/** Hashing one takes the event loop under a millisecond. */
const CHUNK_BYTES = 256 << 10;
const ZEROS = Buffer.alloc(CHUNK_BYTES);
/** An entry counts as one node of the pool's metadata. */
const ENTRY_BYTES = 16 << 10;
const BURST_BYTES = 2 << 20;
/** Only the size of a larger file counts: holes are read too, and may have exabytes. */
const MAX_FILE_BYTES = 2 ** 40;
/** The empty directory that a snapshot has in place of a nested subvolume. No round carries it. */
const PLACEHOLDER_INODE = 2n;
const UNCANCELLED = new AbortController().signal;

/** Waits until more may be read after this many bytes. */
type Throttle = (bytes: number) => Promise<void>;

export function readThrottle(clock: Clock, signal: AbortSignal): Throttle {
  let unpaidBytes = 0;
  return async (bytes) => {
    if ((unpaidBytes += bytes) < BURST_BYTES) return;
    await clock.sleep((1000 * unpaidBytes) / BYTES_PER_SECOND, signal);
    unpaidBytes = 0;
  };
}

/** Reads a duplicate, because the rounds soon delete the snapshot. */
export async function digestSnapshot(
  subvolumes: Subvolumes,
  snapshot: string,
  signal: AbortSignal,
  throttle?: Throttle,
): Promise<Digests> {
  try {
    const root = await subvolumes.duplicateForCheck(snapshot, signal);
    const digests = await digestTree(root, signal, throttle);
    // A subvolume that was deleted during the walk may have looked incomplete.
    await ownPath(root);
    return digests;
  } catch (error) {
    throw error instanceof OperationalError || errnoOf(error) === undefined
      ? error
      : refusal(messageOf(error));
  } finally {
    await subvolumes.deleteChecks(UNCANCELLED);
  }
}

/** Follows no links. One operation runs at a time, because the Raft log's writes share the thread pool. */
export async function digestTree(
  root: string,
  signal: AbortSignal,
  throttle?: Throttle,
): Promise<Digests> {
  const contents = createHash("sha256");
  const metadata = createHash("sha256");
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  const addFile = async (path: string, { size, blocks }: BigIntStats): Promise<void> => {
    contents.update(`${path}\0${size}\0`);
    if (size === 0n || size > MAX_FILE_BYTES) return;
    const diskShare = Math.min(1, Number(blocks * 512n) / Number(size));
    for await (const chunk of chunksOf(pathIn(root, path), Number(size), buffer)) {
      signal.throwIfAborted();
      const isZeros = chunk.equals(ZEROS);
      if (isZeros) contents.update("0");
      else contents.update("1").update(chunk);
      await throttle?.(chunk.length * (isZeros ? diskShare : 1));
    }
  };
  const visit = async (directory: string): Promise<void> => {
    for (const name of (await readdir(pathIn(root, directory), "latin1")).sort()) {
      await throttle?.(ENTRY_BYTES);
      signal.throwIfAborted();
      const path = `${directory}/${name}`;
      const stats = await lstat(pathIn(root, path), { bigint: true });
      if (stats.ino === PLACEHOLDER_INODE || stats.isSocket()) continue;
      const target = stats.isSymbolicLink() ? await readlink(pathIn(root, path), "latin1") : "";
      const time = stats.isFile() ? stats.mtimeNs : 0n;
      metadata.update([path, stats.mode, stats.uid, stats.gid, time, target, ""].join("\0"));
      if (stats.isFile()) await addFile(path, stats);
      else if (stats.isDirectory()) await visit(path);
    }
  };
  await visit(".");
  return { contentsDigest: contents.digest("hex"), metadataDigest: metadata.digest("hex") };
}

async function* chunksOf(path: Buffer, size: number, buffer: Buffer): AsyncGenerator<Buffer> {
  const file = await open(path);
  try {
    for (let at = 0; at < size; at += buffer.length) {
      const { bytesRead } = await file.read(buffer, 0, buffer.length, at);
      // A read ends early before a damaged block, which must not count as a difference.
      if (bytesRead < Math.min(buffer.length, size - at))
        throw refusal(`cannot read ${path.toString()}`);
      yield buffer.subarray(0, bytesRead);
    }
  } finally {
    await file.close();
  }
}
