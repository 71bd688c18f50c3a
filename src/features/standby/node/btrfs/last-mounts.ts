import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { messageOf } from "../../../../base/errors.ts";
import { parseMountInfo } from "../../../../base/notation/mount-info.ts";
import type { Context } from "../../../../system/context.ts";
import { RepeatedWarning } from "../../../../system/repeated-warning.ts";
import { exists } from "../../../../worker/engine/volumes/directories.ts";
import { poolsFrozenLate } from "../../core/freeze-order.ts";
import type { BtrfsPools } from "./btrfs-pools.ts";
import { run } from "./programs.ts";

/** An empty directory that is bound to itself. It lies in the pool, so the pool's lazy unmount removes it too. */
const LAST = "last-mount";
/** Node.js cannot wait for a change of the mount table. */
const POLL_MS = 1_000;

/** Keeps a mount of each of these pools behind those of all disks, so that a guest agent freezes it first. */
export async function mountPoolsLast(
  mountPoints: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  if (mountPoints.length === 0) return;
  const mounts = parseMountInfo(await readFile("/proc/self/mountinfo", "utf8"));
  const moveBack = async (mountPoint: string): Promise<void> => {
    const path = join(mountPoint, LAST);
    if (mounts.some(({ point }) => point === path)) await run("umount", ["--lazy", path], signal);
    else if (!(await exists(path))) await mkdir(path);
    await run("mount", ["--bind", path, path], signal);
  };
  const late = poolsFrozenLate(mounts).filter((each) => mountPoints.includes(each));
  // A read-only pool must not keep the others from their turn.
  const results = await Promise.allSettled(late.map(moveBack));
  for (const result of results) if (result.status === "rejected") throw result.reason;
}

/** Repeats `mountPoolsLast` until `signal` aborts: the engine mounts a disk for each volume with bind options. */
export async function keepPoolsLast(
  pools: Pick<BtrfsPools, "ids" | "pool">,
  { clock, log }: Pick<Context, "clock" | "log">,
  signal: AbortSignal,
): Promise<void> {
  const warning = new RepeatedWarning(log, "a guest agent's freeze of this host may hang");
  while (!signal.aborted) {
    try {
      await mountPoolsLast(
        pools.ids.map((id) => pools.pool(id).file.mountPoint),
        signal,
      );
      warning.succeeded();
    } catch (error) {
      if (!signal.aborted) warning.failed(messageOf(error));
    }
    await clock.sleep(POLL_MS, signal);
  }
}
