import test from "ava";
import {
  TaskState,
  makeContainerSpec,
  makeSecret,
  makeTask,
  makeTaskSpec,
  makeTaskStatus,
} from "../../../src/model/generated/types.ts";
import { WorkerHost } from "./scene.ts";
import { assign, setDesiredState, startCluster, stateOf, untilState } from "./fixtures.ts";

test.serial("agent: runs an assigned task and reports its container", async (t) => {
  const { scene, worker } = await startCluster();
  await assign(scene, "t1", "n1");

  const task = await untilState(scene, "t1", TaskState.RUNNING);

  t.deepEqual(worker.running, ["t1"]);
  t.is(task.status?.message, "started");
  t.is(task.status?.container?.containerId, worker.engine.containers[0]?.id);
  t.is(task.status?.appliedBy, "m1");
  t.is(scene.node("n1").description?.hostname, "n1");
});

test.serial(
  "agent: a task with desired state READY starts only after it changes to RUNNING",
  async (t) => {
    const { scene, worker } = await startCluster();
    await assign(scene, "t1", "n1", { desired: TaskState.READY });
    await untilState(scene, "t1", TaskState.READY);
    t.deepEqual(worker.running, []);

    await setDesiredState(scene, "t1", TaskState.RUNNING);
    await untilState(scene, "t1", TaskState.RUNNING);
  },
);

test.serial(
  "agent: a task is COMPLETE on exit code 0, and FAILED with the code otherwise",
  async (t) => {
    const { scene } = await startCluster();
    await assign(scene, "good", "n1", { command: ["sleep", "50", "0"] });
    await assign(scene, "bad", "n1", { command: ["sleep", "50", "3"] });

    await untilState(scene, "good", TaskState.COMPLETE);
    const bad = await untilState(scene, "bad", TaskState.FAILED);

    t.is(bad.status?.err, "task: non-zero exit (3)");
    t.is(bad.status?.container?.exitCode, 3);
  },
);

test.serial("agent: a task is REJECTED if prepare fails, and FAILED if start fails", async (t) => {
  const { scene } = await startCluster();
  await assign(scene, "a", "n1", { command: ["unpullable"] });
  await assign(scene, "b", "n1", { command: ["unstartable"] });

  const rejected = await untilState(scene, "a", TaskState.REJECTED);
  const failed = await untilState(scene, "b", TaskState.FAILED);

  t.is(rejected.status?.err, "No such image");
  t.is(failed.status?.err, "no such file or directory");
});

test.serial("agent: a stopped task keeps its container until the task is removed", async (t) => {
  const { scene, worker } = await startCluster();
  await assign(scene, "t1", "n1");
  await untilState(scene, "t1", TaskState.RUNNING);

  await setDesiredState(scene, "t1", TaskState.SHUTDOWN);
  await untilState(scene, "t1", TaskState.SHUTDOWN);
  t.deepEqual(worker.running, []);
  t.deepEqual(worker.containers, ["t1"]);

  await scene.store.write((tx) => tx.remove("task", "t1"));
  await scene.sim.runUntil(() => worker.containers.length === 0, 2_000, "the container's removal");
  t.pass();
});

test.serial(
  "agent: a new desired state interrupts the backoff for an unreachable engine",
  async (t) => {
    const { scene, worker } = await startCluster();
    await scene.sim.advance(100);
    worker.engine.setDown(true);
    await assign(scene, "t1", "n1");
    await untilState(scene, "t1", TaskState.PREPARING);
    await scene.sim.advance(5_000);
    t.regex(scene.task("t1").status?.err ?? "", /Cannot reach/);

    worker.engine.setDown(false);
    await setDesiredState(scene, "t1", TaskState.SHUTDOWN);
    await untilState(scene, "t1", TaskState.SHUTDOWN, 1_000);
  },
);

test.serial("agent: a waiting task starts once the engine recovers", async (t) => {
  const { scene, worker } = await startCluster();
  await scene.sim.advance(100);
  worker.engine.setDown(true);
  await assign(scene, "t1", "n1");
  await scene.sim.advance(10_000);
  worker.engine.setDown(false);

  await untilState(scene, "t1", TaskState.RUNNING, 20_000);
  t.is(scene.task("t1").status?.err, "");
});

test.serial("agent: a secret is present while its task runs and removed afterwards", async (t) => {
  const { scene, worker } = await startCluster();
  await scene.store.write((tx) => tx.create("secret", makeSecret({ id: "s1" })));
  await assign(scene, "t1", "n1", { secretId: "s1" });
  await untilState(scene, "t1", TaskState.RUNNING);
  t.truthy(worker.dependencies.secret("s1"));
  t.is(worker.engine.files.get("t1")?.length, 1);

  await setDesiredState(scene, "t1", TaskState.SHUTDOWN);
  await untilState(scene, "t1", TaskState.SHUTDOWN);
  await scene.sim.advance(100);
  t.is(worker.dependencies.secret("s1"), undefined);
  t.is(worker.engine.files.size, 0);
});

