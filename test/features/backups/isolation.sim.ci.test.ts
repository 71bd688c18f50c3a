import test from "ava";
import { oldestFirst } from "../../../src/features/backups/core/sequence.ts";
import { makeEnableBackupsRequest } from "../../../src/model/generated/types.ts";
import { BACKUP_RECORDS } from "../../../src/manager/volumes/backup-records.ts";
import { BackupsService } from "../../../src/wire/generated/services.ts";
import { rotateRoot } from "../../random-runs/roots-workload.ts";
import { backedUp } from "./backed-up.ts";

const MINUTE_MS = 60_000;

/** Adds the volume `near` on the node of data and wal, and `far` on another. Schedules a run every 5 minutes. */
async function withNeighbours(uploadMs: (name: string) => number) {
  const { scene, cluster, storage } = await backedUp();
  for (const [name, host] of Object.entries({ near: "w1", far: "w2" })) {
    await scene.addCopy(name, host);
    await scene.create(name, [name]);
  }
  storage.uploadMs = (url) => uploadMs(url.split("/").at(-1)!);
  const request = makeEnableBackupsRequest({ schedule: "*/5 * * * *" });
  await cluster.sim.finish(cluster.operator.call(BackupsService.Enable, request));
  const startMs = cluster.view((tx) => BACKUP_RECORDS.get(tx, "data")!.last!.timeMs);
  const record = (name: string) => cluster.view((tx) => BACKUP_RECORDS.get(tx, name));
  const timeOf = (name: string): number => record(name)?.last?.timeMs ?? 0;
  return { cluster, record, timeOf, isSaved: (name: string) => timeOf(name) > startMs };
}

test.serial(
  "backup schedule: a stuck volume stops neither the others nor the state, and then fails",
  async (t) => {
    const { cluster, record, timeOf, isSaved } = await withNeighbours((name) =>
      name === "data" ? 2 ** 30 : 0,
    );
    const others = ["near", "far", "(state)"];

    await cluster.sim.runUntil(() => others.every(isSaved), 20 * MINUTE_MS, "the other backups");
    const times = others.map(timeOf);
    await cluster.sim.runUntil(
      () => others.every((name, at) => timeOf(name) > times[at]!),
      12 * MINUTE_MS,
      "their next backups",
    );
    t.is(record("data")?.error, "");

    await cluster.sim.runUntil(() => record("data")?.error !== "", 35 * MINUTE_MS, "a failure");
    t.regex(record("data")!.error, /has not advanced for 30 minutes/);
  },
);

test.serial("backup schedule: nodes work in parallel, and each on one group", async (t) => {
  const { cluster, timeOf, isSaved } = await withNeighbours(() => MINUTE_MS);

  await cluster.sim.runUntil(() => ["data", "near", "far"].every(isSaved), 20 * MINUTE_MS);

  const [first = 0, second = 0] = [timeOf("data"), timeOf("near")].sort((a, b) => a - b);
  t.true(Math.abs(timeOf("far") - first) < MINUTE_MS);
  t.true(second - first >= MINUTE_MS);
});

test.serial("backups run: a missing image is a warning, and pruning continues", async (t) => {
  const { skein, storage } = await backedUp();
  await skein("backups enable --keep last=1");
  storage.stateWarning = "the leader lacks web:1";

  t.regex(await skein("backups run"), /^data, wal.*WARNING: .* incomplete: .* lacks web:1/s);

  t.is(storage.byUrl.get("/store/volumes/data")?.snapshots.length, 1);
  t.regex(await skein("backups ls"), /\(state\) is incomplete/);
  storage.stateWarning = "";
  await skein("backups run");
  t.notRegex(await skein("backups ls"), /WARNING/);
});

for (const [event, command] of [
  ["deleted", "volume rm --yes data"],
  ["forgotten", "volume forget --yes data"],
] as const) {
  test.serial(
    `retention: a successor does not prune the last backup of ${event} data`,
    async (t) => {
      const { scene, skein, storage } = await backedUp();
      await skein("backups enable --keep last=1");
      await skein("backups run");
      await scene.remove("db");
      if (event === "forgotten") scene.volumesOn("w1").remove("data");
      t.notRegex(await skein(command), /^Error/);
      await scene.create("db", ["data"]);

      for (const data of ["a", "b", "c"]) {
        scene.volumesOn(scene.hostOf("db")).write("data", data);
        await skein("backups run");
      }

      const { snapshots } = storage.byUrl.get("/store/volumes/data")!;
      t.deepEqual(
        snapshots.map(({ data }) => data),
        ["new", "c"],
      );
    },
  );
}

test.serial("backups: a root rotation is followed by one backup, without a schedule", async (t) => {
  const { cluster, storage } = await backedUp();
  const { sim, operator } = cluster;
  const count = (): number => storage.byUrl.get("/store/cluster")!.snapshots.length;
  await sim.advance(MINUTE_MS);
  t.is(count(), 1);

  await sim.finish(rotateRoot(operator, sim.fork("rotation")));
  await sim.runUntil(() => count() > 1, 5 * MINUTE_MS, "a backup");
  await sim.advance(MINUTE_MS);

  t.is(count(), 2);
  t.falsy(cluster.view((tx) => tx.clusters.all()[0]!.rootCa?.rootRotation));
});

test.serial("retention: a backup from a fast clock does not replace later ones", async (t) => {
  const { cluster, skein, storage, write, contents } = await backedUp();
  const stepClocks = (ms: number): void => {
    for (const machine of cluster.machines) machine.process?.clock.stepWall(ms);
  };
  await skein("backups enable --keep last=2");
  stepClocks(50 * MINUTE_MS);
  for (const data of ["fast", "fast", "a", "b", "c"]) {
    if (data === "a") stepClocks(-50 * MINUTE_MS);
    write(data);
    await skein("backups run");
  }

  const stored = storage.byUrl.get("/store/volumes/data")!.snapshots;
  t.deepEqual(
    stored.map(({ data }) => data),
    ["fast", "fast", "b", "c"],
  );
  const states = storage.byUrl.get("/store/cluster")!.snapshots;
  t.is(oldestFirst(states).at(-1), states.at(-1));
  write("damage");
  t.notRegex(await skein("volume restore --yes data wal"), /later backup/);
  t.regex(contents(), /data=c .*wal=c/);
});
