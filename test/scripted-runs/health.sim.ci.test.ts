import test from "ava";
import {
  UpdateConfig_FailureAction,
  UpdateStatus_UpdateState,
  makeUpdateConfig,
} from "../../src/model/generated/types.ts";
import { HealthScene } from "./health-scene.ts";

for (const replicas of [1, 3])
  test.serial(
    `health: ${replicas} failing replicas outlast their dependency's outage`,
    async (t) => {
      const scene = await HealthScene.boot(replicas);
      const ids = scene.running();
      // The checks fail one by one, and before the leader knows why.
      for (const id of ids) {
        scene.set([id], "unhealthy");
        await scene.pass(2);
      }
      await scene.scaleDb(0);
      await scene.pass(180);
      t.deepEqual(scene.serving(), ids);
      t.regex(scene.explain(), /while shop_db is away/);

      await scene.scaleDb(1);
      for (const id of ids) {
        await scene.pass(3);
        scene.set([id], undefined);
      }
      await scene.pass(50);
      t.deepEqual(scene.serving(), ids);
      t.notRegex(scene.explain(), /health/);
    },
  );

test.serial(
  "health: a replica that fails alone is replaced, in a plain service at once",
  async (t) => {
    const scene = await HealthScene.boot(2);
    await scene.cluster.sim.finish(scene.cluster.operator.create("plain", 2));
    await scene.pass(2);
    const [hung, other] = scene.running();
    scene.set([hung!, ...scene.running("plain")], "unhealthy");
    await scene.pass(1);
    t.deepEqual([scene.serving(), scene.running("plain")], [[other], []]);
    await scene.pass(20);
    t.is(scene.serving().filter((id) => id !== hung).length, 2);

    const [db] = scene.running("shop_db");
    scene.set([db!], "unhealthy");
    await scene.pass(7);
    t.is(scene.running("shop_db").filter((id) => id !== db).length, 1);
  },
);

test.serial(
  "health: if all replicas fail, the rest follow only once a replacement works",
  async (t) => {
    const scene = await HealthScene.boot(3, { maxAttempts: 2 });
    const ids = scene.running();
    const kept = (): number => scene.serving().filter((id) => ids.includes(id)).length;
    for (const { engine } of scene.cluster.machines)
      engine.fateOf = () => ({ healthyAfterMs: 9000, unhealthyAfterMs: 8000 });
    scene.set(ids, "unhealthy");
    await scene.pass(60);
    t.is(kept(), 3);
    await scene.pass(150);
    t.is(kept(), 2);

    for (const { engine } of scene.cluster.machines) engine.fateOf = () => ({});
    await scene.pass(40);
    t.deepEqual([kept(), scene.serving().length], [0, 3]);
  },
);

test.serial(
  "health: a release whose checks all fail after a first success rolls back",
  async (t) => {
    const scene = await HealthScene.boot(2);
    const { sim, operator } = scene.cluster;
    const update = makeUpdateConfig({ failureAction: UpdateConfig_FailureAction.ROLLBACK });
    await sim.finish(
      operator.alter("shop_web", (spec) => ({
        ...spec,
        update,
        task: { ...spec.task, forceUpdate: 1 },
      })),
    );
    await scene.pass(3);
    scene.set(scene.running(), "unhealthy");
    await scene.pass(30);
    const service = await sim.finish(operator.find("shop_web"));
    t.is(service?.updateStatus?.state, UpdateStatus_UpdateState.ROLLBACK_COMPLETED);
  },
);

test.serial("health: only crashes outside a dependency's outage use attempts", async (t) => {
  const scene = await HealthScene.boot(1, { maxAttempts: 1 });
  await scene.pass(40);
  scene.crash();
  await scene.pass(40);
  scene.crash();
  await scene.pass(3);
  await scene.scaleDb(0);
  for (let count = 0; count < 5; count++) {
    await scene.pass(7);
    t.is(scene.running().length, 1);
    scene.crash();
  }
  await scene.pass(1);
  t.regex(scene.explain(), /while shop_db was away, which uses no restart attempt/);
  await scene.scaleDb(1);
  await scene.pass(7);
  scene.crash();
  await scene.pass(40);
  t.notRegex(scene.explain(), /not be restarted/);
  t.is(scene.running().length, 1);

  scene.crash();
  await scene.pass(40);
  t.deepEqual(scene.running(), []);
});

test.serial(
  "health: failing replicas outlast restarts of all daemons, and 2 minutes without a leader",
  async (t) => {
    const scene = await HealthScene.boot(2);
    const { machines, leader } = scene.cluster;
    const ids = scene.running();
    await scene.scaleDb(0);
    scene.set(ids, "unhealthy");
    await scene.pass(2);
    for (const machine of machines) machine.kill();
    for (const machine of machines) machine.start();
    await scene.pass(60);
    t.deepEqual(scene.serving(), ids);

    const { engine } = machines.find((each) => each !== leader)!;
    const troubles = (): unknown => engine.running.map(({ trouble }) => trouble);
    leader!.kill();
    await scene.pass(70);
    t.deepEqual(troubles(), ["unhealthy"]);
    await scene.pass(60);
    t.deepEqual(troubles(), [undefined]);
  },
);

test.serial("health: a silent replica of a route is avoided, unless no other works", async (t) => {
  const scene = await HealthScene.boot(2);
  const ids = scene.running();
  await scene.addRoute();
  scene.set(ids.slice(0, 1), "silent");
  await scene.pass(30);
  t.deepEqual(scene.serving(), ids.slice(1));
  t.regex(scene.explain(), /Requests get no answer from shop_web\.\d/);
  for (const trouble of ["silent", undefined] as const) {
    scene.set(ids, trouble);
    await scene.pass(0.5);
    t.deepEqual(scene.serving(), ids);
  }
});
