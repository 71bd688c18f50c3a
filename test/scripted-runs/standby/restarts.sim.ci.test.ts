import test from "ava";
import {
  RestartPolicy_RestartCondition,
  makeRestartPolicy,
  type RestartPolicy,
  NodeSpec_Availability,
} from "../../../src/model/generated/types.ts";
import { shutDown } from "../../simulator/shut-down.ts";
import { databaseSpec } from "./ledger.ts";
import { Scene, withoutGates } from "./scene.ts";

const { NONE, ANY } = RestartPolicy_RestartCondition;

function sceneWith(mode: string, policy: Partial<RestartPolicy>): Promise<Scene> {
  const spec = databaseSpec(mode);
  return Scene.up(
    { ...spec, task: { ...spec.task, restart: makeRestartPolicy(policy) } },
    withoutGates,
  );
}

/** Returns true if the database runs again. */
async function crash(scene: Scene): Promise<boolean> {
  const { engine } = scene.machine(scene.home);
  engine.endContainer(engine.running[0]!.task.id, 1);
  await scene.advance(20_000);
  return scene.volumes.hostsOf("db").length > 0;
}

test.serial(
  "restart policy: none does not apply to a lost quorum, a reboot, a failover or a drain",
  async (t) => {
    const scene = await sceneWith("auto", { condition: NONE });
    const { home, volumes } = scene;
    const { hostname: standby } = await scene.status();

    await volumes.lose("m1");
    t.deepEqual(scene.machine(home).engine.running, []);
    await volumes.recover("m1");
    t.deepEqual(volumes.hostsOf("db"), [home]);
    // Otherwise the standby would take over.
    await volumes.setAvailability(standby, NodeSpec_Availability.PAUSE);
    await shutDown(volumes.cluster, scene.machine(home));
    await volumes.recover(home);
    await volumes.setAvailability(standby, NodeSpec_Availability.ACTIVE);
    t.deepEqual(volumes.hostsOf("db"), [home]);
    await volumes.lose(home);
    t.deepEqual(volumes.hostsOf("db"), [standby]);
    const { hostname: third } = await scene.status();
    await volumes.setAvailability(standby, NodeSpec_Availability.DRAIN);
    await scene.advance(30_000);
    t.deepEqual(volumes.hostsOf("db"), [third]);

    t.false(await crash(scene));
  },
);

for (const mode of ["auto", "manual"])
  test.serial(
    `restart policy: a lost quorum and a failover use no attempt, with ${mode}`,
    async (t) => {
      const scene = await sceneWith(mode, { condition: ANY, maxAttempts: 1 });
      const { home, volumes } = scene;

      await volumes.lose("m1");
      await volumes.recover("m1");
      await volumes.lose(home);
      if (mode === "manual") await scene.failOver();
      await volumes.recover(home);

      t.not(scene.home, home);
      t.deepEqual([await crash(scene), await crash(scene)], [true, false]);
    },
  );
