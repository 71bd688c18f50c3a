import { realpathSync } from "node:fs";
import { basename } from "node:path";
import { readKernelFile } from "./kernel-files.ts";

/** A pool's file can lie on another loop device. */
const MAX_DEPTH = 3;

interface Mount {
  readonly point: string;
  /** `MAJOR:MINOR`. */
  readonly device: string;
  readonly source: string;
  /** True if only this mount is read-only, as in a container, and its file system is not. */
  readonly isReadOnlyView: boolean;
}

/** `path` must contain no symbolic link. Source: proc_pid_mountinfo(5). */
export function mountOf(path: string, root = ""): Mount | undefined {
  let found: Mount | undefined;
  for (const line of readKernelFile(`${root}/proc/self/mountinfo`).split("\n")) {
    const [own = "", shared = ""] = line.split(" - ");
    const [, , device = "", , escaped = "", options = ""] = own.split(" ");
    const [, source = "", sharedOptions = ""] = shared.split(" ");
    const point = escaped.replace(/\\(\d{3})/g, (_, code: string) =>
      String.fromCharCode(Number.parseInt(code, 8)),
    );
    const isAbove = point === "/" || `${path}/`.startsWith(`${point}/`);
    if (!isAbove || point.length < (found?.point.length ?? 1)) continue;
    const isReadOnlyView = options.startsWith("ro") && sharedOptions.startsWith("rw");
    found = { point, device, source, isReadOnlyView };
  }
  return found;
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
function directoryOf({ device, source }: Mount): string {
  if (!device.startsWith("0:") || !source.startsWith("/dev/")) return `/sys/dev/block/${device}`;
  try {
    return `/sys/class/block/${basename(realpathSync(source))}`;
  } catch {
    return `/sys/class/block/${basename(source)}`;
  }
}
