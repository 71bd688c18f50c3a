import test from "ava";
import { standbyMetrics } from "../../../src/node/monitor/standby-metrics.ts";
import { Shop } from "./shop.ts";

const SMALL = { managers: 1, workers: 2 };

test.serial("confirm: a power cut of the home loses no confirmed write", async (t) => {
  const shop = await Shop.up(SMALL);
  const { cluster, home, standby, orders } = shop;
  const close = shop.open(200);
  await cluster.sim.advance(5_000);
  const slow = shop.visit({ workMs: 28_000 });

  home.losePower();
  close();

  t.is(await shop.outcomeOf(slow), "aborted");
  t.is(shop.home, standby);
  orders.check();
  const outcomes = new Set(shop.visits.map(({ outcome }) => outcome));
  t.deepEqual(outcomes, new Set(["confirmed", "aborted"] as const));
});

test.serial("confirm: without the standby, replies leave and nothing fails over", async (t) => {
  const shop = await Shop.up(SMALL);
  const { cluster, home, standby } = shop;

  standby.losePower();
  t.is(await shop.outcomeOf(shop.visit()), "confirmed");
  t.true(shop.isUnprotected);
  t.regex(
    JSON.stringify(cluster.view((tx) => standbyMetrics(tx, 10))),
    /"skein_volume_unprotected_timestamp_seconds"[^\]]*"volume":/,
  );
  home.losePower();
  standby.start();
  await cluster.sim.advance(40_000);

  t.is(shop.home, home);
  t.regex(shop.record?.failoverObstacle ?? "", /visitors saw confirmed/);
});
