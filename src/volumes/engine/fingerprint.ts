import { createHash } from "node:crypto";
import type { BigIntStats } from "node:fs";
import { lstat, open, readdir, readlink, realpath } from "node:fs/promises";
import { crc32 } from "node:zlib";

/** Each chunk has its own checksum, which takes the event loop well under a millisecond. */
const CHUNK_BYTES = 1 << 20;
const SEPARATOR = Buffer.from("/");

/**
 * Returns a digest of a tree: names, types, modes, owners, times of modification, link targets and
 * contents. It is independent of `tar` and of the file system. Paths are bytes, not always UTF-8.
 * One operation runs at a time, because the Raft log's writes share the thread pool.
 */
export async function fingerprintOf(directory: string, signal: AbortSignal): Promise<string> {
  const hash = createHash("sha256");
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  const visit = async (path: Buffer, name: Buffer): Promise<void> => {
    signal.throwIfAborted();
    const stats = await lstat(path, { bigint: true });
    if (stats.isSocket()) return;
    hash.update(name).update(`\0${metadataOf(stats)}\0`);
    if (stats.isSymbolicLink()) hash.update(await readlink(path, "buffer"));
    else if (stats.isFile() && stats.size > 0)
      for await (const sum of checksums(path, buffer, signal)) hash.update(`${sum} `);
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
function metadataOf(stats: BigIntStats): string {
  const { mode, uid, gid, rdev, size, mtimeMs } = stats;
  return [mode, uid, gid, rdev, stats.isFile() ? size : 0, mtimeMs / 1000n].join(" ");
}

async function* checksums(
  path: Buffer,
  buffer: Buffer,
  signal: AbortSignal,
): AsyncGenerator<number> {
  const file = await open(path);
  try {
    for (let bytesRead = buffer.length; bytesRead === buffer.length;) {
      signal.throwIfAborted();
      ({ bytesRead } = await file.read(buffer));
      yield crc32(buffer.subarray(0, bytesRead));
    }
  } finally {
    await file.close();
  }
}
