// Runs in the guest. After each step, it trims a pool and records whether its file has kept all blocks.

import { stat, writeFile } from "node:fs/promises";
import { PoolFile } from "../../../src/features/standby/node/btrfs/pool-file.ts";
import { attempt, run } from "../rig/shell.ts";
import { SHARED } from "../rig/virtual-machine.ts";

const DISCARD_LIMIT = "/sys/block/loop0/queue/discard_max_bytes";

const pool = new PoolFile("/mnt", "trimmed");
const isReserved: Record<string, boolean> = {};

async function trimAfter(step: string): Promise<void> {
  await attempt(["fstrim", pool.mountPoint]);
  const { size, blocks } = await stat(pool.path);
  console.log(`${step}: ${blocks * 512} of ${size} bytes are reserved`);
  isReserved[step] = blocks * 512 >= size;
}

await pool.reserve(0);
await trimAfter("creation");
await pool.reserve(2 ** 30);
await trimAfter("growth");

// A growth by 0.4.0 has this effect on Linux 6.1.
await writeFile(DISCARD_LIMIT, String(2 ** 30));
await trimAfter("discards");
await new PoolFile("/mnt", "trimmed").mount();
// Btrfs skips the ranges that it has already trimmed.
const discardBytes = await run(["cat", DISCARD_LIMIT]);
await trimAfter("restart");

await writeFile(`${SHARED}/result.json`, JSON.stringify({ isReserved, discardBytes }));
