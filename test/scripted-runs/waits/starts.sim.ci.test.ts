import test from "ava";
import { withStop, withoutStop } from "../../../src/model/task/stopped.ts";
import { WaitScene, failures } from "./scene.ts";

test.serial("waits: after a stop, forms wait for the first task that listens", async (t) => {
  const scene = await WaitScene.up({ isProbed: true });
  const { cluster, volumes } = scene;
  const [machine] = cluster.machines;
  await volumes.do(() => cluster.operator.alter("shop_web", withStop));
  await cluster.sim.advance(200_000);
  t.false(scene.isAwayOn(machine!));
  scene.serve({ listensMs: 15_000 });

  await cluster.sim.finish(cluster.operator.alter("shop_web", withoutStop));
  await cluster.sim.advance(200);
  const forms = await scene.formsDuring(machine!, 5000, () => undefined);

  t.deepEqual(failures(forms), []);
  t.true(forms.every(({ sentMs, waitedMs = 0 }) => sentMs + waitedMs > 14_000));
});
