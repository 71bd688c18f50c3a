import { readdir, stat, statfs } from "node:fs/promises";
import { join } from "node:path";
import type { Disk, PoolSize } from "../../../model/generated/types.ts";
import type { JsonView } from "../json-view.ts";
import { MAX_DISKS, MAX_POOLS_PER_DISK } from "../../../model/disks/space.ts";
import { POOL_FILE_PREFIX, isPoolId } from "../../../model/task/pools.ts";
import { imageStoreRoot } from "./containerd-root.ts";

export type WatchedPath = Pick<Disk, "use" | "path">;
export type MeasuredDisk = Disk & { readonly device: number };

export async function enginePaths(info: JsonView): Promise<readonly WatchedPath[]> {
  const root = info.at("DockerRootDir").text();
  if (root === "") return [];
  const images = await imageStoreRoot(info);
  return [
    { use: "engine", path: root },
    ...(images === undefined ? [] : [{ use: "engine", path: images } as const]),
    { use: "volumes", path: join(root, "volumes") },
  ];
}

/** Returns one entry per file system. Omits the paths that this daemon cannot see. */
export async function measureDisks(
  paths: readonly WatchedPath[],
): Promise<readonly MeasuredDisk[]> {
  const disks: MeasuredDisk[] = [];
  for (const { use, path } of paths) {
    const device = (await stat(path).catch(() => undefined))?.dev;
    if (device === undefined || disks.some((each) => each.device === device)) continue;
    const figures = await statfs(path).catch(() => undefined);
    if (!figures || figures.blocks === 0) continue;
    const { bavail, bfree, blocks, bsize, ffree, files } = figures;
    // As in df, reserved blocks count as neither used nor free.
    const [free, total] = [bavail * bsize, (blocks - bfree + bavail) * bsize];
    disks.push({
      use,
      path,
      device,
      free,
      total,
      freeInodes: ffree,
      totalInodes: files,
      pools: [],
    });
  }
  const volumes = paths.find(({ use }) => use === "volumes")?.path;
  if (volumes === undefined) return disks;
  const device = (await stat(volumes).catch(() => undefined))?.dev;
  const pools = await poolsIn(volumes);
  return disks.map((disk) => (disk.device === device ? { ...disk, pools } : disk));
}

/** Returns the largest. All blocks of a pool's file are reserved. */
async function poolsIn(directory: string): Promise<readonly PoolSize[]> {
  const pools: PoolSize[] = [];
  for (const file of await readdir(directory).catch(() => [])) {
    const id = file.slice(POOL_FILE_PREFIX.length, -".img".length);
    if (file !== `${POOL_FILE_PREFIX}${id}.img` || !isPoolId(id)) continue;
    const stats = await stat(join(directory, file)).catch(() => undefined);
    if (stats?.isFile()) pools.push({ id, bytes: stats.size });
  }
  return pools.sort((left, right) => right.bytes - left.bytes).slice(0, MAX_POOLS_PER_DISK);
}

/** Keeps the first entry of each file system, with its pools. */
export function distinctDisks(disks: readonly MeasuredDisk[]): readonly Disk[] {
  return disks
    .filter((disk, at) => at === disks.findIndex(({ device }) => device === disk.device))
    .slice(0, MAX_DISKS)
    .map((disk) => ({
      ...disk,
      pools:
        disks.find(({ device, pools }) => device === disk.device && pools.length > 0)?.pools ?? [],
    }));
}
