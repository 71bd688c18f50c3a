import type { Mount, TaskSpec } from "../generated/types.ts";
import { hostPathOf } from "./directories.ts";
import { mountKindOf, type MountKind } from "./mount-kind.ts";
import { isOnEveryNode } from "./system-paths.ts";

export const EXTERNAL_STORAGE = "it has a driver or options, as network storage does";
const OF_THE_SYSTEM = "it belongs to each host's system";

const REASONS: Readonly<Record<MountKind, string | undefined>> = {
  namedVolume: undefined,
  directory: undefined,
  tmpfs: undefined,
  pipe: OF_THE_SYSTEM,
  socket: "it is a socket",
  timeZone: OF_THE_SYSTEM,
  systemPath: OF_THE_SYSTEM,
  hostPath: "each host has its own, unless it is network storage",
  taskVolume: "each container or host has its own",
  externalVolume: EXTERNAL_STORAGE,
  clusterVolume: EXTERNAL_STORAGE,
};

/** Says why no standby can have the mount's files. Undefined if one can, or if they are only in memory. */
export function uncopiedReason(mount: Mount, spec: TaskSpec): string | undefined {
  if (mount.volumeOptions?.driverConfig?.options["type"] === "tmpfs") return undefined;
  const kind = mountKindOf(mount, spec);
  const isCommon = kind === "hostPath" && isOnEveryNode(placeOf(mount), "read");
  return isCommon ? OF_THE_SYSTEM : REASONS[kind];
}

/** Names a mount's storage in a message. */
export function placeOf(mount: Mount): string {
  const isUnnamed = mount.source === "" || mount.source.includes("{{");
  return hostPathOf(mount) ?? (isUnnamed ? mount.target : mount.source);
}
