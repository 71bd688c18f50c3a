import { lstat, readFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { OperationalError } from "../../../../base/errors.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import { unlessExhausted } from "../../../../worker/engine/exhaustion.ts";
import { JsonView } from "../../../../worker/engine/json-view.ts";
import { exists } from "../../../../worker/engine/volumes/directories.ts";
import { readMark } from "../../../../worker/engine/volumes/marks.ts";
import { NO_MARK, type CopiedVolume, type Copy, type CopyMark } from "../../core/copy.ts";
import { lineageOf, latestIn } from "../../core/lineage.ts";
import { newestOf, takenMsOf } from "../../core/snapshots.ts";
import type { PoolFile } from "./pool-file.ts";
import { Subvolumes, entriesOf } from "./subvolumes.ts";

export const MARK_FILE = "copy.json";
const MAX_LABELS_BYTES = 1 << 20;

export interface MountedCopy extends Copy {
  /** Has `NAME/data` for each volume. On a standby, a later round deletes it. */
  readonly directory: string;
}

/** Describes a mounted pool of any release. It writes nothing, and needs no engine. */
export async function readCopy({
  path,
  mountPoint,
}: Pick<PoolFile, "path" | "mountPoint">): Promise<MountedCopy> {
  const subvolumes = new Subvolumes(mountPoint);
  const { clusterId, damage, history, supersededNames } = await readCopyMark(mountPoint);
  const snapshots = await subvolumes.complete();
  const isLive = await exists(subvolumes.live);
  const snapshot = isLive ? latestIn(lineageOf(history, snapshots)) : (newestOf(snapshots) ?? "");
  const directory = isLive ? subvolumes.live : join(mountPoint, "snapshots", snapshot);
  const volumes: CopiedVolume[] = [];
  for (const name of isLive || snapshot !== "" ? await volumeNamesIn(directory) : []) {
    // Release 0.4 marks only the engine's volume.
    const isMarked =
      supersededNames.includes(name) || (await readMark(join(dirname(path), name, "_data"))) === "";
    const labels = await labelsIn(join(directory, name, "labels"));
    volumes.push({ name, labels, isSuperseded: isLive && isMarked });
  }
  const isSuperseded = volumes.length > 0 && volumes.every((each) => each.isSuperseded);
  const role = isSuperseded ? "superseded" : isLive ? "home" : "standby";
  const poolId = basename(mountPoint);
  const copiedMs = takenMsOf(snapshot);
  return { poolId, clusterId, role, volumes, snapshot, copiedMs, damage, directory };
}

/** A mark that cannot be read must not block the data, so it counts as missing. No stream can write one. */
export function readCopyMark(mountPoint: string): Promise<CopyMark> {
  return readFile(join(mountPoint, MARK_FILE), "utf8")
    .then((text) => ({ ...NO_MARK, ...(JSON.parse(text) as Partial<CopyMark>) }))
    .catch(unlessExhausted(NO_MARK));
}

/** Follows no link, because another node may have written the directory. */
export async function volumeNamesIn(directory: string): Promise<readonly string[]> {
  const isDirectory = async (...parts: readonly string[]): Promise<boolean> =>
    (await lstat(join(directory, ...parts)).catch(() => undefined))?.isDirectory() === true;
  const names: string[] = [];
  // The hidden entries are the staged files of a restore.
  for (const name of (await entriesOf(directory)).filter((each) => !each.startsWith(".")))
    if ((await isDirectory(name)) && (await isDirectory(name, "data"))) names.push(name);
  return names.sort();
}

/** Unreadable labels must not hide the data. */
async function labelsIn(path: string): Promise<Labels> {
  const stats = await lstat(path).catch(() => undefined);
  if (stats?.isFile() !== true || stats.size > MAX_LABELS_BYTES) return {};
  try {
    const json = JsonView.parseStrict(await readFile(path, "utf8").catch(() => "{}"), path);
    return Object.fromEntries(json.entries().map(([key, value]) => [key, value.text()]));
  } catch (error) {
    if (error instanceof OperationalError) return {};
    throw error;
  }
}
