import test from "ava";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { isReplacedName } from "../../../src/model/task/replaced-name.ts";
import { runLine } from "../../features/volumes/command-line.ts";
import type { VolumeScene } from "../../features/volumes/scene.ts";
import { shutDown, stopDaemon } from "../../simulator/shut-down.ts";
import { largeScene } from "./fill-scene.ts";
import { databaseSpec, VOLUMES } from "./ledger.ts";
import { RewindScene } from "./rewind-scene.ts";
import { Scene } from "./scene.ts";

function onThreeManagers(): Promise<Scene> {
  const activate = async (volumes: VolumeScene): Promise<void> => {
    for (const host of ["m1", "m2", "m3"])
      await volumes.setAvailability(host, NodeSpec_Availability.ACTIVE);
  };
  return Scene.up(databaseSpec("auto", VOLUMES, ["node.role==manager"]), activate, 3);
}

test.serial("hand-over: each of three managers reboots in turn, also the leader", async (t) => {
  const scene = await onThreeManagers();
  const { volumes } = scene;
  const leaders: boolean[] = [];

  for (let turn = 0; turn < 4; turn++) {
    const { home } = scene;
    const standby = (await scene.status()).hostname;
    leaders.push(volumes.cluster.leader?.name === home);
    await shutDown(volumes.cluster, scene.machine(home));
    await scene.advance(4_000);
    t.deepEqual(volumes.hostsOf("db"), [standby]);
    await volumes.recover(home);
    await scene.advance(60_000);
  }

  t.true(leaders.includes(true));
  t.deepEqual([scene.ledger.losses, volumes.hostsWith("data")], [[], [scene.home]]);
});

test.serial("hand-over: none if the quorum ends with the home", async (t) => {
  const scene = await onThreeManagers();
  const { home, volumes } = scene;
  const standby = (await scene.status()).hostname;
  await volumes.lose(["m1", "m2", "m3"].find((host) => host !== home && host !== standby)!);

  await shutDown(volumes.cluster, scene.machine(home));
  await scene.advance(30_000);
  await volumes.recover(home);

  t.deepEqual([scene.ledger.failovers, volumes.hostsOf("db")], [[], [home]]);
});

test.serial("hand-over: the last round of one shutdown does not count for the next", async (t) => {
  const scene = await Scene.up();
  const { home, volumes } = scene;
  const standby = (await scene.status()).hostname;
  await volumes.setAvailability(standby, NodeSpec_Availability.PAUSE);
  await shutDown(volumes.cluster, scene.machine(home));
  for (const { name, engine } of volumes.cluster.machines)
    if (name !== home) engine.pools.refusal = "its disk is full";
  scene.machine(home).start();
  await scene.advance(15_000);
  await volumes.setAvailability(standby, NodeSpec_Availability.ACTIVE);
  t.deepEqual(volumes.hostsOf("db"), [home]);

  await shutDown(volumes.cluster, scene.machine(home));
  await scene.advance(60_000);

  t.deepEqual(scene.ledger.failovers, []);
});

test.serial("hand-over: a superseded copy that has changed stays", async (t) => {
  const scene = await Scene.up();
  const { home, volumes } = scene;
  await shutDown(volumes.cluster, scene.machine(home));
  await scene.advance(10_000);

  scene.machine(home).engine.volumes.write("data", "written by hand");
  await volumes.recover(home);
  await scene.advance(60_000);

  t.is(scene.machine(home).engine.volumes.get("data")?.data, "written by hand");
  t.like(await scene.status(), { state: "current", problem: "" });
});

test.serial("hand-over: none with a manual standby", async (t) => {
  const scene = await Scene.up(databaseSpec("manual"));

  await shutDown(scene.volumes.cluster, scene.machine(scene.home));
  await scene.advance(60_000);

  t.deepEqual(scene.ledger.failovers, []);
});

test.serial("hand-over: it also follows a restart of skeind", async (t) => {
  const scene = await Scene.up();
  const { volumes } = scene;
  const home = scene.machine(scene.home);
  const standby = (await scene.status()).hostname;
  await stopDaemon(volumes.cluster, home);
  home.start();
  await scene.advance(3_000);

  await shutDown(volumes.cluster, home);
  await scene.advance(10_000);

  t.deepEqual([volumes.hostsOf("db"), scene.ledger.losses], [[standby], []]);
});

test.serial(
  "hand-over: after a power-off, the old copy outlasts the next first copy",
  async (t) => {
    const { scene, cluster, home, standby, third } = await largeScene(300);
    scene.machine(standby).engine.volumes.bytesPerSecond = home.engine.volumes.bytesPerSecond;
    await shutDown(cluster, home, true);
    await scene.advance(20_000);

    await scene.volumes.recover(home.name);
    t.is(home.engine.pools.byId.size, 1);
    await scene.advance(400_000);

    t.like(await scene.status(), { hostname: third, state: "current" });
    t.is(home.engine.pools.byId.size, 0);
  },
);

test.serial("hand-over: if the new home is lost first, the old one is advised", async (t) => {
  const { scene, cluster, home, standby } = await largeScene(300);
  scene.machine(standby).engine.volumes.bytesPerSecond = home.engine.volumes.bytesPerSecond;
  await shutDown(cluster, home, true);
  await scene.advance(20_000);
  await scene.volumes.recover(home.name);

  await scene.volumes.lose(standby);

  t.regex(await scene.volumes.explain("db"), new RegExp(`skein volume choose data ${home.name}`));
  for (const name of VOLUMES)
    await runLine(cluster, `skein volume choose --yes ${name} ${home.name}`);
  t.is((await scene.volumes.volume("data"))?.copies[0]?.hostname, home.name);
});

test.serial("hand-over: a pool with replaced data stays, and is not waited for", async (t) => {
  const scene = await RewindScene.up();
  await scene.restore(`data wal ${scene.at}`);
  await scene.cluster.sim.advance(30_000);
  const { home, volumes, cluster } = scene;

  await shutDown(cluster, cluster.machine(home));
  await cluster.sim.advance(20_000);
  const standby = await scene.standby();
  await volumes.recover(home);

  t.false(["", home, scene.home].includes(standby));
  t.is(await scene.standby(), standby);
  t.is(volumes.volumesOn(home).names.filter(isReplacedName).length, 2);
});

test.serial("hand-over: the old copy stays while the next standby is down", async (t) => {
  const { scene, cluster, home, third } = await largeScene(1);
  await shutDown(cluster, home, true);
  await scene.advance(20_000);
  t.like(await scene.status(), { hostname: third, state: "current" });
  scene.machine(third).losePower();
  await scene.advance(5_000);

  home.start();
  await scene.advance(15_000);

  t.true(home.engine.volumes.has("data"));
});
