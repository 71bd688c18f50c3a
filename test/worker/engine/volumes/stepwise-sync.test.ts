import { setImmediate } from "node:timers/promises";
import test from "ava";
import {
  SYNC_STEP_BYTES,
  syncedInSteps,
  syncedWhile,
} from "../../../../src/worker/engine/volumes/stepwise-sync.ts";

const CHUNK = new Uint8Array(SYNC_STEP_BYTES / 4);

/** Returns the syncs, and the most chunks that no finished sync covered. */
async function receive(count: number, outcome = (): Promise<void> => setImmediate()) {
  let [written, synced, syncs, mostUnsynced] = [0, 0, 0, 0];
  const sync = async (): Promise<void> => {
    const covered = written;
    syncs++;
    await outcome();
    synced = covered;
  };
  const chunks = Array.from({ length: count }, () => CHUNK);
  for await (const _ of syncedInSteps(chunks, sync))
    mostUnsynced = Math.max(mostUnsynced, ++written - synced);
  return { syncs, mostUnsynced };
}

test("syncedInSteps: a stream of up to one step gets no sync", async (t) => {
  t.like(await receive(4), { syncs: 0 });
});

test("syncedInSteps: a slow disk has one step in progress while the next arrives", async (t) => {
  t.deepEqual(await receive(40), { syncs: 9, mostUnsynced: 8 });
});

test("syncedInSteps: a failed sync fails the stream, also the last one", async (t) => {
  for (const count of [5, 40])
    await t.throwsAsync(
      receive(count, () => Promise.reject(new Error("EIO"))),
      { message: "EIO" },
    );
});

test("syncedWhile: syncs until the writer ends, and then reports a failed sync", async (t) => {
  const clock = { sleep: (): Promise<void> => setImmediate() };
  let syncs = 0;
  const write = async (): Promise<void> => {
    for (let turn = 0; turn < 10; turn++) await setImmediate();
  };

  const sync = async (): Promise<void> => {
    syncs++;
  };
  await syncedWhile(write(), sync, clock);
  const count = syncs;
  await write();

  t.true(count > 5 && syncs === count);
  const fail = (): Promise<void> => Promise.reject(new Error("EIO"));
  await t.throwsAsync(syncedWhile(write(), fail, clock), { message: "EIO" });
});
