import test from "ava";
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
    const [lost, offMs] = [scene.manager, scene.nowMs];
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
