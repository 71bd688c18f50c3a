import { runToEnd } from "../../../../worker/engine/volumes/programs.ts";
import type { Usage } from "../../core/write-trend.ts";
import { run } from "./programs.ts";

const MIB = 2 ** 20;
/** Limits the data that one step moves. */
const STEP_BYTES = 2048 * MIB;
/** Btrfs can turn read-only if it finds no room for a chunk of metadata while it moves others. */
const UNASSIGNED_BYTES = 320 * MIB;
/** Frees the empty chunks, and then merges a few that are partly used. */
const BALANCES = ["-dusage=0", "-dusage=70,limit=3"];

/** Shrinks the file system by one step towards `bytes`. Returns its size, which is then on the disk. */
export async function shrinkFileSystem(
  mountPoint: string,
  bytes: number,
  measure: () => Promise<Usage>,
  signal: AbortSignal,
): Promise<number> {
  const { sizeBytes } = await measure();
  const goalBytes = Math.max(bytes, sizeBytes - STEP_BYTES);
  const leastBytes = async (): Promise<number> =>
    sizeBytes - (await measure()).unassignedBytes + UNASSIGNED_BYTES;
  for (const filter of BALANCES) {
    const least = await leastBytes();
    if (least > goalBytes && (least <= sizeBytes || filter === BALANCES[0]))
      await runToEnd("btrfs", ["balance", "start", filter, mountPoint], signal);
  }
  const nextBytes = Math.ceil(Math.max(goalBytes, await leastBytes()) / MIB) * MIB;
  // Even at the same size, this fails while an earlier daemon's resize still runs.
  const newBytes = Math.min(sizeBytes, nextBytes);
  await run("btrfs", ["filesystem", "resize", String(newBytes), mountPoint], signal);
  // Unlike `sync`, this reports a failed commit on every kernel.
  await run("btrfs", ["filesystem", "sync", mountPoint], signal);
  return newBytes;
}