test.serial("agent: removes the containers of unknown tasks", async (t) => {
  const { scene, worker } = await startCluster();
  await assign(scene, "t1", "n1");
  await untilState(scene, "t1", TaskState.RUNNING);
  worker.process.kill();
  const fresh = new WorkerHost(scene, "n1");
  const stale = worker.engine.connect(scene.sim.process("n1"));
  const unknownTask = makeTask({ id: "forgotten", spec: makeTaskSpec() });
  const never = new AbortController().signal;
  await scene.sim.finish(
    stale.prepare(unknownTask, never).then(() => stale.start(unknownTask, never)),
  );
  t.deepEqual(worker.running, ["forgotten", "t1"]);

  // Same engine, but an empty disk and therefore no journal.
  Object.assign(fresh, { engine: worker.engine });
  await fresh.start();
  await scene.sim.runUntil(() => worker.containers.length === 1, 5_000, "the removal");

  t.deepEqual(worker.running, ["t1"]);
  await scene.sim.advance(500);
  t.is(stateOf(scene, "t1"), TaskState.RUNNING);
});

test.serial("agent: starts 80 tasks within 1.5 s and batches the status reports", async (t) => {
  const { scene, worker } = await startCluster();
  await scene.sim.advance(200);
  const before = scene.store.commitCount;
  await scene.store.write((tx) => {
    for (let index = 0; index < 80; index++) {
      tx.create(
        "task",
        makeTask({
          id: `t${String(index).padStart(2, "0")}`,
          nodeId: "n1",
          desiredState: TaskState.RUNNING,
          status: makeTaskStatus({ state: TaskState.ASSIGNED }),
          spec: makeTaskSpec({ container: makeContainerSpec() }),
        }),
      );
    }
  });
  const startMs = scene.sim.nowMs;
  const allRun = (): boolean =>
    scene.store
      .view((tx) => tx.tasks.onNode("n1"))
      .every(({ status }) => status?.state === TaskState.RUNNING);
  await scene.sim.runUntil(allRun, 10_000, "all tasks");

  t.is(worker.running.length, 80);
  // Each task takes at most 150 ms, so this requires concurrent starts.
  t.true(scene.sim.nowMs - startMs < 1_500, `took ${scene.sim.nowMs - startMs} ms`);
  t.true(scene.store.commitCount - before < 60, `${scene.store.commitCount - before} entries`);
});

test.serial("agent: 30 tasks that are slow to stop do not wait for each other", async (t) => {
  const { scene, worker } = await startCluster();
  const ids = Array.from({ length: 30 }, (_, index) => `t${index}`);
  for (const id of ids) await assign(scene, id, "n1");
  for (const id of ids) await untilState(scene, id, TaskState.RUNNING);
  Object.assign(worker.engine.options, { stopMs: 2_000 });

  for (const id of ids) await setDesiredState(scene, id, TaskState.SHUTDOWN);
  await scene.sim.advance(2_500);

  t.deepEqual(worker.running, []);
});

test.serial("agent: sends a changed node description and keeps its session id", async (t) => {
  const { scene, worker } = await startCluster();
  await scene.sim.advance(1_000);
  Object.assign(worker.engine.options, { nanoCpus: 8e9 });
  await scene.sim.advance(25_000);

  t.is(scene.node("n1").description?.resources?.nanoCpus, 8e9);
  t.is(worker.sessionCount, 1);
  t.is(scene.stateOf("n1"), "READY");
});

test.serial("agent: a clean stop leaves containers running and no timers", async (t) => {
  const { scene, worker } = await startCluster();
  await assign(scene, "t1", "n1");
  await untilState(scene, "t1", TaskState.RUNNING);

  await worker.stop();
  await scene.stepDown();
  await scene.sim.advance(50);

  t.deepEqual(worker.running, ["t1"]);
  t.is(scene.sim.pendingCount, 0);
});

test.serial("agent: a task reassigned at any point during its removal runs again", async (t) => {
  for (let delayMs = 0; delayMs < 250; delayMs += 10) {
    const { scene, worker } = await startCluster();
    await assign(scene, "t1", "n1");
    await untilState(scene, "t1", TaskState.RUNNING);
    await scene.store.write((tx) => tx.remove("task", "t1"));
    await scene.sim.advance(delayMs);
    await assign(scene, "t1", "n1");

    await untilState(scene, "t1", TaskState.RUNNING);
    await scene.sim.advance(1_000);
    t.deepEqual(worker.running, ["t1"], `after ${delayMs} ms`);
  }
});
