import { mountHolding, parseMountInfo } from "../../../base/notation/mount-info.ts";
import { isInside } from "../../../model/task/directories.ts";
import { isNeededByHost } from "../../../model/task/system-paths.ts";

const NETWORK_TYPE = /^(?:nfs4?|cifs|smb3|ceph|9p|virtiofs|lustre|gfs2|ocfs2|fuse\..*)$/;

/** Says why a path must stay where it is. `mountInfo` is the text of /proc/self/mountinfo. */
export function pathObstacle(
  real: string,
  mountInfo: string,
  engineRoot: string,
): string | undefined {
  const isEngines = isInside(real, engineRoot) || isInside(engineRoot, real);
  if (isEngines || isNeededByHost(real))
    return "it belongs to the host's system: mount a directory that only the project uses";
  const mounts = parseMountInfo(mountInfo);
  const holder = mountHolding(mounts, real);
  if (holder && NETWORK_TYPE.test(holder.type))
    return `it is network storage (${holder.type}): declare it as a volume with driver_opts, which every host can mount`;
  const inner = mounts.find(({ point }) => isInside(point, real));
  return inner && `${inner.point} is a mount point: keep the data in a directory inside it`;
}
