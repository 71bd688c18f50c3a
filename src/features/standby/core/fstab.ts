import { listNames } from "../../../base/text.ts";
import { POOL_MOUNTS } from "../../../model/task/pools.ts";
import type { LocalCopy } from "../../../model/task/local-copy.ts";

/** Returns the line of /etc/fstab that mounts the pool without skeind. */
function fstabLine({ path, poolId }: LocalCopy): string {
  const options =
    "loop,noatime,nodiscard,nofail,X-mount.mkdir,X-fstrim.notrim,x-systemd.before=docker.service";
  return `${path.replaceAll(" ", "\\040")} ${POOL_MOUNTS}/${poolId} btrfs ${options} 0 0`;
}

export function isInFstab(fstab: string, { poolId }: LocalCopy): boolean {
  return fstab.split("\n").some((line) => {
    const [source = "", target] = line.trim().split(/\s+/);
    return !source.startsWith("#") && target === `${POOL_MOUNTS}/${poolId}`;
  });
}

export function unreleasedText(copy: LocalCopy, cause: string): string {
  return (
    `After a reboot, Docker could not open ${listNames(copy.bound)}, whose pool only skeind mounts. ` +
    `This host cannot copy the files out of it, because ${cause}. To keep the pool instead, add this line to /etc/fstab:\n  ${fstabLine(copy)}`
  );
}
