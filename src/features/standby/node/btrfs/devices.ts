import { readFile, readdir } from "node:fs/promises";
import { basename, join } from "node:path";
import { exists } from "../../../../worker/engine/volumes/directories.ts";

const SYSFS = "/sys/fs/btrfs";

/** Returns the path of a counter or setting of the pool's device. Kernels before 5.14 have none. */
export async function deviceFile(mountPoint: string, name: string): Promise<string | undefined> {
  const device = await findDevice(mountPoint);
  if (device === undefined) return undefined;
  for (const id of await readdir(SYSFS).catch(() => [])) {
    const path = join(SYSFS, id, "devinfo/1", name);
    if ((await exists(join(SYSFS, id, "devices", device))) && (await exists(path))) return path;
  }
  return undefined;
}

async function findDevice(mountPoint: string): Promise<string | undefined> {
  for (const line of (await readFile("/proc/self/mounts", "utf8")).split("\n")) {
    const [device = "", path = "", type] = line.split(" ");
    if (type === "btrfs" && path === mountPoint) return basename(device);
  }
  return undefined;
}
