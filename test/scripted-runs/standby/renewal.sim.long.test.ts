import test, { type ExecutionContext } from "ava";
import { standbyRecordOf } from "../../../src/manager/volumes/core/standby.ts";
import { volumeView } from "../../../src/manager/volumes/volume-records.ts";
import { boardOf } from "../../board/cluster-board.ts";
import { never } from "../../board/scene.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { featuresOf } from "../../simulator/releases.ts";
import { Scene } from "./scene.ts";

/** The home has sent differences under 0.4.0, and is upgraded. */
async function upgradedScene(t: ExecutionContext) {
  const scene = await Scene.up();
  const { cluster } = scene.volumes;
  const home = scene.machine(scene.volumes.hostOf("db"));
  const standby = scene.machine((await scene.status()).hostname);
  const isExact = () => cluster.view((tx) => standbyRecordOf(volumeView(tx), "data")?.isExact);
  const advice = async () =>
    JSON.stringify((await cluster.sim.finish(boardOf(cluster).risks(never))).advice ?? []);
  t.true(isExact());
  for (const features of [featuresOf("0.4.0"), home.features]) {
    home.features = features;
    home.kill();
    home.start();
    await scene.advance(60_000);
    t.false(isExact());
  }
  return { scene, cluster, home, standby, isExact, advice };
}

for (const occasion of ["ten minutes", "a move"])
  test.serial(`renewal: an upgraded home sends all data again, after ${occasion}`, async (t) => {
    const { scene, cluster, isExact, advice } = await upgradedScene(t);

    if (occasion === "a move") await runLine(cluster, "skein volume move data");
    await scene.advance(occasion === "a move" ? 20_000 : 600_000);

    t.true(isExact());
    t.notRegex(await advice(), /old-copy/);
    t.like(await scene.status(), { state: "current", problem: "" });
  });

test.serial(
  "renewal: without room, rounds continue and risks lists the copy, until there is room",
  async (t) => {
    const { scene, standby, isExact, advice } = await upgradedScene(t);
    standby.engine.pools.isTight = true;

    await scene.advance(600_000);
    t.like(await scene.status(), { state: "current", hostname: standby.name });
    t.regex(await advice(), /old-copy:data/);

    standby.engine.pools.isTight = false;
    await scene.advance(600_000);
    t.true(isExact());
  },
);

test.serial(
  "renewal: without room, a move is refused, and one to another node works",
  async (t) => {
    const { scene, cluster, home, standby, isExact } = await upgradedScene(t);
    standby.engine.pools.isTight = true;

    await t.throwsAsync(runLine(cluster, "skein volume move data"), {
      message: /may lack pages.*its disk is full.*skein volume move data NODE/,
    });
    t.is(scene.volumes.hostOf("db"), home.name);

    const third = cluster.machines.find((each) => ![cluster.leader, home, standby].includes(each))!;
    await runLine(cluster, `skein volume move data ${third.name}`);
    await scene.advance(20_000);
    t.is(scene.volumes.hostOf("db"), third.name);
    t.true(isExact());
  },
);

test.serial("renewal: the old copy is deleted, even if the move ends first", async (t) => {
  const { scene, cluster, standby } = await upgradedScene(t);
  const { pools } = standby.engine;
  const usedId = () => cluster.view((tx) => standbyRecordOf(volumeView(tx), "data")?.poolId);
  const oldId = usedId();
  pools.isBusy = (id) => id === oldId && usedId() !== oldId;

  await runLine(cluster, "skein volume move data");
  pools.isBusy = () => false;
  await scene.advance(60_000);

  t.deepEqual((await scene.volumes.volume("data"))?.survivors, []);
  t.is(pools.byId.size, 1);
});
