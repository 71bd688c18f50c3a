import { randomBytes } from "node:crypto";
import { open, readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";

/** For LevelDB's manifests and the first writes. */
const MARGIN_BYTES = 1 << 20;

/**
 * True if `directory` accepts the writes that reopening its databases needs: LevelDB copies its
 * logs into tables. It writes a file, because free space says nothing about quotas or I/O errors.
 */
export async function hasRoomToReopen(
  directory: string,
  databases: readonly string[],
): Promise<boolean> {
  const path = join(directory, "write-test");
  try {
    const sizes = await Promise.all(databases.map((name) => logBytes(join(directory, name))));
    const bytes = sizes.reduce((sum, size) => sum + size, MARGIN_BYTES);
    const file = await open(path, "w", 0o600);
    try {
      // Random, because the file system may compress.
      await file.writeFile(randomBytes(bytes));
      await file.sync();
    } finally {
      await file.close();
    }
    return true;
  } catch {
    return false;
  } finally {
    await rm(path, { force: true }).catch(() => undefined);
  }
}

async function logBytes(database: string): Promise<number> {
  // A worker has no Raft log.
  const names = await readdir(database).catch(() => []);
  const logs = names.filter((name) => name.endsWith(".log"));
  const stats = await Promise.all(logs.map((name) => stat(join(database, name))));
  return stats.reduce((sum, { size }) => sum + size, 0);
}
