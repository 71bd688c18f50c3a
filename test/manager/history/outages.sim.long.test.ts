import test from "ava";
import {
  RestartPolicy_RestartCondition,
  makePlacement,
  makeRestartPolicy,
} from "../../../src/model/generated/types.ts";
import { AlertsScene, CHAT } from "../../board/alerts-scene.ts";
import { problemsOf } from "../../board/cluster-board.ts";
import { HistoryScene } from "./scene.ts";

test.serial(
  "logs: they are complete, and end, after a node's absence and after a restart",
  async (t) => {
    const scene = await HistoryScene.boot(3, 3);
    const { sim, machines, leader } = scene.cluster;
    await scene.talk(1000);
    const away = machines.find((each) => each !== leader)!;

    away.kill();
    await sim.advance(180_000);
    t.regex((await scene.logs()).join(), /line \d.*is not available/s);
    away.start();
    await sim.advance(20_000);
    t.deepEqual((await scene.logs()).toSorted(), scene.printed.toSorted());

    await scene.restartAll();
    await sim.advance(10_000);
    t.deepEqual((await scene.logs()).toSorted(), scene.printed.toSorted());
  },
);

test.serial(
  "outage: a waiting task hides no logs, and the service's removal ends the incident",
  async (t) => {
    const scene = await HistoryScene.boot(1, 1);
    const { sim, operator } = scene.cluster;
    await scene.talk(1000);
    const placement = makePlacement({ constraints: ["node.labels.absent==true"] });
    await sim.finish(
      operator.alter("web", (spec) => ({ ...spec, task: { ...spec.task, placement } })),
    );
    await sim.advance(60_000);
    t.like(await scene.logs(), scene.printed);
    t.like(scene.incidents, [{ endMs: 0 }]);

    await sim.finish(operator.remove("web"));
    await sim.advance(2000);

    t.true(scene.incidents[0]!.endMs > 0);
    t.deepEqual(await problemsOf(scene.cluster), []);
  },
);

test.serial(
  "alerts: an end that is due outlasts a restart of all managers and a rate limit",
  async (t) => {
    const before = await AlertsScene.up(CHAT);
    const { cluster } = before;
    for (const name of ["w1", "w2"]) cluster.machine(name).losePower();
    t.is((await before.received(CHAT, 30)).length, 2);
    for (const name of ["w1", "w2"]) cluster.machine(name).start();
    t.deepEqual(await before.received(CHAT, 15), []);

    for (const name of ["m1", "m2", "m3"]) cluster.machine(name).kill();
    for (const name of ["m1", "m2", "m3"]) cluster.machine(name).start();
    await cluster.sim.advance(5000);
    const after = AlertsScene.on(cluster, CHAT);
    after.refusals.set(CHAT, { status: 429, error: "status 429" });
    await after.received(CHAT, 120);
    after.refusals.clear();

    const titles = (await after.received(CHAT, 60)).map((each) => each.slice("m1: ".length));
    t.deepEqual(titles.sort(), ["Ended: w1 is down", "Ended: w2 is down"]);
  },
);

test.serial("incidents: a finished script opens no incident", async (t) => {
  const scene = await HistoryScene.boot(3, 1);
  const { sim, operator } = scene.cluster;
  const restart = makeRestartPolicy({ condition: RestartPolicy_RestartCondition.NONE });
  await sim.finish(operator.alter("web", (spec) => ({ ...spec, task: { ...spec.task, restart } })));
  await sim.advance(20_000);

  const { engine } = scene.host();
  engine.endContainer(engine.running[0]!.task.id, 0);
  await sim.advance(10_000);

  t.deepEqual(scene.incidents, []);
});
