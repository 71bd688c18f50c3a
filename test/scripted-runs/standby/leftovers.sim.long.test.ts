import test from "ava";
import { messageOf } from "../../../src/base/errors.ts";
import { runStatus } from "../../board/cluster-board.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import type { SimCluster } from "../../simulator/cluster.ts";
import { largeScene } from "./fill-scene.ts";
import { VOLUMES } from "./ledger.ts";
import { RewindScene } from "./rewind-scene.ts";
import { Scene } from "./scene.ts";

const FREE = "skein volume rm --leftovers";

function poolCount({ machines }: SimCluster): number {
  return machines.reduce((sum, { engine }) => sum + engine.pools.byId.size, 0);
}

test.serial(
  "leftovers: after ten failovers and three undos, one command leaves two pools",
  async (t) => {
    const scene = await RewindScene.up();
    const { volumes, cluster } = scene;
    for (let count = 1; count <= 10; count++) {
      const { home } = scene;
      await scene.write(`lost ${count}`, 0);
      await volumes.lose(home);
      await volumes.recover(home);
      t.not(scene.home, home);
      if (count % 3 === 0)
        t.regex(await scene.restore(`--yes ${scene.at} data wal`), /Restored data/);
      await scene.write(`after ${count}`, 15_000);
      t.is((await runStatus(cluster)).code, 0, `status after failover ${count}`);
    }
    await cluster.sim.advance(120_000);
    t.is(poolCount(cluster), 12);
    t.regex(
      (await runStatus(cluster)).stdout,
      /^Nothing is wrong.*Note: Old data.*\n {2}skein volume rm --leftovers\n$/s,
    );

    const output = await runLine(cluster, FREE);

    t.is(output.match(/that a failover lost/g)?.length, 10 * VOLUMES.length);
    t.is(poolCount(cluster), 2);
    t.deepEqual(cluster.machines.flatMap(({ engine }) => engine.volumes.names).sort(), VOLUMES);
    t.is(scene.dataOn(scene.home), "after 10,after 10");
    t.notRegex((await runStatus(cluster)).stdout, /Note/);
    t.regex(await scene.restore(`--yes ${scene.at} data wal`), /Restored data/);
    t.is(scene.dataOn(scene.home), "good,good");
  },
);

test.serial("leftovers: a superseded pool does not block the move back", async (t) => {
  const scene = await Scene.up();
  const { volumes, home } = scene;
  await volumes.lose(home);
  await volumes.recover(home);
  const { data } = volumes.volumesOn(home).get("data")!;
  t.not((await scene.status()).hostname, home);

  t.is(await volumes.move("data", home), "");

  t.is(scene.home, home);
  // A plain move would leave another one.
  t.is((await volumes.volume("data"))?.copies.length, 1);
  const { keptAs } = (await volumes.volume("data"))!.openFailovers[0]!;
  t.is(volumes.volumesOn(home).get(keptAs)?.data, data);
});

test.serial("leftovers: a surviving copy is deleted, unless it is the last", async (t) => {
  const scene = await RewindScene.up();
  const { volumes, cluster } = scene;
  const { pools } = cluster.machine(await scene.standby()).engine;
  const [pool] = pools.byId.values();
  const id = "s".repeat(25);
  pools.byId.set(id, { hasVolumes: false, snapshots: new Map(pool!.snapshots) });
  await volumes.do(() => cluster.operator.scale("db", 0));
  const home = (await volumes.volume("data"))!.copies[0]!.hostname;
  await volumes.lose(home);

  t.regex(await runLine(cluster, `${FREE} --yes`), /stays: it may be the last good copy of data/);
  await volumes.recover(home);
  t.regex(
    await runLine(cluster, FREE).catch(messageOf),
    /surviving +s+ \(data, wal\).*Deleted s+/s,
  );

  t.false(pools.byId.has(id));
  t.is(poolCount(cluster), 2);
});

test.serial("leftovers: a standby that has missed a plain move keeps no copy", async (t) => {
  const { scene, home, standby, third } = await largeScene(1);
  const { pools } = scene.machine(standby).engine;
  const [id] = pools.byId.keys();
  scene.machine(standby).losePower();
  await scene.advance(5_000);
  t.is(await scene.volumes.move("data", third), "");
  await scene.volumes.lose(home.name);

  await scene.volumes.recover(standby);
  await scene.advance(120_000);

  t.false(pools.byId.has(id!));
  t.like(await scene.status(), { hostname: standby, state: "current" });
});
