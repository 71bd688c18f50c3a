import test from "ava";
import { isReplacedName } from "../../../../src/model/task/replaced-name.ts";
import { SharedCluster, plain } from "../../../manager/access/shared-cluster.ts";
import { append, dataOf } from "./releases/undo-scene.ts";

async function openShop(): Promise<SharedCluster> {
  const shop = await SharedCluster.up();
  const db = plain({ volumes: ["db:/db"], "x-skein": { standby: "auto" } });
  const web = plain({ volumes: ["cache:/cache"] });
  shop.write({ db, web }, { volumes: { db: {}, cache: {} } });
  return shop;
}

async function deploy(shop: SharedCluster, text: string): Promise<void> {
  await shop.must("admin", "up");
  await shop.cluster.sim.advance(15_000);
  append(shop, text);
}

function keptData({ cluster }: SharedCluster): readonly string[] {
  return cluster.machines
    .flatMap(({ engine: { volumes } }) =>
      volumes.names.filter(isReplacedName).map((name) => volumes.get(name)!.data),
    )
    .sort();
}

test.serial("down -v: a pool's data is kept, and the next up starts empty", async (t) => {
  await using shop = await openShop();
  await deploy(shop, "order");

  const text = await shop.must("admin", "down -v");

  const [, kept] = /volume export (\S+) \| skein volume import --node \w+ --replace shop_db\n/.exec(
    text,
  )!;
  t.notRegex(text, /data of shop_cache/);
  t.deepEqual(keptData(shop), ["order;"]);
  await deploy(shop, "new");
  t.is(dataOf(shop), "new;");
  await shop.must("admin", `volume rm --yes ${kept}`);
  t.deepEqual([keptData(shop), dataOf(shop)], [[], "new;"]);
});

test.serial("down -v: its data is still a leftover after an export", async (t) => {
  await using shop = await openShop();
  await deploy(shop, "order");
  const [, kept] = /volume export (\S+)/.exec(await shop.must("admin", "down -v"))!;

  await shop.must("admin", `volume export ${kept}`);
  await shop.cluster.sim.advance(5000);

  t.regex(await shop.must("admin", "volume rm --leftovers --yes"), /what down -v removed/);
  t.deepEqual(keptData(shop), []);
});

test.serial("down -v: a deployer's repetitions leave the first and the latest data", async (t) => {
  await using shop = await openShop();
  for (const text of ["a", "b", "c"]) {
    await deploy(shop, text);
    await shop.must("deployer", "down -v");
  }
  await shop.cluster.sim.advance(65_000);

  t.deepEqual(keptData(shop), ["a;", "c;"]);
  const listed = await shop.must("admin", "volume rm --leftovers --yes");
  t.regex(listed, /what down -v removed, kept until /);
  t.deepEqual(keptData(shop), []);
  await shop.cluster.sim.advance(15_000);
  t.true(shop.cluster.machines.every(({ engine }) => engine.pools.byId.size === 0));
});

test.serial("down -v: a day ends its data, and no other leftover", async (t) => {
  await using shop = await openShop();
  const { sim, machines } = shop.cluster;
  await deploy(shop, "a");
  const { volumes } = shop.cluster.machine(shop.scene.hostOf("shop_db")).engine;
  volumes.create("shop_db.replaced-00000000", true, "restored");
  await shop.must("admin", "down -v");
  const skip = async (hours: number): Promise<void> => {
    for (const each of machines) each.process?.clock.stepWall(hours * 3_600_000);
    await sim.advance(35_000);
  };

  await skip(23);
  t.deepEqual(keptData(shop), ["a;", "restored"]);
  await skip(1);
  t.deepEqual(keptData(shop), ["restored"]);
});

test.serial("down -v: its data gives way to a pool that lacks room", async (t) => {
  await using shop = await openShop();
  await deploy(shop, "a");
  const home = shop.scene.hostOf("shop_db");
  await shop.must("admin", "down -v");
  shop.cluster.machine(home).engine.pools.refusal = "its disk has no room for a pool";
  const deployTo = { placement: { constraints: [`node.hostname==${home}`] } };
  const db = plain({ volumes: ["db:/db"], deploy: deployTo, "x-skein": { history: "1d" } });
  shop.write({ db }, { volumes: { db: {} } });

  await shop.run("admin", "up");
  await shop.cluster.sim.advance(90_000);

  t.deepEqual(keptData(shop), []);
});

test.serial("down -v: the standby of a lost home goes only on its own command", async (t) => {
  await using shop = await SharedCluster.up();
  const db = plain({ volumes: ["db:/db"], "x-skein": { standby: "manual" } });
  shop.write({ db }, { volumes: { db: {} } });
  await deploy(shop, "order");
  await shop.cluster.sim.advance(15_000);
  const home = shop.scene.hostOf("shop_db");
  await shop.scene.lose(home);
  await shop.must("admin", `node rm --force ${home}`);

  t.regex((await shop.run("admin", "down -v")).text, /run "skein volume failover shop_db" first/);
  await shop.must("admin", "volume failover --yes shop_db");
  await shop.must("admin", "down -v");

  t.deepEqual(keptData(shop), ["order;"]);
});
