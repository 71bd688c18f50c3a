import type { BigIntStats, StatsFs } from "node:fs";
import { opendir, realpath, stat, statfs } from "node:fs/promises";
import { dirname, join } from "node:path";
import { PLACEHOLDER, identityText } from "../../../model/task/data-identity.ts";
import type { EngineVolume } from "../engine.ts";
import { unlessExhausted } from "../exhaustion.ts";

/** A database fails before the last block is used: Postgres needs 16 MiB for each log segment. */
const FULL_BYTES = 32 << 20;
/** Limits `FULL_BYTES` on a small file system. */
const FULL_SHARE = 0.2;
/** Bounds the cost of a poll. A larger tree counts as having files. */
const MAX_EMPTY_DIRECTORIES = 32;

type DataState = Pick<EngineVolume, "identity" | "isFull">;

/** The directories above volumes, which one poll reads only once. The key is a volume's device and a path. */
export type SharedStats = Map<string, BigIntStats>;

/**
 * Reads only metadata: a marker file would keep `initdb` from using the directory. Returns no fields
 * if this daemon cannot see the path.
 */
export function inspectData(
  path: string,
  kind: "volume" | "directory",
  shared: SharedStats = new Map(),
): Promise<DataState> {
  return readState(path, kind, shared).catch(unlessExhausted({}));
}

async function readState(
  link: string,
  kind: "volume" | "directory",
  shared: SharedStats,
): Promise<DataState> {
  const path = await realpath(link);
  const [own, fileSystem] = [await statOf(path), await statfs(path)];
  const statOnce = async (directory: string): Promise<BigIntStats> => {
    // A disk that is mounted during the poll gets entries of its own.
    const key = `${own.dev} ${directory}`;
    const stats = shared.get(key) ?? (await statOf(directory));
    shared.set(key, stats);
    return stats;
  };
  // Without statx, Node.js returns the change time instead. It then has one for /proc too.
  const hasBirthTimes = (await statOnce("/proc")).birthtimeNs === 0n;
  const birthOf = ({ birthtimeNs }: BigIntStats): string =>
    hasBirthTimes && birthtimeNs > 0n ? birthtimeNs.toString(36) : "";
  const identity = identityText({
    disk: `${fileSystem.type.toString(36)}.${birthOf(await rootOf(path, own, statOnce))}`,
    birth: birthOf(own),
    hasUserFiles: kind === "directory" && (!own.isDirectory() || (await containsFile(path))),
  });
  return { identity, isFull: isFull(fileSystem) };
}

/** Returns the root of the path's file system. Device numbers change across reboots. */
async function rootOf(path: string, own: BigIntStats, read: typeof statOf): Promise<BigIntStats> {
  const parent = await read(dirname(path));
  return path === "/" || parent.dev !== own.dev ? own : rootOf(dirname(path), parent, read);
}

/** An engine creates missing mount points, so a tree of empty directories does not count. */
async function containsFile(path: string): Promise<boolean> {
  const directories = [path];
  for (const directory of directories) {
    // A container may have removed it since.
    for await (const entry of await opendir(directory).catch(unlessExhausted([]))) {
      if (entry.isDirectory()) directories.push(join(directory, entry.name));
      else if (!PLACEHOLDER.test(entry.name)) return true;
      if (directories.length > MAX_EMPTY_DIRECTORIES) return true;
    }
  }
  return false;
}

function isFull({ bavail, blocks, bsize, files, ffree }: StatsFs): boolean {
  return bavail < Math.min(FULL_BYTES / bsize, blocks * FULL_SHARE) || (files > 0 && ffree === 0);
}

function statOf(path: string): Promise<BigIntStats> {
  return stat(path, { bigint: true });
}
