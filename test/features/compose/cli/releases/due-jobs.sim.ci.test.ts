import test from "ava";
import { dataOf, openShop, write } from "./undo-scene.ts";
import {
  type SharedCluster,
  killedAfter,
  plain,
} from "../../../../manager/access/shared-cluster.ts";
import { problemsOf } from "../../../../board/cluster-board.ts";

async function dueTitles({ cluster }: SharedCluster): Promise<readonly string[]> {
  return (await problemsOf(cluster)).flatMap(({ title }) =>
    title.includes("is due") ? title : [],
  );
}

test.serial(
  "due jobs: after a restore to before a migration, status names it, and only up runs it",
  async (t) => {
    const done = { condition: "service_completed_successfully" };
    const assets = plain({ restart: "no", entrypoint: ["sleep", "100", "0"] });
    const more = { assets, cdn: plain({ depends_on: { assets: done } }) };
    await using shop = await openShop();
    write(shop, "2", { more });
    await shop.must("admin", "up");
    const [, time] = /^(\S+Z) .* {2}2 {2}/m.exec(
      await shop.must("admin", "volume history shop_db"),
    )!;

    await shop.must("admin", `volume restore shop_db --yes --at ${time}`);
    await shop.must("admin", "compose run -d web");

    t.is(dataOf(shop), "V=1;order;");
    t.deepEqual(await dueTitles(shop), ["The job migrate of shop is due again"]);
    t.regex(await shop.must("admin", "up"), /assets +completed, unchanged/);
    t.is(dataOf(shop), "V=1;order;V=2;");
    t.deepEqual(await dueTitles(shop), []);
  },
);

test.serial(
  "due jobs: none after rollback --data, while the next up has not reached its job",
  async (t) => {
    await using shop = await openShop();
    write(shop, "2");
    await shop.must("admin", "up");
    await shop.must("admin", "rollback --data --yes");
    const db = plain({
      environment: { V: "3" },
      volumes: ["db:/db"],
      "x-skein": { standby: "auto" },
    });
    write(shop, "3", { more: { db } });

    await shop.run("admin", "up", { onCall: killedAfter("/UpdateService") });

    t.is(dataOf(shop), "V=1;order;");
    t.deepEqual(await dueTitles(shop), []);
  },
);

test.serial("due jobs: a failover right after a migration keeps it", async (t) => {
  await using shop = await openShop();
  write(shop, "2");
  await shop.run("deployer", "up", { onCall: killedAfter("/AwaitStandbys") });
  t.deepEqual(shop.container("shop_web")?.env, ["V=1"]);

  await shop.scene.lose(shop.scene.hostOf("shop_db"));

  t.is(dataOf(shop), "V=1;order;V=2;");
  t.deepEqual(await dueTitles(shop), []);
});

test.serial(
  "due jobs: up warns if the standby lacks a migration, and repeats it after the failover",
  async (t) => {
    await using shop = await openShop();
    const home = shop.scene.hostOf("shop_db");
    const onCall = async (path: string): Promise<void> => {
      if (path.endsWith("/AwaitStandbys")) shop.cluster.machine(home).losePower();
    };
    write(shop, "2", {
      more: {
        web: plain({ depends_on: { migrate: { condition: "service_completed_successfully" } } }),
      },
    });

    t.regex(
      (await shop.run("admin", "up --yes", { onCall })).text,
      /could lose the writes of migrate/,
    );
    await shop.cluster.sim.advance(60_000);

    t.is(dataOf(shop), "V=1;order;");
    t.is((await dueTitles(shop)).length, 1);
    await shop.must("admin", "up --yes");
    t.is(dataOf(shop), "V=1;order;V=2;");
  },
);

test.serial("due jobs: a move to the host of an earlier failover keeps a migration", async (t) => {
  await using shop = await openShop();
  const former = shop.scene.hostOf("shop_db");
  await shop.cluster.sim.advance(20_000);
  await shop.scene.lose(former);
  await shop.cluster.sim.advance(30_000);
  await shop.scene.recover(former);
  await shop.must("admin", "volume rm --yes --superseded shop_db");
  write(shop, "2");
  await shop.must("admin", "up");

  await shop.must("admin", `volume move shop_db ${former}`);

  t.deepEqual(await dueTitles(shop), []);
  await shop.must("admin", "up");
  t.is(dataOf(shop), "V=1;order;V=2;");
});
