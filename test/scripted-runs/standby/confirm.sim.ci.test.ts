import test from "ava";
import {
  makeListClustersRequest,
  makeUpdateClusterRequest,
} from "../../../src/model/generated/types.ts";
import { ControlService, VolumesService } from "../../../src/wire/generated/services.ts";
import { runStatus } from "../../board/cluster-board.ts";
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

test.serial("confirm: a dead home that is still stored as ready confirms nothing", async (t) => {
  const shop = await Shop.up(SMALL);
  const { operator, sim } = shop.cluster;
  const listed = operator.call(ControlService.ListClusters, makeListClustersRequest());
  const { id, meta, spec } = (await sim.finish(listed)).clusters[0]!;
  const dispatcher = { ...spec.dispatcher!, heartbeatPeriod: { seconds: 15, nanos: 0 } };
  const change = { clusterId: id, clusterVersion: meta.version, spec: { ...spec, dispatcher } };
  await sim.finish(operator.call(ControlService.UpdateCluster, makeUpdateClusterRequest(change)));
  await sim.advance(60_000);
  const { home, standby } = shop;
  const visit = shop.visit();

  home.losePower();
  await sim.advance(120_000);

  t.not(visit.outcome, "confirmed");
  t.is(shop.home, standby);
});

test.serial(
  "confirm: after a forced failover, no write to the former home is confirmed",
  async (t) => {
    const shop = await Shop.up(SMALL);
    const { cluster, home, standby, volumes } = shop;
    shop.isolate(home);
    await cluster.sim.advance(5000);
    await volumes.do(() => cluster.operator.call(VolumesService.FailOver, { name: "db" }));
    t.is(shop.home, standby);

    t.is(await shop.outcomeOf(shop.visit()), "aborted");
    await cluster.sim.runUntil(() => volumes.hostsOf("db").includes(standby.name), 30_000, "db");
    t.is(await shop.outcomeOf(shop.visit()), "confirmed");
  },
);

/** Visitors keep writing, and each round with a change takes this long. */
async function busyShop(roundSeconds: number): Promise<Shop> {
  const shop = await Shop.up(SMALL);
  shop.home.engine.volumes.bytesPerSecond = 1e6;
  shop.cluster.sim.sizes.set("db", roundSeconds * 1e6, 1e9);
  shop.open(1000);
  return shop;
}

test.serial("confirm: the failover returns with the rounds, also if they are slow", async (t) => {
  const shop = await busyShop(14);
  const { cluster, home, standby } = shop;
  await cluster.sim.advance(10_000);
  shop.isolate(standby);
  await cluster.sim.advance(8_000);
  t.true(shop.isUnprotected);

  cluster.network.links.heal();
  await cluster.sim.advance(75_000);
  home.losePower();
  await cluster.sim.advance(30_000);

  t.is(shop.home, standby);
  shop.orders.check();
});

test.serial("confirm: status reports slow forms, until the rounds are quick", async (t) => {
  const shop = await busyShop(22);
  const { cluster } = shop;
  const status = async (): Promise<string> =>
    (await runStatus(cluster)).stdout.replace(/\s+/g, " ");

  await cluster.sim.advance(50_000);
  t.regex(await status(), /Forms wait for the standby of db.*the last one took 2\d s/);
  t.false(shop.isUnprotected);

  cluster.sim.sizes.set("db", 0);
  await cluster.sim.advance(30_000);
  t.notRegex(await status(), /Forms wait/);
});
