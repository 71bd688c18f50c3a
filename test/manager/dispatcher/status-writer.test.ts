import test from "ava";
import { errorCodeOf } from "../../../src/base/errors.ts";
import { TaskState } from "../../../src/model/generated/types.ts";
import { Scene } from "./scene.ts";

test.serial("dispatcher: batches status writes and sets appliedBy and appliedAt", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  for (const id of ["t1", "t2"]) await scene.addTask(id, "n1");
  scene.lead();
  const agent = scene.worker("n1");
  await agent.register();
  const before = scene.store.commitCount;

  await agent.report({ t1: TaskState.ACCEPTED });
  await agent.report({ t1: TaskState.PREPARING, t2: TaskState.ACCEPTED });
  await scene.sim.advance(30);

  t.is(scene.task("t1").status?.state, TaskState.PREPARING);
  t.is(scene.task("t2").status?.state, TaskState.ACCEPTED);
  t.is(scene.task("t1").status?.appliedBy, "m1");
  t.truthy(scene.task("t1").status?.appliedAt);
  t.is(scene.store.commitCount, before + 1);
});

test.serial(
  "dispatcher: ignores stale statuses, duplicates and statuses of deleted tasks",
  async (t) => {
    const scene = await Scene.begin();
    await scene.addNode("n1");
    await scene.addTask("t1", "n1", TaskState.RUNNING);
    scene.lead();
    const agent = scene.worker("n1");
    await agent.register();
    await agent.report({ t1: TaskState.RUNNING });
    await scene.sim.advance(50);
    const before = scene.store.commitCount;

    await agent.report({ t1: TaskState.STARTING, gone: TaskState.RUNNING });
    await scene.sim.advance(50);
    await agent.report({ t1: TaskState.RUNNING });
    await scene.sim.advance(50);

    t.is(scene.task("t1").status?.state, TaskState.RUNNING);
    t.is(scene.store.commitCount, before);
  },
);

test.serial("dispatcher: rejects a status for another node's task", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  await scene.addTask("t1", "n2");
  scene.lead();
  const agent = scene.worker("n1");
  await agent.register();

  const error = await t.throwsAsync(agent.report({ t1: TaskState.RUNNING }));

  t.is(errorCodeOf(error), "permissionDenied");
});

test.serial("dispatcher: retries a status write after a store failure", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  await scene.addTask("t1", "n1");
  scene.lead();
  const agent = scene.worker("n1");
  await agent.register();
  const commitPoint = scene.store.commitPoint;
  scene.store.commitPoint = () => Promise.reject(new Error("disk is full"));
  await agent.report({ t1: TaskState.RUNNING });
  await scene.sim.advance(100);

  scene.store.commitPoint = commitPoint;
  await scene.sim.advance(600);

  t.is(scene.task("t1").status?.state, TaskState.RUNNING);
});

test.serial("dispatcher: a stale status does not replace a queued one", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  await scene.addTask("t1", "n1");
  scene.lead();
  const agent = scene.worker("n1");
  await agent.register();

  await agent.report({ t1: TaskState.RUNNING });
  await agent.report({ t1: TaskState.STARTING });
  await scene.sim.advance(100);

  t.is(scene.task("t1").status?.state, TaskState.RUNNING);
});
