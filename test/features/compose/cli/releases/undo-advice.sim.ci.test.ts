import test from "ava";
import { plain, type SharedCluster } from "../../../../manager/access/shared-cluster.ts";
import { web } from "../../readiness/site.ts";
import { append, dataOf, openShop, write } from "./undo-scene.ts";

function wallTime({ cluster }: SharedCluster): string {
  return new Date(cluster.machine("m1").process!.clock.wallMs()).toISOString();
}

test.serial("undo: the printed time finds the point, and a restore lets it repeat", async (t) => {
  await using shop = await openShop();
  write(shop, "2");
  await shop.must("admin", "up");
  append(shop, "late");
  await shop.cluster.sim.advance(70_000);
  const lateAt = wallTime(shop);
  const [, printed] = /writes from (\S+)/.exec(await shop.must("admin", "rollback --data --yes"))!;

  await shop.must("admin", `volume restore shop_db --yes --at ${lateAt}`);
  t.is(dataOf(shop), "V=1;order;V=2;late;");
  await shop.must("admin", "rollback --data --yes");
  t.is(dataOf(shop), "V=1;order;");

  append(shop, "more");
  t.regex((await shop.run("admin", "rollback --data --yes")).text, /already rolled back/);
  await shop.must("admin", `volume restore shop_db --yes --at ${printed}`);
  t.is(dataOf(shop), "V=1;order;");
});

test.serial("undo: after a run without a release, the advice undoes it", async (t) => {
  await using shop = await openShop();
  write(shop, "2");
  await shop.must("admin", "compose run -d web");

  const { text } = await shop.run("admin", "rollback --data --yes --to 1");
  await shop.must("admin", `${/"skein (volume restore .*)"/.exec(text)![1]} --yes`);

  t.is(dataOf(shop), "V=1;order;");
});

test.serial("undo: it stops a container of compose run", async (t) => {
  const more = { backfill: plain({ profiles: ["tools"] }) };
  await using shop = await openShop(more);
  write(shop, "2", { more });
  await shop.must("admin", "up");
  await shop.must("admin", "compose run -d backfill");
  const runs = (): number =>
    shop.cluster.machines
      .flatMap(({ engine }) => engine.running)
      .filter(({ task }) => task.serviceAnnotations.name.includes("backfill")).length;
  await shop.cluster.sim.advance(5000);
  t.is(runs(), 1);

  await shop.must("admin", "rollback --data --yes");
  await shop.cluster.sim.advance(30_000);

  t.is(runs(), 0);
});

test.serial("undo: it keeps the writes since a release that was rolled back", async (t) => {
  const site = (command: string): object => ({ site: web(command) });
  await using shop = await openShop(site("serve 0"));
  write(shop, "1", { more: site("sleep 100 3") });
  t.regex((await shop.run("admin", "up")).text, /was rolled back/);
  await shop.cluster.sim.advance(10_000);
  append(shop, "later");
  write(shop, "2", { more: site("serve 0") });
  await shop.must("admin", "up");

  t.regex(await shop.must("admin", "rollback --data --yes"), /To undo them too, then run/);
  t.is(dataOf(shop), "V=1;order;later;");
});

test.serial("undo: a host that cannot stop a container delays it only briefly", async (t) => {
  await using shop = await openShop({ agent: plain({ deploy: { mode: "global" } }) });
  write(shop, "2", { more: { agent: plain({ deploy: { mode: "global" } }) } });
  await shop.must("admin", "up");
  const busy = [shop.scene.hostOf("shop_db"), shop.scene.hostOf("shop_web"), "m1"];
  const { engine } = shop.cluster.machines.find(({ name }) => !busy.includes(name))!;
  engine.setHung(true);

  await shop.run("admin", "rollback --data --yes --wait-timeout 60");

  t.is(dataOf(shop), "V=1;order;");
});

test.serial("undo: the up that repeats a migration has a point of its own", async (t) => {
  await using shop = await openShop();
  await shop.cluster.sim.advance(70_000);
  const before = wallTime(shop);
  await shop.cluster.sim.advance(2000);
  write(shop, "2");
  await shop.must("admin", "up");
  await shop.must("admin", `volume restore shop_db --yes --at ${before}`);
  append(shop, "later");
  await shop.must("admin", "up");
  t.is(dataOf(shop), "V=1;order;later;V=2;");

  await shop.must("admin", "rollback --data --yes");

  t.is(dataOf(shop), "V=1;order;later;");
});

test.serial("undo: after a tool's run, the advice returns the writes since", async (t) => {
  const more = { psql: plain({ profiles: ["tools"], entrypoint: ["sleep", "100", "0"] }) };
  await using shop = await openShop(more);
  await shop.must("admin", "compose run -d psql");
  await shop.cluster.sim.advance(5000);
  append(shop, "later");
  write(shop, "2", { more });
  await shop.must("admin", "up");

  const text = await shop.must("admin", "rollback --data --yes");
  const points = await shop.must("admin", /"skein (volume history .*)"/.exec(text)![1]!);
  const at = points.match(/^\S+(?=.* {3}2 {3})/gm)!.at(-1)!;
  await shop.must("admin", `volume restore shop_db --yes --at ${at}`);

  t.is(dataOf(shop), "V=1;order;later;");
});

test.serial("a migration is due again after a choice of the former home", async (t) => {
  await using shop = await openShop();
  const former = shop.scene.hostOf("shop_db");
  await shop.cluster.sim.advance(20_000);
  await shop.scene.lose(former);
  await shop.cluster.sim.advance(30_000);
  write(shop, "2");
  await shop.must("admin", "up");
  await shop.scene.recover(former);

  await shop.must("admin", "compose stop");
  await shop.must("admin", `volume choose shop_db ${former} --yes`);
  await shop.must("admin", "up");

  t.is(dataOf(shop), "V=1;order;V=2;");
});
