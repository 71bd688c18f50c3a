import { constants } from "node:fs";
import { lstat, open, readdir, rename, rmdir, unlink } from "node:fs/promises";
import { errnoOf } from "../../base/errors.ts";

/**
 * Moves the files of `from` into `to`, and deletes the others, as a checkout does. Files modified at
 * `beforeMs` or later stay as they are. So do directories that were empty, which may be mount points.
 * Returns true if `to` has become empty.
 */
export async function updateFiles(
  from: string | undefined,
  to: string,
  beforeMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  // A running container could replace a directory by a link to one of the host's.
  const handle = await open(to, constants.O_DIRECTORY | constants.O_NOFOLLOW);
  return updateEntries(from, `/proc/self/fd/${handle.fd}`, beforeMs, signal).finally(() =>
    handle.close(),
  );
}

async function updateEntries(
  from: string | undefined,
  directory: string,
  beforeMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  const existing = await readdir(directory);
  const wanted = from === undefined ? [] : await readdir(from, { withFileTypes: true });
  const sources = new Map(wanted.map((entry) => [entry.name, entry]));
  for (const name of new Set([...sources.keys(), ...existing])) {
    signal.throwIfAborted();
    const [source, target] = [`${from ?? ""}/${name}`, `${directory}/${name}`];
    const isDirectory = sources.get(name)?.isDirectory();
    const stats = await lstat(target).catch((error: unknown) => {
      if (errnoOf(error) !== "ENOENT") throw error;
    });
    if (stats?.isDirectory() === true) {
      const isEmptied = await updateFiles(
        isDirectory ? source : undefined,
        target,
        beforeMs,
        signal,
      );
      if (isDirectory === true) continue;
      if (isEmptied || isDirectory === false) await rmdir(target);
    } else if (stats) {
      if (stats.mtimeMs >= beforeMs || stats.isSocket()) continue;
      if (isDirectory !== false) await unlink(target);
    }
    if (sources.has(name)) await rename(source, target);
  }
  return existing.length > 0 && (await readdir(directory)).length === 0;
}
