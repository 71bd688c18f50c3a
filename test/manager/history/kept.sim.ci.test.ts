import test from "ava";
import { endIncidents } from "../../../src/manager/history/core/host-incidents.ts";
import { IncidentBook } from "../../../src/manager/history/core/incident-book.ts";
import { ServiceIncidents } from "../../../src/manager/history/core/service-incidents.ts";
import { withKeptUsage } from "../../../src/manager/history/kept-usage.ts";
import { makeUsageTotal } from "../../../src/model/generated/types.ts";
import { HistoryScene } from "./scene.ts";

test.serial(
  "history: the leader's power cut leaves an incident, its event and its last lines",
  async (t) => {
    const scene = await HistoryScene.boot(3, 3);
    const { cluster, printed } = scene;
    await scene.keepLogs("7d");
    await scene.talk(2000);
    const promised = [...printed];
    await scene.talk(2000);
    const lost = scene.manager;
    const offMs = scene.nowMs;
    lost.losePower();
    await scene.talk(12_000);

    const lines = await scene.logs();
    t.deepEqual(
      promised.filter((each) => !lines.includes(each)),
      [],
    );
    t.is(new Set(lines).size, lines.length);
    t.regex(lines.at(-1)!, /incomplete log stream/);
    t.is((await scene.logs({ tail: -3 })).length, 4 * 2 + 1);

    await scene.restartAll();
    await cluster.sim.advance(4000);
    t.deepEqual((await scene.kept(lost)).toSorted(), printed.toSorted());
    t.deepEqual(
      scene.incidents.map(({ cause }) => cause),
      [`${lost.name} stopped answering`],
    );
    t.true(Math.abs(scene.incidents[0]!.startMs - offMs) < 2000);
    const downs = async (): Promise<number> => {
      let count = 0;
      for await (const events of scene.history(lost).events.read(0, Infinity, []))
        count += events.filter(({ attributes }) => attributes["state.new"] === "down").length;
      return count;
    };
    t.is(await cluster.sim.finish(downs()), 1);
  },
);

test.serial("history: the charts' samples outlast a restart", async (t) => {
  const scene = await HistoryScene.boot(1, 1);
  const { sim } = scene.cluster;
  scene.history().onUsage([makeUsageTotal({ id: "s", tasks: 1, memory: 5 })]);
  await sim.finish(scene.history().samples.flush());
  await scene.restartAll();
  t.like(await sim.finish(withKeptUsage(scene.history().samples, "s", [])), [{ memory: 5 }]);
});

test.serial(
  "history: a site's errors are an incident while they last, although its tasks run",
  async (t) => {
    const { cluster, nowMs: firstMs } = await HistoryScene.boot(1, 1);
    const book = new IncidentBook([]);
    const services = new ServiceIncidents();
    for (const [round, isErring] of [false, true, true, false].entries())
      cluster.view((tx) => {
        const nowMs = Math.round(firstMs) + round * 20_000;
        const review = {
          tx,
          book,
          nowMs,
          dependenciesOf: () => [],
          maintenanceOf: () => undefined,
          missingSinceMs: () => undefined,
          sitesOf: () => ["shop"],
        };
        services.review(review, tx.services.byName("web")!.id, isErring);
        endIncidents(review);
      });
    t.deepEqual(
      book.filter(() => true).map(({ cause, startMs, endMs }) => [cause, endMs - startMs]),
      [["web ran, but its requests failed", 40_000]],
    );
  },
);
