// Finds the data that src/model/status/omissions.ts describes.

import { constants } from "node:fs";
import { lstat, open, realpath } from "node:fs/promises";
import { join } from "node:path";
import { SINGLE_FILE, holdsSingleFile } from "../../../model/task/origins.ts";
import { POOL_MOUNTS } from "../../../model/task/pools.ts";
import { SQLITE_HEADER } from "../../../model/status/omissions.ts";
import { unlessExhausted } from "../exhaustion.ts";
import type { JsonView } from "../json-view.ts";
import { refusal } from "./directories.ts";
import { runFrequent } from "./frequent-programs.ts";
import { filesOf, linkOf, nameOf, poolOf } from "./volume-fields.ts";

/** A container may replace the file with a link or a pipe. A new access time would cause a round. */
const READ_FLAGS = constants.O_NOFOLLOW | constants.O_NONBLOCK | constants.O_NOATIME;

export async function isSqliteFile(volume: JsonView): Promise<boolean> {
  const link = linkOf(volume);
  if (link === "" && !holdsSingleFile(nameOf(volume))) return false;
  try {
    const path = link === "" ? join(filesOf(volume), SINGLE_FILE) : await realpath(link);
    if (!(await lstat(path)).isFile()) return false;
    const file = await open(path, READ_FLAGS);
    const { buffer } = await file
      .read(Buffer.alloc(SQLITE_HEADER.length))
      .finally(() => file.close());
    return buffer.toString() === SQLITE_HEADER;
  } catch (error) {
    return unlessExhausted(false)(error);
  }
}

/** Returns the pool's volumes that contain a subvolume. It walks no directories. */
export async function nestedNamesIn(
  poolId: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const args = ["subvolume", "list", join(POOL_MOUNTS, poolId)];
  const { status, message, printed } = await runFrequent("btrfs", args, signal);
  if (status !== 0) throw refusal(`it cannot list the subvolumes of its pool: ${message}`);
  const lines = printed.matchAll(/^ID \d+ gen \d+ top level \d+ path live\/([^/\n]+)\/data\//gm);
  return [...new Set([...lines].flatMap(([, name]) => name ?? []))];
}

/** False if it is unknown, so that files can still leave a damaged pool. The last round of a move checks again. */
export async function hasSubvolumes(volume: JsonView, signal: AbortSignal): Promise<boolean> {
  if (poolOf(volume) === "") return false;
  return nestedNamesIn(poolOf(volume), signal).then(
    (names) => names.includes(nameOf(volume)),
    () => false,
  );
}
