import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import type { EngineTask } from "../../../src/worker/engine/engine.ts";
import {
  NodeStatus_State,
  TaskState,
  makeSecret,
  makeTask,
} from "../../../src/model/generated/types.ts";
import { Scene } from "../../manager/dispatcher/scene.ts";
import { SimEngine } from "../../simulator/engine-client.ts";
import { WorkerHost } from "./scene.ts";
import { assign, setDesiredState, startCluster, stateOf, untilState } from "./fixtures.ts";
import { chance } from "../../support/random.ts";

test.serial("agent: removes the files of finished and unknown tasks after a restart", async (t) => {
  const { scene, worker } = await startCluster();
  await scene.store.write((tx) => tx.create("secret", makeSecret({ id: "s1" })));
  for (const id of ["t1", "t2"]) {
    await assign(scene, id, "n1", { secretId: "s1" });
    await untilState(scene, id, TaskState.RUNNING);
  }
  worker.process.kill();
  worker.engine.endContainer("t1", 0);
  worker.engine.files.set("forgotten", []);
  await worker.start();
  await untilState(scene, "t1", TaskState.COMPLETE);
  await scene.sim.advance(1_000);

  t.deepEqual([...worker.engine.files.keys()], ["t2"]);
});

test.serial("agent: a running task keeps its secrets if the journal is lost", async (t) => {
  const { scene, worker } = await startCluster();
  await scene.store.write((tx) => tx.create("secret", makeSecret({ id: "s1" })));
  await assign(scene, "t1", "n1", { secretId: "s1" });
  await untilState(scene, "t1", TaskState.RUNNING);
  worker.process.kill();
  worker.disk.erase();
  worker.engine.files.set("forgotten", []);
  await worker.start();
  await scene.sim.advance(1_000);

  t.is(worker.engine.running.length, 1);
  t.deepEqual([...worker.engine.files.keys()], ["t1"]);
});

test.serial("agent: a starting task keeps its secrets if the journal is lost", async (t) => {
  const { scene, worker } = await startCluster();
  await scene.store.write((tx) => tx.create("secret", makeSecret({ id: "s1" })));
  await assign(scene, "t1", "n1", { secretId: "s1", desired: TaskState.READY });
  await untilState(scene, "t1", TaskState.READY);
  await setDesiredState(scene, "t1", TaskState.RUNNING);
  await scene.sim.runUntil(() => worker.engine.isBusy("t1"), 1_000);
  worker.process.kill();
  worker.disk.erase();
  await worker.start();
  await scene.sim.runUntil(
    () => !worker.engine.files.has("t1") || stateOf(scene, "t1") === TaskState.RUNNING,
    10_000,
  );

  t.deepEqual([...worker.engine.files.keys()], ["t1"]);
});

test.serial(
  "agent: adopts running containers after a restart instead of starting new ones",
  async (t) => {
    const { scene, worker } = await startCluster();
    await assign(scene, "t1", "n1");
    await untilState(scene, "t1", TaskState.RUNNING);
    const [container] = worker.engine.containers;

    worker.process.kill();
    await scene.sim.advance(500);
    await worker.start();
    await scene.sim.advance(5_000);

    t.is(stateOf(scene, "t1"), TaskState.RUNNING);
    t.is(worker.engine.running[0]?.id, container?.id);
    t.is(scene.stateOf("n1"), "READY");

    worker.engine.endContainer("t1", 9);
    await untilState(scene, "t1", TaskState.FAILED);
  },
);

test.serial("agent: resumes its tasks after a restart while no manager is reachable", async (t) => {
  const { scene, worker } = await startCluster();
  await assign(scene, "t1", "n1");
  await assign(scene, "t2", "n1", { desired: TaskState.READY });
  await untilState(scene, "t1", TaskState.RUNNING);
  await untilState(scene, "t2", TaskState.READY);
  scene.network.links.setUp("m1", false);
  worker.process.kill();

  await worker.start();
  await scene.sim.advance(60_000);
  t.deepEqual(worker.running, ["t1"]);
  worker.engine.endContainer("t1", 7);
  await scene.sim.advance(1_000);

  scene.network.links.setUp("m1", true);
  await untilState(scene, "t1", TaskState.FAILED, 30_000);
  t.is(stateOf(scene, "t2"), TaskState.READY);
});

