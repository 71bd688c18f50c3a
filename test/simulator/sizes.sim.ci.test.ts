import test from "ava";
import { Scene } from "../scripted-runs/standby/scene.ts";

test.serial("sizes: a move takes size divided by speed, and room on its target", async (t) => {
  const scene = await Scene.up();
  const { cluster } = scene.volumes;
  const { hostname } = await scene.status();
  const third = ["w1", "w2", "w3"].find((each) => each !== scene.home && each !== hostname)!;
  cluster.sim.sizes.set("data", 1e9);
  scene.machine(scene.home).engine.volumes.bytesPerSecond = 20e6;
  const { volumes } = scene.machine(third).engine;

  const startMs = cluster.sim.nowMs;
  const stepsMs = new Map<string, number>();

  await scene.volumes.move("data", third, {
    onStep: (step) => void stepsMs.set(step, cluster.sim.nowMs - startMs),
  });

  t.is(Math.floor(stepsMs.get("copying")! / 50_000), 1, "one whole copy, then only differences");
  t.is(volumes.leftBytes, volumes.freeBytes - 1e9);
  t.is(scene.home, third);
  t.deepEqual(scene.ledger.losses, []);
});
