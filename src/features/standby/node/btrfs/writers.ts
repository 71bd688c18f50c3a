import { readFile, readdir } from "node:fs/promises";
import { errnoOf } from "../../../../base/errors.ts";
import { parseMountInfo, type MountEntry } from "../../../../base/notation/mount-info.ts";
import { POOL_MOUNTS } from "../../../../model/task/pools.ts";

/** The kernel's answers for a process that has just ended. */
const ENDED = ["ENOENT", "ESRCH", "EINVAL"];

/** Finds containers by their mounts. A service with its own mount namespace has only copies of the host's. */
export async function hasWriters(
  id: string,
  names: readonly string[],
  signal: AbortSignal,
): Promise<boolean> {
  const own = await mountsOf("self");
  const pool = own.find(({ point }) => point === `${POOL_MOUNTS}/${id}`);
  const isWriter = ({ device, root, point, isReadOnlyView }: MountEntry): boolean =>
    device === pool?.device &&
    !isReadOnlyView &&
    names.some((name) => `${root}/`.startsWith(`/live/${name}/`)) &&
    !own.some((each) => each.device === device && each.point === point);
  for (const pid of await readdir("/proc")) {
    signal.throwIfAborted();
    if (/^\d+$/.test(pid) && (await mountsOf(pid)).some(isWriter)) return true;
  }
  return pool === undefined;
}

function mountsOf(pid: string): Promise<readonly MountEntry[]> {
  return readFile(`/proc/${pid}/mountinfo`, "utf8").then(parseMountInfo, (error: unknown) => {
    if (!ENDED.includes(errnoOf(error) ?? "")) throw error;
    return [];
  });
}
