import test from "ava";
import { outageOf } from "../../../src/manager/orchestrator/health/service-outage.ts";
import { stopDaemon } from "../../simulator/shut-down.ts";
import { GatedSite } from "./gated-site.ts";

test.serial("stopped engine: for 40 s, the database keeps its traffic and its home", async (t) => {
  const site = await GatedSite.up();

  site.home.engine.setDown(true);
  await site.advance(33_000);
  for (let second = 33; second < 40; second++) {
    t.true(site.isLastResort);
    t.falsy(site.cluster.view((tx) => outageOf(tx, tx.services.byName("db")!)));
    await site.advance(1_000);
  }
  site.home.engine.setDown(false);
  await site.advance(120_000);

  t.true(site.hasAlwaysAnswered);
  t.deepEqual(site.volumes.hostsOf("db"), [site.home.name]);
});

test.serial("stopped engine: if it stays away, the failover loses no write", async (t) => {
  const site = await GatedSite.up();

  site.home.engine.setDown(true);
  await site.advance(60_000);

  t.deepEqual([site.ledger.failovers.length, site.ledger.losses], [1, []]);
});

test.serial("stopped engine: the traffic ends if the standby takes no writes", async (t) => {
  const site = await GatedSite.up();
  const standby = await site.standby();

  site.home.engine.setDown(true);
  await site.advance(32_000);
  standby.engine.pools.refusal = "its disk is full";
  await site.advance(8_000);

  t.false(site.isLastResort);
});

test.serial("stopped skeind: the database keeps its traffic, unlike after a crash", async (t) => {
  const site = await GatedSite.up();

  await stopDaemon(site.cluster, site.home);
  await site.advance(25_000);
  t.true(site.isLastResort);
  site.home.start();
  await site.advance(120_000);
  t.true(site.hasAlwaysAnswered);

  site.home.kill();
  await site.advance(10_000);
  t.false(site.isLastResort);
});
