import { readFileSync, statSync } from "node:fs";
import { readFile, readdir } from "node:fs/promises";
import { basename, join } from "node:path";
import { exists } from "../../../../worker/engine/volumes/directories.ts";
import type { Space } from "../../core/space.ts";
import type { Usage } from "../../core/write-trend.ts";

const SYSFS = "/sys/fs/btrfs";

/** Returns the path of a counter or setting of the pool's device. Kernels before 5.14 have none. */
export async function deviceFile(mountPoint: string, name: string): Promise<string | undefined> {
  const directory = await countersOf(mountPoint);
  const path = directory && join(directory, "devinfo/1", name);
  return path !== undefined && (await exists(path)) ? path : undefined;
}

/** Returns the pool's directory in sysfs, which is the same after each mount. */
export async function countersOf(mountPoint: string): Promise<string | undefined> {
  const device = await findDevice(mountPoint);
  if (device === undefined) return undefined;
  for (const id of await readdir(SYSFS).catch(() => []))
    if (await exists(join(SYSFS, id, "devices", device))) return join(SYSFS, id);
  return undefined;
}

/** Takes the result of `countersOf`. The kernel creates that directory at each mount, with a new inode number. */
export function mountIdOf(counters: string | undefined): string {
  const bootId = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  return `${bootId} ${counters ? statSync(counters).ino : 0}`;
}

/** Corrects the result of `statfs`, which omits the writes that are still in memory. */
export function usageOf({ sizeBytes, freeBytes }: Space, counters: string): Usage {
  // These reads never wait for a disk, and come several times a second.
  const sum = (...names: readonly string[]): number =>
    names
      .map((name) => Number(readFileSync(join(counters, "allocation", name), "utf8")))
      .reduce((left, right) => left + right);
  return {
    sizeBytes,
    freeBytes: Math.max(0, freeBytes - sum("data/bytes_may_use", "data/bytes_reserved")),
    unassignedBytes: sizeBytes - sum("data/disk_total", "metadata/disk_total", "system/disk_total"),
  };
}

async function findDevice(mountPoint: string): Promise<string | undefined> {
  for (const line of (await readFile("/proc/self/mounts", "utf8")).split("\n")) {
    const [device = "", path = "", type] = line.split(" ");
    if (type === "btrfs" && path === mountPoint) return basename(device);
  }
  return undefined;
}
