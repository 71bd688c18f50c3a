import test from "ava";
import { clusterName } from "../../../../src/features/compose/cli/data/host-paths.ts";
import { plain, type SharedCluster, killedAfter } from "../../../manager/access/shared-cluster.ts";
import { LINE, openCluster } from "./cover-scene.ts";

const PATH = "/srv/data";
const VOLUME = `${clusterName("shop", PATH)}.dir`;
const db = plain({ volumes: [`${PATH}:/data`] });

async function beforeLine(): Promise<SharedCluster> {
  const shop = await openCluster();
  shop.scene.volumesOn("m1").setPath(PATH, "old");
  shop.write({ db });
  await shop.must("admin", "up");
  shop.write({ db }, LINE);
  return shop;
}

test.serial(
  "conversion: the service runs during the copy, which needs its room once",
  async (t) => {
    await using shop = await beforeLine();
    const { scene, cluster } = shop;
    const volumes = scene.volumesOn("m1");
    cluster.sim.sizes.set(PATH, 4e9, 1e6);
    volumes.freeBytes = 10e9;

    await shop.run("admin", "up --yes", { onCall: killedAfter("/BeginCutover") });
    await cluster.sim.advance(30_000);
    t.deepEqual([scene.hostsOf("shop_db"), volumes.has(VOLUME)], [["m1"], false]);
    volumes.setPath(PATH, "old, new");
    await cluster.sim.advance(30_000);

    t.deepEqual([scene.hostsOf("shop_db"), volumes.get(VOLUME)?.data], [["m1"], "old, new"]);
    t.truthy(volumes.get(VOLUME)?.poolId);
  },
);

for (const change of ["joins", "leaves"])
  test.serial(`conversion: a large directory that ${change} a pool delays no round`, async (t) => {
    await using shop = await openCluster();
    const { scene, cluster } = shop;
    const volumes = scene.volumesOn("m1");
    const inside = plain({ image: "app.invalid/files:1", volumes: ["/srv/files:/files"] });
    const outside = { ...inside, "x-skein": { standby: "off", history: "off" } };
    const isJoining = change === "joins";
    for (const path of [PATH, "/srv/files"]) volumes.setPath(path, "old");
    shop.write({ db, files: isJoining ? outside : inside }, LINE);
    await shop.must("admin", "up --yes");
    await cluster.sim.advance(60_000);
    cluster.sim.sizes.set("/srv/files", 10e9, 1e6);
    shop.write({ db, files: isJoining ? inside : outside }, LINE);

    await shop.run("admin", "up --yes", { onCall: killedAfter("/BeginCutover") });

    for (let step = 0; step < 60; step++) {
      volumes.write(VOLUME, `${step};`);
      await cluster.sim.advance(5_000);
      t.true(cluster.sim.wallMs - (await scene.volume(VOLUME))!.standby!.copiedMs < 14_000);
    }
    const converted = volumes.get(`${clusterName("shop", "/srv/files")}.dir`);
    t.is(converted?.poolId, isJoining ? volumes.get(VOLUME)?.poolId : undefined);
  });

test.serial("conversion: without a pool, up fails and the path stays", async (t) => {
  await using shop = await beforeLine();
  shop.cluster.machine("m1").engine.pools.isTight = true;

  t.regex((await shop.run("admin", "up --yes")).text, /cannot move the data: m1: its disk is full/);

  t.is(shop.scene.volumesOn("m1").paths.get(PATH), "old");
  t.deepEqual(shop.scene.hostsOf("shop_db"), ["m1"]);
});

test.serial("conversion: a first deployment's directories and volumes share a pool", async (t) => {
  await using shop = await openCluster();
  const volumes = shop.scene.volumesOn("m1");
  for (const path of [PATH, "/srv/files"]) volumes.setPath(path, "old");
  const services = {
    queue: plain({ image: "app.invalid/queue:1", volumes: ["/srv/new:/data"] }),
    db: { ...db, depends_on: ["queue"] },
    web: plain({ image: "app.invalid/web:1", volumes: ["/srv/files:/data"], depends_on: ["db"] }),
  };
  shop.write(services, LINE);

  await shop.must("admin", "up --yes");

  const { poolId } = volumes.get(VOLUME)!;
  t.truthy(poolId);
  t.deepEqual(
    volumes.names.map((name) => volumes.get(name)?.poolId),
    [poolId, poolId, poolId],
  );
});

for (const afterMs of [1_000, 3_500]) {
  test.serial(`conversion: the leader finishes after a power cut at ${afterMs} ms`, async (t) => {
    await using shop = await beforeLine();
    const { scene, cluster } = shop;
    await shop.run("admin", "up --yes", { onCall: killedAfter("/BeginCutover") });
    await cluster.sim.advance(afterMs);

    await scene.lose("m1");
    await scene.recover("m1");
    await cluster.sim.advance(30_000);

    t.deepEqual(
      [scene.hostsOf("shop_db"), scene.volumesOn("m1").get(VOLUME)?.data],
      [["m1"], "old"],
    );
  });
}
