import test from "ava";
import { isServing } from "../../../../../src/manager/orchestrator/task-order.ts";
import { SharedCluster, plain } from "../../../../manager/access/shared-cluster.ts";
import { fateByCommand } from "../../../../simulator/fate.ts";

const MEMBERS = ["pg1", "pg2", "pg3"];

function write(shop: SharedCluster, V: string): void {
  const member = (key: string): object =>
    plain({ entrypoint: ["healthy", "2000"], environment: { V }, volumes: [`${key}:/data`] });
  shop.write(Object.fromEntries(MEMBERS.map((key) => [key, member(key)])), {
    volumes: Object.fromEntries(MEMBERS.map((key) => [key, {}])),
  });
}

async function openShop(): Promise<SharedCluster> {
  const shop = await SharedCluster.up();
  write(shop, "1");
  await shop.must("admin", "up");
  write(shop, "2");
  return shop;
}

test.serial("members: up and rollback replace one at a time", async (t) => {
  await using shop = await openShop();
  const { cluster } = shop;
  let fewest = MEMBERS.length;
  const count = (): void => {
    cluster.sim.schedule(100, count);
    fewest = Math.min(
      fewest,
      cluster.view((tx) => tx.tasks.all().filter(isServing).length),
    );
  };
  count();

  t.regex(await shop.must("admin", "up"), /pg3 +waiting for pg2/);
  t.deepEqual(shop.container("shop_pg3")?.env, ["V=2"]);
  await shop.must("admin", "rollback");

  t.deepEqual(shop.container("shop_pg3")?.env, ["V=1"]);
  t.is(fewest, 2);
});

test.serial("members: if one is unhealthy, none waits for another", async (t) => {
  await using shop = await openShop();
  for (const { engine } of shop.cluster.machines) {
    engine.fateOf = (task) =>
      task.spec.container!.env.includes("V=1") ? { healthyAfterMs: 1e7 } : fateByCommand(task);
    for (const { task } of engine.running)
      if (task.serviceAnnotations.name === "shop_pg3") engine.stop(task.id);
  }
  await shop.cluster.sim.advance(10_000);

  t.notRegex(await shop.must("admin", "up"), /waiting for pg/);
});

test.serial(
  "members: a repeated up gives no second one the change that broke the first",
  async (t) => {
    await using shop = await openShop();
    for (const { engine } of shop.cluster.machines)
      engine.fateOf = (task) =>
        task.spec.container!.env.includes("V=2") ? { healthyAfterMs: 1e7 } : fateByCommand(task);

    for (let turn = 0; turn < 2; turn++) t.is((await shop.run("admin", "up")).code, 1);

    t.deepEqual(shop.container("shop_pg2")?.env, ["V=1"]);
    write(shop, "3");
    t.regex(await shop.must("admin", "up"), /pg2 +waiting for pg1/);
  },
);