test.serial("agent: a finished task does not run again after a restart", async (t) => {
  const { scene, worker } = await startCluster();
  await assign(scene, "t1", "n1", { command: ["sleep", "50", "0"] });
  await untilState(scene, "t1", TaskState.COMPLETE);
  worker.process.kill();
  await worker.start();
  await scene.sim.advance(2_000);

  t.is(stateOf(scene, "t1"), TaskState.COMPLETE);
  t.deepEqual(worker.running, []);
});

test.serial("agent: removes tasks that were unassigned while it was paused", async (t) => {
  const { scene, worker } = await startCluster();
  await assign(scene, "mine", "n1");
  await assign(scene, "moved", "n1");
  await untilState(scene, "mine", TaskState.RUNNING);
  await untilState(scene, "moved", TaskState.RUNNING);
  worker.process.pause();
  await scene.sim.advance(10_000);
  t.is(scene.stateOf("n1"), "DOWN");
  await scene.store.write((tx) => tx.remove("task", "moved"));

  worker.process.resume();
  await scene.sim.runUntil(() => worker.containers.length === 1, 5_000, "the removal");

  t.deepEqual(worker.running, ["mine"]);
  await scene.sim.advance(1_000);
  t.is(scene.stateOf("n1"), "READY");
});

test.serial("agent: stops an orphaned task after reconnecting", async (t) => {
  const { scene, worker } = await startCluster();
  await assign(scene, "t1", "n1");
  await untilState(scene, "t1", TaskState.RUNNING);
  worker.process.pause();
  await scene.sim.advance(10_000);
  await scene.store.write((tx) => {
    const task = tx.tasks.get("t1")!;
    const status = { ...task.status, state: TaskState.ORPHANED };
    tx.update("task", { ...task, status });
  });

  worker.process.resume();
  await scene.sim.runUntil(() => worker.running.length === 0, 5_000, "the stop");
  await scene.sim.advance(1_000);

  t.is(stateOf(scene, "t1"), TaskState.ORPHANED);
});

test.serial("agent: reconnects within 1 s of a leader failover", async (t) => {
  for (let seed = 1; seed <= 10; seed++) {
    const scene = await Scene.begin({}, seed);
    scene.addManager("m2");
    scene.addManager("m3");
    await scene.addNode("n1");
    scene.lead("m1");
    const worker = new WorkerHost(scene, "n1");
    await worker.start();
    await assign(scene, "t1", "n1");
    await untilState(scene, "t1", TaskState.RUNNING);
    await scene.sim.advance(3_000 + seed * 100);

    scene.manager.kill();
    scene.leader = undefined;
    await scene.sim.advance(600);
    scene.lead("m2");
    const sessions = worker.sessionCount;
    const startMs = scene.sim.nowMs;
    await scene.sim.runUntil(() => worker.sessionCount > sessions, 3_000, "a new session");

    t.true(scene.sim.nowMs - startMs < 1_000, `seed ${seed}: ${scene.sim.nowMs - startMs} ms`);
    await scene.sim.advance(5_000);
    t.is(scene.stateOf("n1"), "READY");
    t.deepEqual(worker.running, ["t1"]);
  }
});

test.serial("agent: leaves a hung leader and reports to the new one", async (t) => {
  const scene = await Scene.begin();
  scene.addManager("m2");
  await scene.addNode("n1");
  scene.lead("m1");
  const worker = new WorkerHost(scene, "n1");
  await worker.start();
  await assign(scene, "t1", "n1", { command: ["sleep", "8000", "0"] });
  await untilState(scene, "t1", TaskState.RUNNING);

  scene.manager.pause();
  await scene.sim.advance(500);
  scene.lead("m2");

  await untilState(scene, "t1", TaskState.COMPLETE, 15_000);
  t.is(scene.task("t1").status?.appliedBy, "m2");
});

test.serial("agent: persists the addresses of managers that joined later", async (t) => {
  const { scene, worker } = await startCluster();
  scene.addManager("m2");
  await scene.sim.advance(2_000);
  worker.process.kill();
  scene.manager.kill();
  scene.lead("m2");

  await worker.start();
  await scene.sim.runUntil(() => scene.stateOf("n1") === "READY", 10_000, "the node");
  await scene.sim.advance(5_000);

  t.is(scene.stateOf("n1"), "READY");
});

