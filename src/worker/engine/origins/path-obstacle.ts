import { isInside } from "../../../model/task/directories.ts";
import { systemPathKindOf } from "../../../model/task/system-paths.ts";

const NETWORK_TYPE = /^(?:nfs4?|cifs|smb3|ceph|9p|virtiofs|lustre|gfs2|ocfs2|fuse\..*)$/;
/** The host's own programs need these, whatever a container does with them. */
const SHARED_WITH_HOST =
  /^\/(?:root|opt|srv|mnt|media|home(?:\/[^/]+)?|usr\/local|var\/(?:lib|tmp|cache|spool)|(?:etc\/(?:ssh|ssl|systemd|docker|skein)|var\/lib\/skein|.*\/\.ssh)(?:\/.*)?)$/;

/** Says why a path must stay where it is. `mountInfo` is the text of /proc/self/mountinfo. */
export function pathObstacle(
  real: string,
  mountInfo: string,
  engineRoot: string,
): string | undefined {
  const isEngines = isInside(real, engineRoot) || isInside(engineRoot, real);
  if (isEngines || systemPathKindOf(real) !== undefined || SHARED_WITH_HOST.test(real))
    return "it belongs to the host's system: mount a directory that only the project uses";
  const mounts = mountInfo.split("\n").filter(Boolean).map(parseMount);
  const holder = mounts
    .filter(({ point }) => isInside(real, point))
    .sort((left, right) => left.point.length - right.point.length)
    .at(-1);
  if (holder && NETWORK_TYPE.test(holder.type))
    return `it is network storage (${holder.type}): declare it as a volume with driver_opts, which every host can mount`;
  const inner = mounts.find(({ point }) => isInside(point, real));
  return inner && `${inner.point} is a mount point: keep the data in a directory inside it`;
}

/** Source: proc_pid_mountinfo(5). */
function parseMount(line: string): { readonly point: string; readonly type: string } {
  const fields = line.split(" ");
  const point = (fields[4] ?? "").replace(/\\([0-7]{3})/g, (_, octal: string) =>
    String.fromCharCode(Number.parseInt(octal, 8)),
  );
  return { point, type: fields[fields.indexOf("-") + 1] ?? "" };
}
