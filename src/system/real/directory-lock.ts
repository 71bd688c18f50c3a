import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { OperationalError, errorCodeOf } from "../../base/errors.ts";
import { openLevelStorage } from "./storage.ts";

export interface DirectoryLock {
  release(): Promise<void>;
}

/**
 * Locks a state directory with LevelDB's file lock, which the kernel releases when the process
 * exits. Throws `failedPrecondition` with the holder's process id if it is already locked.
 */
export async function lockDirectory(directory: string): Promise<DirectoryLock> {
  const path = join(directory, "lock");
  // Used only for the error message. LevelDB ignores this file.
  const ownerPath = join(path, "owner");
  try {
    const lock = await openLevelStorage(path, { create: true });
    await writeFile(ownerPath, `${process.pid}\n`).catch(() => undefined); // The disk may be full.
    return { release: () => lock.close() };
  } catch (error) {
    if (errorCodeOf(error) !== "failedPrecondition") throw error;
    const owner = await readFile(ownerPath, "utf8").catch(() => "");
    const holder = /^\d+\n$/.test(owner)
      ? `Another skeind (process ${owner.trim()})`
      : "Another skeind";
    throw new OperationalError(
      "failedPrecondition",
      `${holder} uses the state directory ${directory}: stop it first, or choose another directory with --state-dir`,
      { cause: error },
    );
  }
}
