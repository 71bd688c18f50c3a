import test from "ava";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import type { VolumeScene } from "../../features/volumes/scene.ts";
import { shutDown } from "../../simulator/shut-down.ts";
import { databaseSpec, VOLUMES } from "./ledger.ts";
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
