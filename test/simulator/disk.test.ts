import test, { type ExecutionContext } from "ava";
import {
  StorageFailure,
  type Storage,
  type StorageChange,
} from "../../src/system/storage/storage.ts";
import { storageConformance } from "../conformance/storage.ts";
import { forSeeds } from "../support/seeds.ts";
import { CALM_DISK, SimDisk } from "./disk.ts";
import { LevelFiles } from "./level-files.ts";
import { Simulation } from "./simulation.ts";

const bytes = (...values: number[]): Uint8Array => Uint8Array.from(values);

async function write(storage: Storage, count: number, sync: boolean): Promise<void> {
  for (let index = 0; index < count; index++) {
    await storage.batch([{ type: "put", key: `k${index}`, value: bytes(index) }], { sync });
  }
}

/** Counts the keys k0, k1, … and throws if there is a gap. */
function prefix(contents: ReadonlyMap<string, Uint8Array>): number {
  const count = contents.size;
  for (let index = 0; index < count; index++) {
    if (!contents.has(`k${index}`)) throw new Error(`k${index} is missing`);
  }
  return count;
}

test.serial("disk: a power loss keeps synced writes and a random prefix of the rest", async (t) => {
  const survivors = new Set<number>();
  await forSeeds(t, 60, async (seed) => {
    const sim = new Simulation(seed);
    const disk = new SimDisk(sim, "raft", { ...CALM_DISK, logSwitchProbability: 0 });
    const process = sim.process("a");
    const storage = disk.open(process);
    await sim.finish(write(storage, 2, true));
    await sim.finish(write(storage, 5, false));

    process.kill();
    disk.losePower();

    survivors.add(prefix(disk.contents));
  });
  if (process.env["SEED"] === undefined) t.deepEqual([...survivors].sort(), [2, 3, 4, 5]);
});

/** Checks the distinct key sets that survive a power loss over 60 seeds. */
async function losePower(
  t: ExecutionContext,
  logSwitchProbability: number,
  work: (storage: Storage) => Promise<void>,
  expected: readonly string[],
): Promise<void> {
  const found = new Set<string>();
  await forSeeds(t, 60, async (seed) => {
    const sim = new Simulation(seed);
    const disk = new SimDisk(sim, "raft", { ...CALM_DISK, logSwitchProbability });
    const owner = sim.process("a");
    await sim.finish(work(disk.open(owner)));
    owner.kill();
    disk.losePower();
    found.add([...disk.contents.keys()].join());
  });
  if (process.env["SEED"] === undefined) t.deepEqual([...found].sort(), expected);
}

const put = (key: string): readonly StorageChange[] => [{ type: "put", key, value: bytes(1) }];

test.serial("disk: a sync does not cover writes in an older log file", async (t) => {
  const work = async (storage: Storage): Promise<void> => {
    await storage.batch(put("a"), { sync: false });
    await storage.batch(put("b"), { sync: true });
  };
  await losePower(t, 0, work, ["a,b"]);
  await losePower(t, 1, work, ["a,b", "b"]);
});

test.serial("disk: an empty batch syncs nothing", async (t) => {
  const work = async (storage: Storage): Promise<void> => {
    await storage.batch(put("a"), { sync: false });
    await storage.batch([], { sync: true });
  };
  await losePower(t, 0, work, ["", "a"]);
});

test("disk: a write after a failed write corrupts the log", (t) => {
  const files = new LevelFiles();
  files.append(put("a"), true);
  files.appendFailed(put("b"), false);
  files.open();
  t.deepEqual([...files.visible.keys()], ["a"]);

  files.appendFailed(put("b"), false);
  files.append(put("c"), true);
  t.deepEqual([...files.visible.keys()], ["a", "c"]);
  t.throws(() => files.open(), { message: /follow a truncated one/ });
});

test.serial("disk: opening a database fails on a full disk", async (t) => {
  const sim = new Simulation(1);
  const disk = new SimDisk(sim, "raft");
  disk.fill();
  t.throws(() => disk.open(sim.process("a")), { instanceOf: StorageFailure });
  disk.repair();
  t.notThrows(() => disk.open(sim.process("a")));
});

