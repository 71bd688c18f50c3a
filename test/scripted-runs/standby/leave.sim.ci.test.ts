import test from "ava";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { databaseSpec } from "./ledger.ts";
import { Scene } from "./scene.ts";

/** The database ignores its stop signal. */
const GRACE_MS = 10_000;

/** Returns how long the leave took. */
async function leave(scene: Scene, host: string): Promise<number> {
  const { cluster } = scene.volumes;
  const startMs = cluster.sim.nowMs;
  await cluster.sim.finish(cluster.leave(scene.machine(host)));
  return cluster.sim.nowMs - startMs;
}

for (const mode of ["auto", "manual"] as const)
  test.serial(`leave: a home sends its last writes, and ${mode} failover loses none`, async (t) => {
    const scene = await Scene.up(databaseSpec(mode));
    const [home, { hostname: standby }] = [scene.home, await scene.status()];
    await scene.advance(2_000);

    t.true((await leave(scene, home)) < GRACE_MS + 5_000);
    await scene.advance(45_000);
    if (mode === "manual") t.is(await scene.failOver(), "");

    t.is(scene.home, standby);
    t.deepEqual(scene.ledger.losses, []);
  });

test.serial("leave: a node that is not a home does not wait", async (t) => {
  const scene = await Scene.up();

  t.true((await leave(scene, (await scene.status()).hostname)) < 250);
});

for (const missing of ["leader", "standby"])
  test.serial(`leave: a home without its ${missing} waits only seconds`, async (t) => {
    const scene = await Scene.up();
    const [home, { hostname: standby }] = [scene.home, await scene.status()];
    scene.isolate(missing === "leader" ? home : standby);

    t.true((await leave(scene, home)) < GRACE_MS + (missing === "leader" ? 5_000 : 15_000));
    t.deepEqual(scene.machine(home).engine.running, []);
  });

async function homeOnLeader(managers: number): Promise<Scene> {
  const { ACTIVE, PAUSE } = NodeSpec_Availability;
  const scene = await Scene.up(
    databaseSpec("auto"),
    async (volumes) => {
      await volumes.setAvailability(volumes.cluster.leader!.name, ACTIVE);
      for (const host of ["w1", "w2", "w3"]) await volumes.setAvailability(host, PAUSE);
    },
    managers,
  );
  await scene.volumes.setAvailability("w1", ACTIVE);
  await scene.advance(30_000);
  return scene;
}

test.serial("leave: a home that is the leader sends its last writes", async (t) => {
  const scene = await homeOnLeader(3);

  await leave(scene, scene.home);
  await scene.advance(60_000);

  t.is(scene.home, "w1");
  t.deepEqual(scene.ledger.losses, []);
});

test.serial("leave: the last manager starts no failover", async (t) => {
  const scene = await homeOnLeader(1);

  t.true((await leave(scene, "m1")) < GRACE_MS + 5_000);

  t.deepEqual(scene.ledger.failovers, []);
  t.is(scene.volumes.volumesOn("w1").get("data"), undefined);
});
