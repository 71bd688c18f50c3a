import test from "ava";
import { NO_MARK } from "../../../src/features/standby/core/copy.ts";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import { VolumeScene } from "../../features/volumes/scene.ts";
import { restoreImage, takeImage } from "../../simulator/disk-image.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { featuresOf } from "../../simulator/releases.ts";
import { backUp, restoreCluster } from "../../simulator/restore.ts";
import { VOLUMES, databaseSpec } from "./ledger.ts";
import { Scene } from "./scene.ts";

interface Options {
  readonly host?: string;
  readonly imageAt?: "running" | "starting" | "plain";
  readonly release?: "0.4.0";
}

/** Leaves the home off, with the data "old". Its standby has "new". `starts` gets the data that each later container finds. */
async function goBack(mode: string, { host = "w1", imageAt = "running", release }: Options = {}) {
  const scene = await VolumeScene.up();
  const { sim, operator, machines } = scene.cluster;
  const home = scene.cluster.machine(host);
  if (release) {
    home.kill();
    home.features = featuresOf(release);
    home.start();
  }
  await scene.setAvailability(host, NodeSpec_Availability.ACTIVE);
  for (const name of VOLUMES) await scene.addCopy(name, host);
  home.engine.volumes.write("data", "old");
  let image = takeImage(home);
  await scene.do(() => operator.declare(databaseSpec(mode)));
  await sim.advance(60_000);
  if (imageAt === "starting") {
    await sim.finish(operator.renew("db"));
    await sim.runUntil(() => home.engine.running.length === 0, 30_000);
  }
  if (imageAt !== "plain") image = takeImage(home);
  await sim.advance(20_000);
  home.engine.volumes.write("data", "new");
  await sim.advance(15_000);
  const standby = scene.cluster.machine((await scene.volume("data"))!.standby!.hostname);
  restoreImage(home, image);
  if (host === "m1") scene.cluster.history.forget();
  const starts: (string | undefined)[] = [];
  for (const { engine } of machines)
    engine.onStart = () => void starts.push(engine.volumes.get("data")?.data);
  const problem = async (): Promise<string> => (await scene.volume("data"))!.problem;
  return { scene, sim, home, standby, starts, problem };
}

function hasNewData({ engine }: SimMachine): boolean {
  const snapshots = [...engine.pools.byId.values()].flatMap((pool) => [...pool.snapshots.values()]);
  return snapshots.some((files) => files["data"] === "new");
}

const CASES: Readonly<Record<string, Options>> = {
  "a worker": {},
  "a worker whose journal has a task to start": { imageAt: "starting" },
  "the only manager": { host: "m1" },
};

for (const [title, options] of Object.entries(CASES)) {
  test.serial(`older home: with auto, the standby takes over from ${title}`, async (t) => {
    const { scene, sim, home, standby, starts } = await goBack("auto", options);

    home.start();
    await sim.advance(70_000);

    t.deepEqual([starts, scene.hostsOf("db")], [["new"], [standby.name]]);
    t.like(home.engine.volumes.get("data"), { data: "old", isSuperseded: true });
    t.regex(
      await scene.explain("db"),
      /are lost: its superseded copy on \w+ came from an older disk/,
    );
  });
}

for (const [title, options] of Object.entries<Options>({
  ...CASES,
  "a worker from before its pool": { imageAt: "plain" },
})) {
  test.serial(`older home: with manual, ${title} waits for the advised failover`, async (t) => {
    const { scene, sim, home, starts, problem } = await goBack("manual", options);

    home.start();
    await sim.advance(120_000);

    t.deepEqual(starts, []);
    t.regex(await problem(), /run "skein volume failover data" to use the copy on w/);
    t.regex(await scene.explain("db"), /"skein volume failover data"/);
    t.regex(await scene.importVolume("data", "other"), /would delete the standby/);
    await runLine(scene.cluster, "skein volume failover --yes --detach data");
    await sim.advance(40_000);
    t.deepEqual([starts, await problem()], [["new"], ""]);
  });
}