test.serial("disk: a process crash keeps every completed write", async (t) => {
  await forSeeds(t, 20, async (seed) => {
    const sim = new Simulation(seed);
    const disk = new SimDisk(sim, "raft");
    const first = sim.process("a");
    const storage = disk.open(first);
    await sim.finish(write(storage, 3, false));
    // An in-flight write may or may not survive.
    storage
      .batch([{ type: "put", key: "k3", value: bytes(3) }], { sync: true })
      .catch(() => undefined);

    first.kill();
    const again = disk.open(sim.process("a"));

    t.true([3, 4].includes(prefix(disk.contents)));
    t.deepEqual(await sim.finish(again.get("k2")), bytes(2));
  });
});

storageConformance("simulated", test.serial, () => {
  const sim = new Simulation(1);
  const disk = new SimDisk(sim, "db");
  const process = sim.process("a");
  return { open: async () => disk.open(process), run: (work) => sim.finish(work()) };
});

test.serial("disk: an open database cannot be opened by a second process", async (t) => {
  const sim = new Simulation(1);
  const disk = new SimDisk(sim, "raft");
  const storage = disk.open(sim.process("a"));

  t.throws(() => disk.open(sim.process("b")), { message: /in use/ });
  await sim.finish(storage.close());
  t.notThrows(() => disk.open(sim.process("c")));
});

test.serial(
  "disk: a failed disk rejects reads, a full disk rejects only writes, and a write error lasts until reopening",
  async (t) => {
    const sim = new Simulation(1);
    const disk = new SimDisk(sim, "raft");
    const process = sim.process("a");
    const storage = disk.open(process);
    await sim.finish(write(storage, 1, true));

    disk.fail();
    await t.throwsAsync(() => sim.finish(storage.get("k0")), { message: /I\/O error/ });
    disk.repair();
    disk.fill();
    t.deepEqual(await sim.finish(storage.get("k0")), bytes(0));
    await t.throwsAsync(() => sim.finish(write(storage, 1, true)), { message: /no space left/ });
    disk.repair();
    await t.throwsAsync(() => sim.finish(write(storage, 1, true)), { message: /no space left/ });
    await sim.finish(storage.close());
    await t.notThrowsAsync(() => sim.finish(write(disk.open(process), 1, true)));
  },
);

test.serial("disk: injects bit flips, truncation and checksum errors", async (t) => {
  const sim = new Simulation(1);
  const disk = new SimDisk(sim, "raft");
  const storage = disk.open(sim.process("a"));
  const value = bytes(1, 2, 3, 4);
  for (const key of ["rotten", "torn", "damaged"]) {
    await sim.finish(storage.batch([{ type: "put", key, value }], { sync: true }));
  }

  disk.rot("rotten");
  disk.tear("torn");
  disk.damage("damaged");

  const rotten = await sim.finish(storage.get("rotten"));
  t.is(rotten?.length, 4);
  t.notDeepEqual(rotten, value);
  t.true((await sim.finish(storage.get("torn")))!.length < 4);
  const error = await t.throwsAsync(() => sim.finish(storage.get("damaged")));
  t.like(error, { code: "dataLoss" });
});

test.serial("disk: keys sort by their UTF-8 bytes", async (t) => {
  const sim = new Simulation(1);
  const storage = new SimDisk(sim, "raft").open(sim.process("a"));
  const keys = ["a", "b", "\uffee", "\u{1f986}"];
  for (const key of keys.toReversed()) {
    await sim.finish(storage.batch([{ type: "put", key, value: bytes(1) }], { sync: false }));
  }
  const read = async (range: Parameters<Storage["range"]>[0]): Promise<string[]> => {
    const found: string[] = [];
    for await (const [key] of storage.range(range)) found.push(key);
    return found;
  };

  t.deepEqual(await sim.finish(read({})), keys);
  t.deepEqual(
    await sim.finish(read({ gte: "b", reverse: true, limit: 2 })),
    keys.slice(2).reverse(),
  );
  t.deepEqual(await sim.finish(read({ lt: "b" })), ["a"]);
});
