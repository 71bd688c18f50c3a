import { join } from "node:path";
import type { PoolFile } from "./pool-file.ts";
import { run } from "./programs.ts";

/** True if the snapshot was taken of `live`, and no transaction has changed `live` since. It then writes nothing. */
export async function isUnchanged(
  file: PoolFile,
  snapshot: string,
  signal: AbortSignal,
  directory: "snapshots" | "points" = "snapshots",
): Promise<boolean> {
  // Writes in memory, and those in the log of `fsync`, count only after a commit.
  await run("btrfs", ["filesystem", "sync", file.mountPoint], signal);
  const [live, taken] = await Promise.all([
    describe(join(file.mountPoint, "live"), signal),
    describe(join(file.mountPoint, directory, snapshot), signal),
  ]);
  return (
    live("UUID") !== undefined &&
    live("UUID") === taken("Parent UUID") &&
    Number(live("Generation")) <= Number(taken("Gen at creation")) &&
    !(await file.isReadOnly())
  );
}

/** Returns a lookup of the subvolume's fields. */
export async function describe(
  path: string,
  signal: AbortSignal,
): Promise<(field: string) => string | undefined> {
  const text = await run("btrfs", ["subvolume", "show", path], signal);
  return (field) => new RegExp(`^\\t${field}:\\s+(\\S+)$`, "m").exec(text)?.[1];
}
