import test from "ava";
import { ORIGIN } from "../../src/manager/replicated-store/records/origin-record.ts";
import { alertsOf } from "../../src/manager/replicated-store/records/alert-records.ts";
import type { WriteTx } from "../../src/manager/store/store.ts";
import { pauseWriter } from "../../src/manager/volumes/writer-records.ts";
import { WriterState_Pause } from "../../src/model/generated/types.ts";
import { runLine } from "../features/volumes/command-line.ts";
import { featuresOf } from "../simulator/releases.ts";
import { AlertsScene, CHAT, MONITOR } from "./alerts-scene.ts";

const OTHER = "https://other.test/SECRET";
const GONE = { status: 404, error: "status 404" };

function write({ cluster }: AlertsScene, change: (tx: WriteTx) => void): Promise<void> {
  return cluster.sim.finish(cluster.managerOf(cluster.leader!)!.store.update(change));
}

test.serial("alerts: bad input or a failed test changes nothing, and quotes no URL", async (t) => {
  const scene = await AlertsScene.up();
  await scene.set({ url: CHAT });
  scene.refusals.set(MONITOR, GONE);

  for (const [targets, message] of [
    [{}, /URL: give one/],
    [{ url: "chat.test/SECRET" }, /URL: use http/],
    [{ url: "ftp://me:SECRET@chat.test/" }, /URL: use http/],
    [{ pingUrl: CHAT + "x".repeat(2048) }, /ping URL: .* 2048/],
    [{ pingUrl: CHAT, pingSeconds: 9 }, /between 10 seconds/],
    [{ pingSeconds: 60 }, /give a ping URL too/],
    [{ url: OTHER, pingUrl: MONITOR }, /test ping failed: status 404\. Nothing was changed/],
  ] as const) {
    const error = await scene.set(targets);
    t.regex(error, message);
    t.notRegex(error, /SECRET/);
  }
  for (const name of ["m1", "m2", "m3"]) scene.offline.add(name);
  await t.throwsAsync(runLine(scene.cluster, `skein alerts set ${OTHER}`), {
    message: /test post failed: no answer/,
  });

  t.like(scene.cluster.view(alertsOf), { url: CHAT, pingUrl: "" });
});

test.serial("alerts: a dead receiver is a risk, and delays no other receiver", async (t) => {
  const scene = await AlertsScene.up(OTHER);
  await scene.set({ url: CHAT });
  scene.refusals.set(CHAT, { ...GONE, retryAfter: "600" });
  scene.cluster.machine("w1").losePower();

  t.deepEqual(await scene.received(OTHER, 60), ["m1: w1 is down"]);
  t.deepEqual(await scene.received(CHAT), ["m1: This is a test", "m1: w1 is down"]);
  t.deepEqual(await scene.risks(), ["undelivered-alerts"]);
  t.regex(await runLine(scene.cluster, "skein alerts ls"), /latest post failed: status 404/);

  scene.refusals.clear();
  await runLine(scene.cluster, "skein swarm alerts test");
  t.deepEqual(await scene.risks(), []);
});

test.serial("alerts: equal URLs get one post, and a new URL gets the open problems", async (t) => {
  const scene = await AlertsScene.up(CHAT);
  await scene.set({ url: CHAT });
  scene.cluster.machine("w1").losePower();
  t.deepEqual(await scene.received(CHAT, 30), ["m1: This is a test", "m1: w1 is down"]);

  await scene.set({ url: OTHER });

  t.deepEqual(await scene.received(OTHER, 30), ["m1: This is a test", "m1: w1 is down"]);
  t.is(
    scene.cluster.view((tx) => tx.secrets.size),
    1,
  );
});

test.serial("alerts: only the first post waits for a leader without internet", async (t) => {
  const scene = await AlertsScene.up(CHAT);
  scene.offline.add("m1").add("m2");
  scene.cluster.machine("w1").losePower();
  t.deepEqual(await scene.received(CHAT, 35), ["m3: w1 is down"]);

  scene.cluster.machine("m2").losePower();

  t.regex((await scene.received(CHAT, 15)).join(), /^m3: /);
});

test.serial("ping: it outlasts an election, and ends with the quorum", async (t) => {
  const scene = await AlertsScene.up();
  await scene.set({ url: CHAT, pingUrl: MONITOR });
  await scene.received(MONITOR, 10);
  t.deepEqual(await scene.received(MONITOR, 120), ["m1: ping", "m1: ping"]);
  await scene.set({ pingSeconds: 10 });

  scene.cluster.machine("m1").losePower();
  await scene.received(MONITOR, 15);
  t.is((await scene.received(MONITOR, 30)).length, 3);

  scene.cluster.machine(scene.cluster.leader?.name === "m2" ? "m3" : "m2").losePower();
  await scene.received(MONITOR, 5);
  t.deepEqual(await scene.received(MONITOR, 60), []);
  t.regex((await scene.received(CHAT)).join(), /has no quorum/);
});

test.serial("ping: a paused cluster sends none until it is adopted", async (t) => {
  const scene = await AlertsScene.up();
  await write(scene, (tx) => pauseWriter(tx, WriterState_Pause.MOVED));
  const output = await runLine(scene.cluster, `skein alerts set --ping ${MONITOR}`);
  await scene.received(MONITOR);
  t.deepEqual(await scene.received(MONITOR, 70), []);

  await runLine(scene.cluster, /it is paused: .* run "(.*)"/.exec(output)![1]!);

  t.deepEqual(await scene.received(MONITOR, 10), ["m1: ping"]);
});

test.serial("alerts: an upgraded cluster gets only advice, once no manager is older", async (t) => {
  const scene = await AlertsScene.up();
  await write(scene, (tx) => ORIGIN.remove(tx, ""));
  t.deepEqual([await scene.risks(), await scene.risks("advice")], [[], ["alerts"]]);

  const machine = scene.cluster.machine("m3");
  machine.features = featuresOf("0.4.0");
  machine.kill();
  machine.start();
  await scene.cluster.sim.advance(15_000);

  t.regex(await scene.set({ url: CHAT }), /not supported by manager m3/);
  t.deepEqual([await scene.received(CHAT), await scene.risks("advice")], [[], []]);
});

test.serial("alerts: a login or a new format waits for the last manager of 0.5.0", async (t) => {
  const scene = await AlertsScene.up();
  const machine = scene.cluster.machine("m3");
  machine.features = featuresOf("0.5.0");
  machine.kill();
  machine.start();
  await scene.cluster.sim.advance(15_000);

  for (const url of [`${CHAT}#receiver=teams`, "https://me:SECRET@chat.test/"])
    t.regex(await scene.set({ url }), /not supported by manager m3/);
  t.is(await scene.set({ url: `${CHAT}#receiver=slack` }), "");
});
