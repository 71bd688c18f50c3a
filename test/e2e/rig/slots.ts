import { link, mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { startTimeOf } from "./processes.ts";

/**
 * Root directory of all rigs: `slots/N.json` records the owner of rig N, `rigs/N` holds its files,
 * and `cache` is shared.
 */
export const HOME = "/var/tmp/skein-rig";
const SLOTS = join(HOME, "slots");
const SLOT_COUNT = 200;
let drafts = 0;

/** The process that owns a rig. A `kept` rig outlives it and must be taken down manually. */
interface Owner {
  readonly pid: number;
  readonly startTime: string;
  readonly kept: boolean;
}

/** Claims a free rig number for this process. */
export async function claimSlot({ kept }: { kept: boolean }): Promise<number> {
  await mkdir(SLOTS, { recursive: true });
  const draft = join(SLOTS, `draft-${process.pid}-${drafts++}`);
  await writeFile(draft, JSON.stringify(currentOwner({ kept })));
  for (let slot = 0; slot < SLOT_COUNT; slot++) {
    try {
      await link(draft, slotFile(slot)); // Atomic; fails if the slot is taken.
    } catch {
      continue;
    }
    const claims = (await readdir(SLOTS)).filter((name) => name.startsWith(`${slot}.`));
    if (claims.length === 1) {
      await rm(draft);
      return slot;
    }
    await releaseSlot(slot); // Another process is still cleaning up this slot.
  }
  await rm(draft);
  throw new Error(`All ${SLOT_COUNT} rigs are taken: see ${SLOTS}`);
}

export async function releaseSlot(slot: number): Promise<void> {
  await rm(slotFile(slot), { force: true });
}

export async function takenSlots(): Promise<number[]> {
  const names = await readdir(SLOTS).catch(() => []);
  return names.filter((name) => /^\d+\.json$/.test(name)).map((name) => Number.parseInt(name, 10));
}

/**
 * Cleans up rigs whose owner has died. Renames the claim first, so that only one process cleans up
 * and the slot is not reused too early.
 */
export async function sweepStale(clear: (slot: number) => Promise<void>): Promise<void> {
  await mkdir(SLOTS, { recursive: true });
  for (const name of await readdir(SLOTS)) {
    if (!/^\d+\..*json$/.test(name)) continue;
    const path = join(SLOTS, name);
    if (await isAlive(path)) continue;
    const claim = join(SLOTS, `${Number.parseInt(name, 10)}.sweep-${process.pid}.json`);
    try {
      await rename(path, claim);
    } catch {
      continue; // Another sweeper was quicker.
    }
    await writeFile(claim, JSON.stringify(currentOwner({ kept: false })));
    await clear(Number.parseInt(name, 10));
    await rm(claim, { force: true });
  }
}

async function isAlive(path: string): Promise<boolean> {
  const text = await readFile(path, "utf8").catch(() => "");
  if (text === "") return true; // The slot was just released.
  const owner = JSON.parse(text) as Owner;
  return owner.kept || startTimeOf(owner.pid) === owner.startTime;
}

function currentOwner({ kept }: { kept: boolean }): Owner {
  return { pid: process.pid, startTime: startTimeOf(process.pid) ?? "", kept };
}

function slotFile(slot: number): string {
  return join(SLOTS, `${slot}.json`);
}
