import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import { SimRepositories } from "../../simulator/repositories.ts";
import { runLine } from "../volumes/command-line.ts";
import { VolumeScene } from "../volumes/scene.ts";
import { backedUp } from "./backed-up.ts";

const DATA = "/store/volumes/data";

function savedIn(storage: SimRepositories): readonly string[] {
  return storage.byUrl.get(DATA)?.snapshots.map(({ data }) => data) ?? [];
}

function refuseAsFull(): never {
  throw new OperationalError("failedPrecondition", "no space left on device: enlarge the storage");
}

test.serial("backups run: after a full storage, it first prunes what has expired", async (t) => {
  const { skein, write, storage } = await backedUp();
  for (const rows of ["b", "c"]) {
    write(rows);
    await skein("backups run");
  }
  storage.onRequest = (action, { url }) =>
    action === "save" && url === DATA && savedIn(storage).length >= 3 && refuseAsFull();
  write("d");

  for (let run = 0; run < 2; run++)
    t.regex(await skein("backups run"), /data: failed: w1: no space/);
  t.deepEqual(savedIn(storage), ["old", "b", "c"]);

  await skein("backups enable --keep last=2");
  t.regex(await skein("backups run"), /data: pruning.*data: saved/s);
  t.deepEqual(savedIn(storage), ["c", "d"]);
});

test.serial(
  "backups run: a full storage keeps the backup that the saved state names",
  async (t) => {
    const { skein, write, storage } = await backedUp();
    await skein("backups enable --keep last=1");
    storage.onRequest = (action, { url }) =>
      action === "save" && url.endsWith("/cluster") && refuseAsFull();

    for (const rows of ["b", "c", "d"]) {
      write(rows);
      t.regex(await skein("backups run"), /\(state\): failed: no space/);
    }

    t.deepEqual(savedIn(storage), ["old", "c", "d"]);
  },
);

test.serial("backups run: starts again after the leader has lost its power", async (t) => {
  const scene = await VolumeScene.up(3);
  const { cluster } = scene;
  await scene.addCopy("data", "w1");
  await scene.create("db", ["data"]);
  await runLine(cluster, "skein backups enable /store --schedule off");
  scene.volumesOn("w1").write("data", "rows");
  const storage = SimRepositories.on(cluster.network);
  const leader = cluster.leader!;
  storage.onRequest = (action) => {
    if (action !== "save") return;
    storage.onRequest = undefined;
    leader.losePower();
  };
  const managers = cluster.managers.filter((each) => !each.status().leading);

  const output = await runLine({ sim: cluster.sim, managers }, "skein backups run");

  t.regex(output, /The leader has changed: starting again\n.*data: saved.*\(state\): saved/s);
  t.is(savedIn(storage).at(-1), "rows");
});
