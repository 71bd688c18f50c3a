import test from "ava";
import { restart } from "../../simulator/sickness.ts";
import { Ledger, VOLUMES, databaseSpec } from "../standby/ledger.ts";
import { ONE_MANAGER, UnfitScene } from "./scene.ts";

async function withDatabase(): Promise<readonly [UnfitScene, Ledger, string]> {
  const scene = await UnfitScene.boot(1, { ...ONE_MANAGER, checksHosts: true });
  const { cluster } = scene;
  const ledger = new Ledger(cluster);
  const spec = databaseSpec("auto", VOLUMES, ["node.role==worker"]);
  await cluster.sim.finish(cluster.operator.declare(spec));
  await scene.wait(8);
  return [scene, ledger, scene.hostsOf("db")[0]!];
}

function untilMoved(scene: UnfitScene, home: string): Promise<void> {
  return scene.until("db to move", 60, () => scene.hostsOf("db").some((host) => host !== home));
}

test.serial(
  "failing starts: a database that is alone on its home switches without a loss",
  async (t) => {
    const [scene, ledger, home] = await withDatabase();

    scene.sicken(home, "startsFail");
    await scene.crash("db");

    await untilMoved(scene, home);
    t.deepEqual(ledger.failovers, []);
  },
);

test.serial("unfit home: a restarted manager does not wait for it to boot", async (t) => {
  const [scene, ledger, home] = await withDatabase();
  await scene.deploy("web", 3);
  scene.sicken(home, "diskReadOnly");
  await scene.untilLeft("web", home, 30);
  await scene.wait(2);

  restart(scene.cluster.machine("m1"));

  await untilMoved(scene, home);
  t.is(ledger.failovers.length, 1);
});
