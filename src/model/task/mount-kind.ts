import { Mount_Type, type Mount, type TaskSpec } from "../generated/types.ts";
import { directoriesOf, hostPathOf, isInside } from "./directories.ts";
import { isSystemPath, systemPathKindOf } from "./system-paths.ts";

export const PER_TASK = /\{\{[^{}]*\.Task\.(?:ID|Name)\b/;
const PER_NODE = /\{\{[^{}]*\.Node\b/;

export type MountKind = VolumeKind | PathKind | "tmpfs" | "pipe" | "clusterVolume";

type VolumeKind =
  /** On one node's disk. The next task of the slot mounts it too. */
  | "namedVolume"
  /** On one node's disk, and anonymous or named after its task or node. */
  | "taskVolume"
  /** Has a driver or options, as for NFS. */
  | "externalVolume";

type PathKind =
  | "socket"
  | "timeZone"
  /** In /dev, /proc, /sys or /run. It may be a disk, or a file system that is mounted there. */
  | "systemPath"
  /** A directory or file with a home, or a part of one. */
  | "directory"
  /** Any other path. It may be shared storage. */
  | "hostPath";

/** Classifies a mount of `spec`. A volume that only wraps a bind mount counts as its path. */
export function mountKindOf(mount: Mount, spec: TaskSpec): MountKind {
  if (mount.type === Mount_Type.TMPFS) return "tmpfs";
  if (mount.type === Mount_Type.NPIPE) return "pipe";
  const path = hostPathOf(mount);
  if (path === undefined)
    return mount.type === Mount_Type.VOLUME ? volumeKindOf(mount) : "clusterVolume";
  // A volume cannot wrap a single file.
  const file = mount.type === Mount_Type.BIND ? systemPathKindOf(path) : undefined;
  if (file === "socket" || file === "timeZone") return file;
  if (directoriesOf(spec).some((each) => isInside(path, each.path))) return "directory";
  return isSystemPath(path) ? "systemPath" : "hostPath";
}

/** Tests for the kind `namedVolume`, which does not depend on the spec. */
export function isNamedVolume(mount: Mount): boolean {
  return mount.type === Mount_Type.VOLUME && volumeKindOf(mount) === "namedVolume";
}

function volumeKindOf(mount: Mount): VolumeKind {
  const { source } = mount;
  if (!hasLocalDriver(mount)) return "externalVolume";
  const isOwn = source === "" || PER_TASK.test(source) || PER_NODE.test(source);
  return isOwn ? "taskVolume" : "namedVolume";
}

/** True if a volume that this mount creates is on the node's own disk. */
export function hasLocalDriver({ volumeOptions }: Mount): boolean {
  const driver = volumeOptions?.driverConfig;
  return (
    !driver || (["", "local"].includes(driver.name) && Object.keys(driver.options).length === 0)
  );
}
