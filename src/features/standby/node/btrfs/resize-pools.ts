import { messageOf } from "../../../../base/errors.ts";
import type { Context } from "../../../../system/context.ts";
import type { BtrfsPools } from "./btrfs-pools.ts";

/** A program writes into the page cache at more than 1 GB/s. */
const GROW_POLL_MS = 200;
/** About the time from a promotion to the start of its container. */
const LEAN_POLL_MS = 1_000;
const SHRINK_POLL_MS = 5_000;

/** Grows the pools independently of each other, and shrinks one at a time, until `signal` aborts. */
export async function resizePools(
  pools: Pick<BtrfsPools, "ids" | "pool">,
  { clock, log }: Pick<Context, "clock" | "log">,
  signal: AbortSignal,
): Promise<void> {
  const grow = async (): Promise<void> => {
    const running = new Map<string, Promise<unknown>>();
    while (!signal.aborted) {
      for (const id of pools.ids.filter((each) => !running.has(each))) {
        // `Room.ensure` reports a pool that cannot grow.
        const end = (): boolean => running.delete(id);
        running.set(id, pools.pool(id).room.followWrites().then(end, end));
      }
      const hasWriters = pools.ids.some((id) => !pools.pool(id).room.isLean);
      await clock.sleep(hasWriters ? GROW_POLL_MS : LEAN_POLL_MS, signal);
    }
    await Promise.all(running.values());
  };
  const shrink = async (): Promise<void> => {
    while (!signal.aborted) {
      for (const { room, file } of pools.ids.map((id) => pools.pool(id)))
        await room.giveBack(signal).catch((error: unknown) => {
          log.info("a pool did not shrink", { reason: `${file.path}: ${messageOf(error)}` });
        });
      await clock.sleep(SHRINK_POLL_MS, signal);
    }
  };
  await Promise.all([grow(), shrink()]);
}
