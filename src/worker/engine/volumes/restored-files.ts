import { mkdir, readdir, rename } from "node:fs/promises";
import { join } from "node:path";
import { bytesText } from "../../../model/board/text.ts";
import { SINGLE_FILE } from "../../../model/task/origins.ts";
import type { Clock } from "../../../system/clock.ts";
import type { DirectoryTarget, FileSource } from "../engine.ts";
import { exists, refusal, roomAt } from "./directories.ts";
import { freeBytes, syncFileSystem } from "./disk.ts";
import type { JsonView } from "../json-view.ts";
import { syncedWhile } from "./stepwise-sync.ts";
import { directoryOf, linkOf, nameOf } from "./volume-fields.ts";

/** Fills a staging directory as `unpack` would. */
export async function fillStaging(
  directory: string,
  source: FileSource,
  target: DirectoryTarget | undefined,
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  const free = await (target ? roomAt({ ...target, replace: true }) : freeBytes(directory));
  if (free < source.bytes)
    throw refusal(
      `the backup needs ${bytesText(source.bytes)}, but only ${bytesText(free)} may be used: free some space, or choose another node`,
    );
  if (target)
    await roomAt(target).catch(() => {
      throw refusal(
        `${target.path} has files: use them with "skein volume choose", or name the volume in "skein volume restore"`,
      );
    });
  await syncedWhile(source.write(directory), () => syncFileSystem(directory, signal), clock);
  const [entry, ...others] = await readdir(directory, { withFileTypes: true });
  // A link would give the volume's tasks any path of the host.
  if (!entry || others.length > 0 || !(entry.isDirectory() || entry.isFile()))
    throw refusal("the snapshot does not contain one volume: choose another with --at");
  const path = join(directory, entry.name);
  if (entry.isDirectory()) {
    await rename(path, `${directory}.root`);
    await rename(`${directory}.root`, directory);
  } else if (target) await rename(path, join(directory, SINGLE_FILE));
  await syncFileSystem(directory, signal);
}

/** Moves the files of `current` to the empty volume `kept`, and those of `staged` to `current`. */
export async function swapFiles(
  staged: JsonView,
  current: JsonView,
  kept: JsonView,
  signal: AbortSignal,
): Promise<void> {
  if (linkOf(current) !== "")
    throw refusal(`${nameOf(current)} is the directory ${linkOf(current)} there`);
  const [from, to] = [await directoryOf(staged), current.at("Mountpoint").text()];
  // It is missing after a crash between these renames. No container can start then.
  if (await exists(to)) await rename(to, await directoryOf(kept));
  await rename(from, to);
  await mkdir(from);
  await syncFileSystem(to, signal);
}
