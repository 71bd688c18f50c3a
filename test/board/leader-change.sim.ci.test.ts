import test from "ava";
import { conditionOf } from "../../src/model/node/condition.ts";
import { readForWebhook } from "../../src/node/board/webhook-reading.ts";
import { runWebhook, type WebhookDeps } from "../../src/node/board/webhook.ts";
import { VolumeScene } from "../features/volumes/scene.ts";
import { SimCluster } from "../simulator/cluster.ts";
import { boardOf } from "./cluster-board.ts";
import { never } from "./scene.ts";

/** Runs the webhook on every manager. Returns the growing list of the posted titles. */
function receive(cluster: SimCluster): readonly string[] {
  const titles: string[] = [];
  for (const machine of cluster.machines) {
    const manager = cluster.managerOf(machine);
    if (!manager) continue;
    const { clock, log } = machine.process!;
    const board = boardOf(cluster, machine);
    const deps: WebhookDeps = {
      clock,
      log,
      read: (signal) => readForWebhook(manager, board, signal),
      send: async (body) => void titles.push((body as { title: string }).title),
    };
    void runWebhook(deps, never);
  }
  return titles;
}

test.serial("webhook: a new leader ends the problems that the former one posted", async (t) => {
  const cluster = await SimCluster.boot(1, { managers: 3, workers: 2 });
  const titles = receive(cluster);
  for (const name of ["w1", "w2"]) cluster.machine(name).losePower();
  await cluster.sim.advance(20_000);
  cluster.machine("w1").start();
  await cluster.sim.advance(10_000);

  cluster.leader!.losePower();
  await cluster.sim.advance(120_000);

  const about = (name: string): readonly string[] => titles.filter((each) => each.includes(name));
  t.deepEqual(about("w1"), ["w1 is down", "Ended: w1 is down"]);
  t.deepEqual(about("w2"), ["w2 is down", "w2 is down"]);
});

test.serial("webhook: a failover is posted once, while its former home is down", async (t) => {
  const scene = await VolumeScene.up();
  await scene.addCopy("data", "w1");
  await scene.create("db", ["data"], { labels: { "skein.standby": "auto" } });
  await scene.cluster.sim.advance(30_000);
  const titles = receive(scene.cluster);

  await scene.lose("w1");
  await scene.cluster.sim.advance(20_000);
  t.regex(titles.join(), /^w1 is down,data failed over from w1 to w.$/);
  await scene.recover("w1");
  t.deepEqual(titles.slice(2), ["Ended: w1 is down"]);
  await scene.cluster.sim.advance(600_000);
  t.regex(titles.slice(3).join(), /^Ended: data failed over from w1 to w.$/);
});

test.serial("risks: a manager without a leader refuses to predict", async (t) => {
  const cluster = await SimCluster.boot(1, { managers: 3, workers: 0 });
  const follower = cluster.machines.find((each) => each !== cluster.leader)!;
  const board = boardOf(cluster, follower);
  t.like(await cluster.sim.finish(board.risks(never)), { nodes: [{ keepsQuorum: true }] });

  for (const machine of cluster.machines) if (machine !== follower) machine.losePower();
  await cluster.sim.advance(10_000);

  await t.throwsAsync(cluster.sim.finish(board.risks(never)), { message: /has no leader/ });
});

test.serial("status: a new leader names the host whose tasks it has no report of", async (t) => {
  const scene = await VolumeScene.up();
  await scene.create("db", ["data"]);
  const { cluster } = scene;
  const host = scene.hostOf("db");
  const manager = cluster.leader!;
  const id = scene.idOf(host);
  const outlook = async () =>
    (await cluster.sim.finish(boardOf(cluster).overview(never))).summary.outlook;
  t.is(await outlook(), "");

  for (const each of [manager, cluster.machine(host)]) each.losePower();
  manager.start();
  const isAwaited = (): boolean =>
    !!cluster.leader && cluster.view((tx) => conditionOf(tx.nodes.get(id))) === "unknown";
  await cluster.sim.runUntil(isAwaited, 60_000, "the leader to await the host");

  t.is(await outlook(), `This may be out of date: the leader has no report from ${host} yet.`);
});
