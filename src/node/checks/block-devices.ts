import { realpathSync } from "node:fs";
import { basename } from "node:path";
import { mountHolding, parseMountInfo, type MountEntry } from "../../base/notation/mount-info.ts";
import { readKernelFile } from "./kernel-files.ts";

/** A pool's file can lie on another loop device. */
const MAX_DEPTH = 3;

/** `path` must contain no symbolic link. */
export function mountOf(path: string, root = ""): MountEntry | undefined {
  return mountHolding(parseMountInfo(readKernelFile(`${root}/proc/self/mountinfo`)), path);
}

/** See `DiskCheck.progress`. Source: Linux, Documentation/ABI/stable/sysfs-block. */
export function progressOf(path: string, root = "", depth = 0): string | undefined {
  const mount = depth < MAX_DEPTH ? mountOf(path, root) : undefined;
  if (!mount) return undefined;
  const directory = root + directoryOf(mount);
  const [reads, , , , writes] = readKernelFile(`${directory}/stat`).split(/\s+/);
  if (writes === undefined || writes === "0") return undefined;
  // A frozen file system still serves reads, so other work counts only while a write waits for it.
  if (/\s0$/.test(readKernelFile(`${directory}/inflight`))) return writes;
  const file = readKernelFile(`${directory}/loop/backing_file`);
  const below = file === "" ? "" : progressOf(file, root, depth + 1);
  return below === undefined ? undefined : [writes, reads, below].join(" ");
}

/** Btrfs has a device number of its own, so only the mount's source names its disk. */
function directoryOf({ device, source }: MountEntry): string {
  if (!device.startsWith("0:") || !source.startsWith("/dev/")) return `/sys/dev/block/${device}`;
  try {
    return `/sys/class/block/${basename(realpathSync(source))}`;
  } catch {
    return `/sys/class/block/${basename(source)}`;
  }
}
