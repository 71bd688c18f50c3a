// For a provider's snapshot, a guest agent freezes the file systems in the reverse order of the mount table,
// including bind mounts. A pool cannot freeze after the disk that holds its file: the agent would wait
// in the kernel, and never thaw that disk.

import type { MountEntry } from "../../../base/notation/mount-info.ts";
import { POOL_MOUNTS } from "../../../model/task/pools.ts";

/** Returns the mount points of the pools that an agent would freeze after another disk. */
export function poolsFrozenLate(mounts: readonly MountEntry[]): readonly string[] {
  const pools = mounts.filter(
    ({ point, root, type }) =>
      type === "btrfs" && root === "/" && point.startsWith(`${POOL_MOUNTS}/`),
  );
  const lastDisk = mounts.findLastIndex(
    (mount) => isOnDisk(mount) && !pools.some(({ device }) => device === mount.device),
  );
  const first = mounts.slice(lastDisk + 1);
  return pools.flatMap(({ point, device }) =>
    first.some((each) => each.device === device) ? [] : point,
  );
}

/** Btrfs has an anonymous device, like the file systems without a disk. */
function isOnDisk({ device, type }: MountEntry): boolean {
  return type === "btrfs" || !device.startsWith("0:");
}
