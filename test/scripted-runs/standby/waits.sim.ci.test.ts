import test from "ava";
import { stopDaemon } from "../../simulator/shut-down.ts";
import { Scene } from "./scene.ts";

test.serial(
  "stopped daemon: no write is lost while its host runs, also across elections",
  async (t) => {
    const scene = await Scene.up(undefined, undefined, 3);
    const { home, volumes } = scene;
    const { cluster } = volumes;
    const first = cluster.leader!;

    first.losePower();
    await stopDaemon(cluster, scene.machine(home));
    await volumes.recover(first.name);
    await volumes.lose(cluster.leader!.name);
    await scene.advance(240_000);
    t.regex(await volumes.explain("db"), /waits for w\d, whose skeind was stopped/);
    await volumes.recover(home);

    t.deepEqual([scene.home, scene.ledger.failovers], [home, []]);
    t.like(await scene.status(), { state: "current", problem: "" });
  },
);

test.serial(
  "stopped daemon: a restart keeps the container, and delays no later failover",
  async (t) => {
    const scene = await Scene.up();
    const [machine, { hostname: standby }] = [scene.machine(scene.home), await scene.status()];
    const ids = (): readonly string[] => machine.engine.running.map(({ id }) => id);
    const before = ids();

    for (const each of [machine, scene.machine("m1"), machine]) {
      await stopDaemon(scene.volumes.cluster, each);
      await scene.advance(3_000);
      each.start();
      await scene.advance(12_000);
    }
    t.deepEqual(ids(), before);
    await scene.volumes.lose(machine.name);

    t.is(scene.home, standby);
  },
);

const ENDS: Readonly<Record<string, (scene: Scene, home: string) => Promise<unknown>>> = {
  "three minutes after its host has died": (scene, home) => {
    scene.machine(home).losePower();
    return scene.advance(190_000);
  },
  "on the advised command": (scene) => scene.failOver(),
  "once its node is removed": ({ volumes }, home) =>
    volumes.do(() => volumes.cluster.operator.removeNode(volumes.idOf(home))),
};

for (const [name, end] of Object.entries(ENDS))
  test.serial(`stopped daemon: the standby takes over ${name}`, async (t) => {
    const scene = await Scene.up();
    const [{ home }, { hostname: standby }] = [scene, await scene.status()];
    await stopDaemon(scene.volumes.cluster, scene.machine(home));
    await scene.advance(60_000);
    t.deepEqual(scene.ledger.failovers, []);

    await end(scene, home);

    t.is(scene.home, standby);
  });

for (const survivors of [[], ["m1"]])
  test.serial(
    `blackout: a slow home is waited for, if ${survivors.length} of 3 managers kept running`,
    async (t) => {
      const scene = await Scene.up(undefined, undefined, 3);
      const { home, volumes } = scene;
      const machines = volumes.cluster.machines.filter(
        ({ name }) => !survivors.some((each) => each === name),
      );

      for (const machine of machines) machine.losePower();
      await scene.advance(60_000);
      for (const machine of machines) if (machine.name !== home) machine.start();
      await scene.advance(60_000);
      await volumes.lose(volumes.cluster.leader!.name);
      t.regex(await volumes.explain("db"), /waits for w\d, which may still be booting/);
      await volumes.recover(home);

      t.deepEqual([scene.home, scene.ledger.failovers], [home, []]);
    },
  );
