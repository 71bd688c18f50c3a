import { createHash } from "node:crypto";
import { constants } from "node:fs";
import { open } from "node:fs/promises";
import { unlessExhausted } from "../exhaustion.ts";
import { CHUNK_BYTES, checksumsOf, metadataOf } from "../volumes/fingerprint.ts";
import { pathIn, type Entry } from "./listing.ts";

/** Refers to a file without opening it: a task may have replaced it by a link to a device. Source: open(2). */
const O_PATH = 0o10000000;

export interface FileSums {
  /** The file's part of a fingerprint. */
  readonly checksums: string;
  /** Covers the contents and the metadata. */
  readonly digest: string;
  readonly ctimeNs: bigint;
}

/** Returns undefined if the path no longer leads to the entry's inode. Calls must not overlap. */
export type SumReader = (root: string, entry: Entry) => Promise<FileSums | undefined>;

export function sumReader(signal: AbortSignal): SumReader {
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  return async (root, { path, inode }) => {
    const flags = O_PATH | constants.O_NOFOLLOW;
    const file = await open(pathIn(root, path), flags).catch(unlessExhausted(undefined));
    if (!file) return undefined;
    try {
      const stats = await file.stat({ bigint: true });
      if (!stats.isFile() || `${stats.dev}:${stats.ino}` !== inode) return undefined;
      const checksums = await checksumsOf(`/proc/self/fd/${file.fd}`, buffer, signal);
      const digest = createHash("sha256")
        .update(`${metadataOf(stats)} ${checksums}`)
        .digest("base64");
      return { checksums, digest, ctimeNs: stats.ctimeNs };
    } finally {
      await file.close();
    }
  };
}
