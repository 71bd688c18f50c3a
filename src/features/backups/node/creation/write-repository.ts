import { randomUUID } from "node:crypto";
import { mkdir, open, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { locationProblem } from "../../../../model/backups/location.ts";
import type { RepositoryAccess } from "../../../../model/generated/types.ts";
import { withDeadline } from "../../../../system/async/deadline.ts";
import { realClock } from "../../../../system/real/clock.ts";
import { DIRECTORIES, initialFiles, type RepositoryFile } from "./initial-files.ts";
import { writeToS3 } from "./s3.ts";
import { writeOverSftp } from "./sftp.ts";

const LIMIT_MS = 60_000;

/**
 * Tries to create a repository without restic, which has no option for a quick key derivation. It
 * writes only where no file is. Failures are ignored: `restic init` comes next, and explains them.
 */
export async function tryToWriteRepository(
  access: RepositoryAccess,
  passwords: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const { url, credentials } = access;
  if (locationProblem(url, credentials) !== undefined) return;
  const files = initialFiles(passwords);
  const temporaryName = `.skein-${randomUUID()}`;
  await withDeadline(realClock, LIMIT_MS, signal, (inner) => {
    if (url.startsWith("s3:")) return writeToS3(access, files, inner);
    if (url.startsWith("sftp:")) return writeOverSftp(access, files, temporaryName, inner);
    return writeDirectory(url, files, temporaryName);
  }).catch(() => signal.throwIfAborted());
}

/** The rename fails if the target has any entry. */
async function writeDirectory(
  target: string,
  files: readonly RepositoryFile[],
  temporaryName: string,
): Promise<void> {
  const temporary = join(dirname(target), temporaryName);
  try {
    for (const name of DIRECTORIES)
      await mkdir(join(temporary, name), { recursive: true, mode: 0o700 });
    for (const { path, data } of files)
      await writeFile(join(temporary, path), data, { mode: 0o400, flush: true });
    for (const path of [join(temporary, "keys"), temporary]) await syncDirectory(path);
    await rename(temporary, target);
    await syncDirectory(dirname(target));
  } finally {
    await rm(temporary, { recursive: true, force: true });
  }
}

async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path);
  await directory.sync().finally(() => directory.close());
}
