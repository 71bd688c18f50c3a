// Load: busy
import test from "ava";
import { messageOf } from "../../../src/base/errors.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { featuresOf } from "../../simulator/releases.ts";
import { VOLUMES } from "./ledger.ts";
import { RewindScene } from "./rewind-scene.ts";

type Moment = (scene: RewindScene, home: string, standby: string) => boolean;

const MOMENTS: Readonly<Record<string, Moment>> = {
  "at the start": () => true,
  "once it is stored": (scene) => scene.isRewinding,
  "once the service has stopped": ({ volumes }) => volumes.hostsOf("db").length === 0,
  "after the exchange": (scene, home) => scene.dataOn(home) === "good,good",
  "once the standby has the result": ({ cluster }, _home, standby) =>
    [...cluster.machine(standby).engine.pools.byId.values()].some(({ snapshots }) =>
      [...snapshots.values()].some((files) => Object.keys(files).length > 2),
    ),
  "once the service has started": ({ starts }) => starts.length > 0,
};

for (const [when, isReached] of Object.entries(MOMENTS)) {
  for (const victim of ["leader", "home", "home, briefly,", "standby"] as const) {
    test.serial(
      `rewind: the ${victim} is off ${when}, and the data is wholly old or new`,
      async (t) => {
        const scene = await RewindScene.up(victim === "leader" ? 3 : 1);
        const { cluster, home } = scene;
        const standby = await scene.standby();
        const { sim } = cluster;
        const machine =
          victim === "leader"
            ? cluster.leader!
            : cluster.machine(victim === "standby" ? standby : home);

        const command = scene.rewind();
        await sim.runUntil(() => isReached(scene, home, standby), 30_000, when);
        machine.losePower();
        await sim.advance(victim === "home, briefly," ? 2_000 : 70_000);
        machine.start();
        await sim.finish(command);
        await sim.advance(30_000);
        await scene.untilRunning();

        if (when !== "at the start") t.is(scene.dataOn(scene.home), "good,good");
        t.is(await sim.finish(scene.rewind()), "");
        await scene.untilRunning();
        t.like(await scene.volumes.volume("data"), { problem: "", standby: { isAhead: false } });
        await scene.volumes.lose(scene.home);
        await scene.untilRunning();
        t.is(scene.dataOn(scene.home), "good,good");
        t.true(scene.kept().includes("bad"));
      },
    );
  }
}

test.serial("rewind: a command that is killed at any time can be repeated at once", async (t) => {
  const scene = await RewindScene.up();
  const { sim } = scene.cluster;
  for (let limitMs = 1; limitMs < 5_000; limitMs *= 2) {
    await sim.finish(scene.rewind(limitMs));
    t.is(await sim.finish(scene.rewind()), "", `after ${limitMs} ms`);
    await scene.untilRunning();
    t.is(scene.dataOn(scene.home), "good,good");
    await scene.write("bad", 2_000);
  }
});

test.serial("rewind: the standby soon has the point that would undo it", async (t) => {
  const scene = await RewindScene.up(1);
  const { cluster, home } = scene;
  const pointsOn = (host: string): readonly string[] =>
    [...cluster.machine(host).engine.pools.byId.values()]
      .flatMap(({ points }) => [...(points?.keys() ?? [])])
      .sort();

  const command = scene.rewind();
  await cluster.sim.runUntil(() => scene.isRewinding, 30_000, "the rewind");
  for (const name of VOLUMES) scene.volumes.volumesOn(home).write(name, "last");
  await cluster.sim.finish(command);
  await cluster.sim.advance(8_000);

  t.deepEqual(pointsOn(await scene.standby()), pointsOn(home));
});

test.serial("rewind: a standby that has missed it is not promoted", async (t) => {
  const scene = await RewindScene.up();
  const { cluster, home, volumes } = scene;
  const standby = await scene.standby();
  cluster.machine(standby).losePower();
  await cluster.sim.advance(5_000);

  t.is(await cluster.sim.finish(scene.rewind()), "");
  await scene.untilRunning();
  cluster.machine(home).losePower();
  await volumes.recover(standby);

  t.regex(
    await runLine(cluster, "skein volume failover --yes data").catch(messageOf),
    /complete copy/,
  );
  await volumes.recover(home);
  await scene.untilRunning();
  t.is(scene.home, home);
});

test.serial(
  "rewind: a point that the home has lost changes nothing, and the advised move helps",
  async (t) => {
    const scene = await RewindScene.up();
    const { cluster, home } = scene;

    const command = scene.rewind();
    await cluster.sim.runUntil(() => scene.isRewinding, 30_000);
    for (const { points } of cluster.machine(home).engine.pools.byId.values()) points?.clear();

    t.regex(await cluster.sim.finish(command), /was not rewound: w\d: it no longer has that point/);
    await scene.untilRunning();
    t.is(scene.dataOn(home), "bad,bad");
    await runLine(
      cluster,
      /"(skein volume move .*)"/.exec(await scene.restore(`data wal ${scene.at}`))![1]!,
    );
    await scene.restore(`data wal ${scene.at}`);
    t.is(scene.dataOn(scene.home), "good,good");
  },
);

test.serial("rewind: it is refused while a manager runs an earlier release", async (t) => {
  const scene = await RewindScene.up(3);
  const { cluster } = scene;
  const follower = ["m2", "m3"]
    .map((name) => cluster.machine(name))
    .find((each) => each !== cluster.leader)!;
  follower.features = featuresOf("0.4.0");
  follower.kill();
  follower.start();
  await cluster.sim.advance(15_000);

  t.regex(await cluster.sim.finish(scene.rewind()), /a rewind needs skeind .* on m\d: upgrade it/);
  t.deepEqual(scene.starts, []);
});

test.serial("rewind: a home of 0.5.0 clones the files after the stop", async (t) => {
  const scene = await RewindScene.up(1, { [LABELS.history.key]: "1d" });
  const { sim } = scene.cluster;
  const home = scene.cluster.machine(scene.home);
  home.features = featuresOf("0.5.0");
  home.kill();
  home.start();
  await sim.advance(15_000);
  sim.sizes.set("data", 20e9);

  const command = scene.rewind();
  await sim.advance(5_000);

  t.true(scene.isRewinding);
  t.is(await sim.finish(command), "");
  t.is(scene.dataOn(home.name), "good,good");
});

test.serial("rewind: a point undoes the restore of a backup", async (t) => {
  const scene = await RewindScene.up();
  const { cluster } = scene;
  await runLine(cluster, "skein backup enable /store --schedule off");
  await runLine(cluster, "skein backup run");
  await scene.write("last", 0);
  await runLine(cluster, "skein volume restore data wal");
  const time = new Date(cluster.sim.wallMs).toISOString();
  await cluster.sim.advance(200_000);
  t.is(scene.dataOn(scene.home), "bad,bad");

  t.regex(await scene.restore(`data wal --at ${time}`), /Restored data/);

  t.is(scene.dataOn(scene.home), "last,last");
});