test.serial("older home: the user can keep it, with one command for the group", async (t) => {
  const { scene, sim, home, starts, problem } = await goBack("manual");
  await scene.recover(home.name);
  t.regex(await problem(), /"skein volume choose data w1" to delete that copy of data, wal/);

  await scene.setHome("data", "w1");
  await sim.advance(40_000);

  t.deepEqual(starts, ["old"]);
  t.like((await scene.volume("wal"))?.standby, { state: "current", problem: "" });
});

test.serial(
  "older home: nothing starts without a leader, or while the standby is away",
  async (t) => {
    const { scene, sim, home, standby, starts } = await goBack("manual", { imageAt: "starting" });
    standby.losePower();
    scene.cluster.machine("m1").losePower();

    await scene.recover(home.name);
    await scene.recover("m1");
    await sim.advance(120_000);
    await scene.recover(standby.name);

    t.deepEqual(starts, []);
    t.true(hasNewData(standby));
  },
);

test.serial(
  "older home: a store that went back with it never deletes a standby that was away",
  async (t) => {
    const { scene, sim, home, standby } = await goBack("auto", { host: "m1" });
    standby.losePower();

    home.start();
    await sim.advance(150_000);
    t.not((await scene.volume("data"))?.standby?.hostname, standby.name);
    await scene.recover(standby.name);

    t.true(hasNewData(standby));
  },
);

test.serial("older home: one of release 0.4 does not overwrite its standby", async (t) => {
  const { scene, sim, home, standby, starts, problem } = await goBack("auto", { release: "0.4.0" });
  // That release sends whatever it is asked for.
  const history = [{ first: "0-0", last: `999-${10 ** 14}` }];
  for (const pool of home.engine.pools.byId.values()) pool.mark = { ...NO_MARK, history };

  home.start();
  await sim.advance(120_000);

  t.true(hasNewData(standby));
  t.regex(await problem(), /may lack writes that its standby has/);
  await runLine(scene.cluster, "skein volume failover --yes --detach data");
  await sim.advance(60_000);
  t.is(starts.at(-1), "new");
});

test.serial("older home: pools of release 0.4 and a restored store raise no alarm", async (t) => {
  const scene = await Scene.up();
  const { cluster } = scene.volumes;
  const { home } = scene;
  const { hostname } = await scene.status();
  const backup = await cluster.sim.finish(backUp(cluster.managers[0]!));
  await scene.advance(30_000);
  const bases: (string | undefined)[] = [];
  scene.machine(home).engine.pools.onSend = (base) => bases.push(base);
  scene.machine("m1").losePower();
  await scene.advance(3_000);
  const pools = cluster.machines.flatMap(({ engine }) => [...engine.pools.byId.values()]);
  for (const pool of pools) delete pool.mark;

  await restoreCluster(cluster, cluster.addMachine("spare"), backup);
  await scene.advance(90_000);

  t.like(await scene.status(), { hostname, state: "current", problem: "" });
  t.deepEqual([scene.home, bases.includes(undefined)], [home, false]);
  t.true(pools.every(({ mark }) => mark !== undefined));
});

test.serial("older home: a standby that goes back in time is copied again", async (t) => {
  const scene = await Scene.up();
  const { home } = scene;
  const standby = scene.machine((await scene.status()).hostname);
  const image = takeImage(standby);
  await scene.advance(30_000);

  restoreImage(standby, image);
  standby.start();
  await scene.advance(90_000);

  t.like(await scene.status(), { state: "current", problem: "" });
  t.is(scene.home, home);
});

test.serial(
  "older home: volumes that left their pool while the daemon was stopped are current",
  async (t) => {
    const scene = await Scene.up(databaseSpec("manual"));
    const home = scene.machine(scene.home);
    await scene.volumes.lose(home.name);
    const relocatedMs = Math.floor(scene.volumes.cluster.sim.wallMs);
    for (const name of VOLUMES)
      home.engine.volumes.change(name, { poolId: undefined, relocatedMs });
    home.engine.pools.byId.clear();

    await scene.volumes.recover(home.name);
    await scene.advance(60_000);

    t.is(scene.home, home.name);
    t.like(await scene.status(), { state: "current", problem: "" });
  },
);