test.serial("agent: tasks converge despite packet loss and connection resets", async (t) => {
  for (let seed = 1; seed <= 5; seed++) {
    const scene = await Scene.begin({}, seed);
    scene.addManager("m2");
    await scene.addNode("n1", NodeStatus_State.UNKNOWN);
    scene.lead();
    const worker = new WorkerHost(scene, "n1");
    await worker.start();
    scene.network.links.options = {
      minLatencyMs: 1,
      maxLatencyMs: 50,
      lossProbability: 0.05,
      retransmitMs: 200,
    };
    for (let index = 0; index < 20; index++) {
      await assign(scene, `t${index}`, "n1");
      if (chance(scene.sim.prng, 0.3)) scene.network.reset("n1");
      await scene.sim.advance(scene.sim.prng.below(400));
      const victim = `t${scene.sim.prng.below(index + 1)}`;
      if (chance(scene.sim.prng, 0.5)) await setDesiredState(scene, victim, TaskState.SHUTDOWN);
    }
    const settled = (): boolean =>
      scene.store
        .view((tx) => tx.tasks.all())
        .every(({ desiredState, status }) => status?.state === Math.min(desiredState, 640));
    await scene.sim.runUntil(settled, 60_000, "all tasks to reach their desired state");

    const tasks = scene.store.view((tx) => tx.tasks.all());
    const running = tasks.filter(({ desiredState }) => desiredState === TaskState.RUNNING);
    t.deepEqual(worker.running, running.map(({ id }) => id).toSorted());
  }
});

test.serial("agent: resends an uncommitted status to the new leader", async (t) => {
  const scene = await Scene.begin();
  scene.addManager("m2");
  await scene.addNode("n1");
  scene.lead("m1");
  const worker = new WorkerHost(scene, "n1");
  await worker.start();
  await assign(scene, "t1", "n1");
  await untilState(scene, "t1", TaskState.RUNNING);
  const { commitPoint } = scene.store;
  scene.store.commitPoint = () => Promise.reject(new Error("no quorum"));

  // The manager accepts the report but cannot commit it.
  worker.engine.endContainer("t1", 5);
  await scene.sim.advance(2_000);
  scene.manager.kill();
  scene.store.commitPoint = commitPoint;
  scene.lead("m2");

  const task = await untilState(scene, "t1", TaskState.FAILED);
  t.is(task.status?.container?.exitCode, 5);
});

test.serial("agent: a terminal task state survives a power loss", async (t) => {
  const { scene, worker } = await startCluster();
  await assign(scene, "t1", "n1", { command: ["unpullable"] });
  await untilState(scene, "t1", TaskState.REJECTED);
  await scene.sim.advance(100);
  worker.process.kill();
  worker.disk.losePower();
  worker.engine.losePower();
  scene.network.links.setUp("m1", false);

  // A second attempt would now succeed.
  worker.engine.fateOf = () => ({});
  await worker.start();
  await scene.sim.advance(10_000);

  t.deepEqual(worker.containers, []);
});

test.serial("agent: removes an unknown container although the first listing fails", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  scene.lead();
  const worker = new WorkerHost(scene, "n1");
  worker.engine.create(makeTask({ id: "unknown" }));
  await worker.start();
  await scene.sim.runUntil(() => worker.sessionCount > 0, 1_000);

  worker.engine.setDown(true);
  await scene.sim.advance(300);
  t.deepEqual(worker.containers, ["unknown"]);
  worker.engine.setDown(false);
  await scene.sim.advance(2_000);

  t.deepEqual(worker.containers, []);
});

/** Rejects the first listing, as Docker does with HTTP status 500. */
class FailingListEngine extends SimEngine {
  #hasFailed = false;

  override async list(signal: AbortSignal): Promise<readonly EngineTask[]> {
    if (this.#hasFailed) return super.list(signal);
    this.#hasFailed = true;
    throw new OperationalError("internal", "the engine failed");
  }
}

for (const [when, hasFiles] of [
  ["after the assignments", false],
  ["at the start", true],
] as const) {
  test.serial(`agent: keeps running if the engine rejects a listing ${when}`, async (t) => {
    const scene = await Scene.begin();
    await scene.addNode("n1");
    scene.lead();
    const worker = new WorkerHost(scene, "n1");
    worker.engine.create(makeTask({ id: "unknown" }));
    if (hasFiles) worker.engine.files.set("unknown", []);
    worker.extraDeps = { engine: new FailingListEngine(worker.engine, worker.process) };

    await worker.start();
    await scene.sim.advance(3_000);

    t.deepEqual(worker.containers, []);
  });
}
