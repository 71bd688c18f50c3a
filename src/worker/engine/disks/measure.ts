import { stat, statfs } from "node:fs/promises";
import { join } from "node:path";
import type { Disk } from "../../../model/generated/types.ts";
import type { JsonView } from "../json-view.ts";
import { MAX_DISKS } from "../../../model/disks/space.ts";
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
    disks.push({ use, path, device, free, total, freeInodes: ffree, totalInodes: files });
  }
  return disks;
}

/** Keeps the first entry of each file system. */
export function distinctDisks(disks: readonly MeasuredDisk[]): readonly Disk[] {
  return disks
    .filter((disk, at) => at === disks.findIndex(({ device }) => device === disk.device))
    .slice(0, MAX_DISKS);
}
