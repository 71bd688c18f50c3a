import test from "ava";
import { NodeSpec_Availability } from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { shutDown, stopDaemon } from "../../simulator/shut-down.ts";
import { withLabel } from "../at-most-one/writers.ts";
import { databaseSpec } from "./ledger.ts";
import { Scene, withoutGates } from "./scene.ts";

const { ACTIVE, PAUSE } = NodeSpec_Availability;

for (const mode of ["auto", "manual"])
  test.serial(`lag: grows while a database outlives its engine, with ${mode}`, async (t) => {
    const scene = await Scene.up(databaseSpec(mode));
    const [{ home, volumes }, { hostname: standby }] = [scene, await scene.status()];
    await volumes.setAvailability(standby, PAUSE);
    await scene.loseEngine(home);
    for (const { engine } of volumes.cluster.machines) engine.pools.refusal = "its disk is full";

    await scene.advance(90_000);
    t.is(scene.machine(home).engine.running.length, 1);
    t.true((await scene.status()).lagMs >= 85_000);
    scene.machine(home).losePower();
    await volumes.setAvailability(standby, ACTIVE);
    await scene.advance(60_000);

    t.deepEqual([(await scene.status()).state, scene.ledger.failovers], ["behind", []]);
  });

test.serial(
  "lag: grows for a home without a lease that is cut off, but not after its shutdown",
  async (t) => {
    const scene = await Scene.up(databaseSpec("manual"));
    const { home, volumes } = scene;

    scene.isolate(home);
    await scene.advance(90_000);
    t.true((await scene.status()).lagMs >= 85_000);
    t.regex((await scene.status()).problem, /keeps writing if it is only cut off/);
    volumes.cluster.network.links.heal();
    await scene.advance(45_000);
    await shutDown(volumes.cluster, scene.machine(home));
    await scene.advance(90_000);

    t.like(await scene.status(), { state: "current", problem: "" });
  },
);

test.serial("lag: covers a long lease and ends with it, and auto still fails over", async (t) => {
  const scene = await Scene.up(withLabel(databaseSpec("auto"), LABELS.patience.key, "90s"));
  const [{ home, volumes }, { hostname: standby }] = [scene, await scene.status()];
  await volumes.setAvailability(standby, PAUSE);

  scene.isolate(home);
  await scene.advance(200_000);
  const { lagMs } = await scene.status();
  await volumes.setAvailability(standby, ACTIVE);

  t.is(scene.home, standby);
  t.true(lagMs >= scene.ledger.losses[0]! * 1000 && lagMs < 130_000, `${lagMs}`);
});

for (const verb of ["starts", "resumes"])
  test.serial(`lag: counts again before a home that was away ${verb} its database`, async (t) => {
    const scene = await Scene.up(undefined, verb === "starts" ? withoutGates : undefined);
    const [{ cluster }, machine] = [scene.volumes, scene.machine(scene.home)];
    await stopDaemon(cluster, machine);
    await scene.advance(100_000);

    machine.start();
    await cluster.sim.runUntil(() => machine.engine.answering.length > 0, 30_000);

    const { copiedMs, lagMs } = await scene.status();
    t.true(cluster.sim.wallMs - copiedMs <= lagMs + 12_000, `${lagMs}`);
  });
