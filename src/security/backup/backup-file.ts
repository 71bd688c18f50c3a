import { createReadStream } from "node:fs";
import { lstat, mkdtemp, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { buffer } from "node:stream/consumers";
import { OperationalError, messageOf } from "../../base/errors.ts";
import { syncDirectory } from "../../system/real/files.ts";
import { readManifest, type Manifest } from "./manifest.ts";
import { MAGIC, openRecords } from "./records.ts";

/** Follows the file's name in the name of the directory that holds it until it is complete. */
export const PARTIAL_SUFFIX = ".partial-";

/** Authenticates every byte of a backup, in constant memory. */
export async function verifyBackup(
  file: AsyncIterable<Uint8Array>,
  passphrase: Uint8Array,
): Promise<Manifest> {
  const records = openRecords(file, passphrase);
  const manifest = await readManifest(records);
  for (;;) if ((await records.next()).done === true) return manifest;
}

export async function* readBackupFile(path: string): AsyncGenerator<Uint8Array, void> {
  try {
    yield* createReadStream(path) as AsyncIterable<Buffer>;
  } catch (cause) {
    const text = `Cannot read the backup ${path}: ${messageOf(cause)}`;
    throw new OperationalError("invalidArgument", text, { cause });
  }
}

/** Creates or replaces `path` atomically, after the new file is durable and has been verified. */
export async function writeBackupFile(
  path: string,
  file: AsyncIterable<Uint8Array>,
  passphrase: Uint8Array,
): Promise<Manifest> {
  let directory: string | undefined;
  try {
    await checkReplaceable(path);
    // The name is unique, because several managers may write to one shared directory.
    directory = await mkdtemp(path + PARTIAL_SUFFIX);
    const temporary = join(directory, "data");
    await writeFile(temporary, file, { mode: 0o600, flush: true });
    const manifest = await verifyBackup(readBackupFile(temporary), passphrase);
    await rename(temporary, path);
    await syncDirectory(dirname(path));
    return manifest;
  } catch (cause) {
    if (cause instanceof OperationalError) throw cause;
    const text = `Cannot write the backup ${path}: ${messageOf(cause)}`;
    throw new OperationalError("unavailable", text, { cause });
  } finally {
    if (directory !== undefined) await rm(directory, { recursive: true, force: true });
  }
}

/** Protects devices, and the key file when two arguments are swapped. */
async function checkReplaceable(path: string): Promise<void> {
  const stats = await lstat(path).catch(() => undefined);
  if (!stats) return;
  if (stats.isFile()) {
    const start = await buffer(createReadStream(path, { end: MAGIC.length - 1 }));
    if (start.length === 0 || start.equals(MAGIC)) return;
  }
  const text = `${path} exists and is not a backup file. Choose another file name`;
  throw new OperationalError("alreadyExists", text);
}
