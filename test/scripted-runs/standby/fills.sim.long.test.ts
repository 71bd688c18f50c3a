import test from "ava";
import { standbyRecordOf } from "../../../src/manager/volumes/core/standby.ts";
import { volumeView } from "../../../src/manager/volumes/volume-records.ts";
import { VolumesService } from "../../../src/wire/generated/services.ts";
import { featuresOf } from "../../simulator/releases.ts";
import { shutDown } from "../../simulator/shut-down.ts";
import { largeScene } from "./fill-scene.ts";
import { runLine } from "../../features/volumes/command-line.ts";

const HOUR_MS = 3_600_000;

test.serial("fill: the standby stays current during a move that copies for an hour", async (t) => {
  const { scene, cluster, home, third, wholeCopies, watchLag } = await largeScene(3_600);
  const request = { name: "data", nodeId: scene.volumes.idOf(third), replace: false };
  const moved = cluster.operator.read(VolumesService.Move, request, 2 * HOUR_MS);

  t.true((await watchLag(HOUR_MS - 60_000)) < 10_000);
  t.is(scene.home, home.name);
  await scene.advance(300_000);
  await cluster.sim.finish(moved);

  t.deepEqual([scene.home, scene.ledger.losses, wholeCopies.length], [third, [], 1]);
});

test.serial("fill: a home that dies during a renewal fails over", async (t) => {
  const { scene, home, standby, watchLag } = await largeScene(600);
  for (const features of [featuresOf("0.4.0"), home.features]) {
    home.features = features;
    home.kill();
    home.start();
    await scene.advance(60_000);
  }

  t.true((await watchLag(720_000)) < 10_000);
  t.like((await scene.status()).progress, { step: "replacing", hostname: standby });
  home.losePower();
  await scene.advance(30_000);

  t.is(scene.home, standby);
  t.true(scene.ledger.losses[0]! < 10);
  await scene.advance(60_000);
  t.is(scene.machine(standby).engine.pools.byId.size, 1);
});

test.serial("fill: the successor of a drained standby never has less than that", async (t) => {
  const { scene, cluster, standby, third, wholeCopies, poolCounts } = await largeScene(200);
  const times: number[] = [];
  cluster.witness((_commit, tx) => times.push(standbyRecordOf(volumeView(tx), "data")!.copiedMs));

  await runLine(cluster, `skein node update --availability drain ${standby}`);
  await scene.advance(100_000);
  t.regex(await scene.volumes.explain("db"), /drained/);
  await scene.advance(300_000);

  t.like(await scene.status(), { hostname: third, state: "current", problem: "" });
  t.deepEqual(
    times,
    times.toSorted((a, b) => a - b),
  );
  t.deepEqual([wholeCopies.length, poolCounts()], [1, [0, 1]]);
});

test.serial("fill: a new leader begins again, and the rounds delete the old pins", async (t) => {
  const { scene, cluster, home, standby, third, poolCounts } = await largeScene(120);
  await runLine(cluster, `skein node update --availability drain ${standby}`);
  await scene.advance(60_000);

  const leader = cluster.leader!;
  leader.kill();
  leader.start();
  await scene.advance(300_000);

  t.like(await scene.status(), { hostname: third, state: "current", problem: "" });
  t.deepEqual(poolCounts(), [0, 1]);
  t.true([...home.engine.pools.byId.values()][0]!.snapshots.size <= 2);
});

test.serial("fill: a home of 0.5.0 sends all data in one stream", async (t) => {
  const { scene, cluster, home, standby, third } = await largeScene(20);
  home.features = featuresOf("0.5.0");
  home.kill();
  home.start();
  await scene.advance(30_000);

  await runLine(cluster, `skein node update --availability drain ${standby}`);
  await scene.advance(60_000);

  t.like(await scene.status(), { hostname: third, state: "current", problem: "" });
});

test.serial("fill: a home that shuts down keeps no pin", async (t) => {
  const { scene, cluster, home, standby } = await largeScene(300);
  await runLine(cluster, `skein node update --availability drain ${standby}`);
  await scene.advance(30_000);

  await shutDown(cluster, home);

  t.is([...home.engine.pools.byId.values()][0]!.snapshots.size, 2);
});
