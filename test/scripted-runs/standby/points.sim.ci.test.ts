import test from "ava";
import { LABELS } from "../../../src/model/labels/table.ts";
import { volumeHistoryMetrics } from "../../../src/node/monitor/volume-history-metrics.ts";
import { databaseSpec } from "./ledger.ts";
import { pointsOf } from "./points.ts";
import { Scene } from "./scene.ts";

test("points: a volume with a standby has them on both nodes, and they survive a failover", async (t) => {
  const scene = await Scene.up();
  await scene.advance(140_000);
  const [before, { nodeId, hostname }] = [await pointsOf(scene), await scene.status()];
  t.deepEqual(
    before.map(({ nodeIds }) => nodeIds.length),
    [2, 2, 2],
  );
  t.regex(await scene.volumes.explain("db"), /Volume data has points since/);
  const [count] = scene.volumes.cluster.view((tx) => volumeHistoryMetrics(tx, 10));
  t.regex(JSON.stringify(count), /"data"\}\D+3/);

  await scene.volumes.lose(scene.home);
  await scene.advance(20_000);

  t.is(scene.home, hostname);
  const { nodeId: successorId } = await scene.status();
  const after = await pointsOf(scene);
  t.deepEqual(
    after.slice(0, 3),
    before.map((each) => ({ ...each, nodeIds: [nodeId, successorId] })),
  );
  t.like((await scene.volumes.volume("data"))?.history, { count: 4, oldestMs: before[0]!.takenMs });
});

test("points: none is lost with the standby after the home was cut off when one was due", async (t) => {
  const scene = await Scene.up(databaseSpec("manual"));
  const { sim, network, machines } = scene.volumes.cluster;
  const pools = () => machines.flatMap(({ engine }) => [...engine.pools.byId.values()]);
  const onDisks = (): readonly string[] => [
    ...new Set(pools().flatMap(({ points }) => [...(points?.keys() ?? [])])),
  ];
  await scene.advance(30_000);
  const count = onDisks().length;
  await sim.runUntil(() => onDisks().length > count, 60_000, "the next point");
  await scene.advance(58_000);
  scene.isolate(scene.home);
  await scene.advance(10_000);
  network.links.heal();
  await scene.advance(20_000);
  const before = onDisks();

  await scene.volumes.setLabels("db", { [LABELS.history.key]: "1d" });
  await scene.advance(150_000);

  t.is(pools().length, 1);
  t.deepEqual(
    before.filter((id) => !onDisks().includes(id)),
    [],
  );
});
