import { textBefore } from "../../../base/text.ts";
import { Mount_Type, type Task } from "../../../model/generated/types.ts";
import { mountsWith } from "../../../model/task/mount-policies.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import type { Clock } from "../../../system/clock.ts";
import type { WriteCheck } from "../engine.ts";
import type { DockerVolumes } from "./docker-volumes.ts";
import { startPiped } from "./programs.ts";

type Volumes = Pick<DockerVolumes, "inspect" | "realPath">;
/** The inodes of the upper levels of a directory, by relative path. */
export type Listing = ReadonlyMap<string, string>;

const LISTED_LEVELS = 3;
/** The start of the container waits for the listings. */
const LISTING_MS = 2000;
/** About 20,000 names. */
const MAX_OUTPUT_BYTES = 1024 * 1024;

/** See `Engine.watchWrites`. */
export async function watchWrites(
  volumes: Volumes,
  task: Task,
  clock: Clock,
  signal: AbortSignal,
): Promise<WriteCheck> {
  const sinceMs = clock.wallMs();
  const listings = new Map<string, Listing | undefined>();
  await withDeadline(clock, LISTING_MS, signal, async (inner) => {
    for (const path of (await dataPaths(volumes, task, inner)) ?? [])
      listings.set(path, await listingOf(path, inner));
  }).catch(() => undefined); // Without a listing, every changed directory counts as a write.
  return async (later) => {
    const paths = await dataPaths(volumes, task, later);
    for (const path of paths ?? [])
      if (await hasChangedSince(path, sinceMs, later, listings.get(path))) return true;
    return paths === undefined;
  };
}

/** Returns undefined with a driver's volume, whose files are mounted only while a container runs. */
async function dataPaths(
  volumes: Volumes,
  task: Task,
  signal: AbortSignal,
): Promise<string[] | undefined> {
  const paths = [];
  for (const { type, source } of mountsWith("data", task.spec)) {
    if (source === "") continue; // No other container gets this volume.
    const isBind = type === Mount_Type.BIND;
    if (!isBind && (await volumes.inspect(source, signal))?.isPlain !== true) return undefined;
    paths.push(isBind ? source : await volumes.realPath(source, signal));
  }
  return paths;
}

/**
 * Ignores a new owner or mode of a directory, which entry scripts set at every start. With `before`, it
 * also ignores new empty directories: their parent's time alone does not tell them from a deletion.
 */
export async function hasChangedSince(
  path: string,
  sinceMs: number,
  signal: AbortSignal,
  before?: Listing,
): Promise<boolean> {
  const time = `@${(sinceMs / 1000).toFixed(3)}`;
  const file = ["!", "-type", "d", "-printf", "/\\0", "-quit"];
  const directory = ["-newermt", time, "-printf", "%P\\0"];
  const changed = await find(
    path,
    ["-newerct", time, "(", ...file, "-o", ...directory, ")"],
    signal,
  );
  if (changed?.length === 0) return false;
  if (!changed || !before || changed.includes("/")) return true;
  const hasUnlistedEntries = (name: string): boolean => {
    const levels = name.split("/").slice(0, LISTED_LEVELS);
    return levels.length === LISTED_LEVELS && before.has(levels.join("/"));
  };
  if (changed.some(hasUnlistedEntries)) return true;
  const after = await listingOf(path, signal);
  return [...before].some(([name, inode]) => after?.get(name) !== inode);
}

export async function listingOf(path: string, signal: AbortSignal): Promise<Listing | undefined> {
  const rows = await find(path, ["-maxdepth", `${LISTED_LEVELS}`, "-printf", "%i %P\\0"], signal);
  return (
    rows && new Map(rows.map((row) => [row.slice(row.indexOf(" ") + 1), textBefore(row, " ")]))
  );
}

/** Returns undefined if the search fails, or finds too much. */
async function find(
  path: string,
  args: readonly string[],
  signal: AbortSignal,
): Promise<string[] | undefined> {
  const program = await startPiped("find", ["-H", path, ...args], signal);
  let printed = "";
  try {
    for await (const chunk of program.output) {
      printed += chunk.toString("latin1");
      if (printed.length > MAX_OUTPUT_BYTES) return undefined;
    }
    return (await program.ended).status === 0 ? printed.split("\0").slice(0, -1) : undefined;
  } finally {
    await program.stop();
  }
}
