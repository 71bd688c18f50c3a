import { createHash } from "node:crypto";
import type { BigIntStats } from "node:fs";
import { lstat, open, readdir, readlink, realpath } from "node:fs/promises";
import { crc32 } from "node:zlib";

/** Each chunk has its own checksum, which takes the event loop well under a millisecond. */
export const CHUNK_BYTES = 1 << 20;
const SEPARATOR = Buffer.from("/");

/**
 * Returns a digest of a tree: names, types, modes, owners, times of modification, link targets and
 * contents. It is independent of `tar` and of the file system. Paths are bytes, not always UTF-8.
 * One operation runs at a time, because the Raft log's writes share the thread pool.
 * `known` returns the checksums of a file that need not be read again.
 */
export async function fingerprintOf(
  directory: string,
  signal: AbortSignal,
  known?: (stats: BigIntStats) => string | undefined,
): Promise<string> {
  const hash = createHash("sha256");
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  const visit = async (path: Buffer, name: Buffer): Promise<void> => {
    signal.throwIfAborted();
    const stats = await lstat(path, { bigint: true });
    if (stats.isSocket()) return;
    hash.update(name).update(`\0${metadataOf(stats)}\0`);
    if (stats.isSymbolicLink()) hash.update(await readlink(path, "buffer"));
    else if (stats.isFile() && stats.size > 0)
      hash.update(known?.(stats) ?? (await checksumsOf(path, buffer, signal)));
    else if (stats.isDirectory()) {
      const names = (await readdir(path, "buffer")).sort((left, right) => left.compare(right));
      for (const each of names) await visit(Buffer.concat([path, SEPARATOR, each]), each);
    }
    hash.update("\0");
  };
  await visit(await realpath(directory, "buffer"), Buffer.from("."));
  return hash.digest("hex");
}

/** Whole seconds, because file systems differ in precision. */
export function metadataOf(stats: BigIntStats): string {
  const { mode, uid, gid, rdev, size, mtimeMs } = stats;
  return [mode, uid, gid, rdev, stats.isFile() ? size : 0, mtimeMs / 1000n].join(" ");
}

export async function checksumsOf(
  path: Buffer | string,
  buffer: Buffer,
  signal: AbortSignal,
): Promise<string> {
  let sums = "";
  const file = await open(path);
  try {
    for (let bytesRead = buffer.length; bytesRead === buffer.length;) {
      signal.throwIfAborted();
      ({ bytesRead } = await file.read(buffer));
      sums += `${crc32(buffer.subarray(0, bytesRead))} `;
    }
    return sums;
  } finally {
    await file.close();
  }
}
