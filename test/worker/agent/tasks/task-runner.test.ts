import test from "ava";
import { TaskState } from "../../../../src/model/generated/types.ts";
import { Semaphore } from "../../../../src/system/async/semaphore.ts";
import { TaskRunner } from "../../../../src/worker/agent/tasks/task-runner.ts";
import { SimEngineHost } from "../../../simulator/engine.ts";
import { Simulation } from "../../../simulator/simulation.ts";
import { task } from "../../../support/build.ts";

const NEVER = new AbortController().signal;
const ASSIGNED = task("t1", { state: TaskState.ASSIGNED });

class RunnerScene {
  readonly sim = new Simulation(1);
  readonly host = new SimEngineHost(this.sim, "n1");
  readonly process = this.sim.process("agent");
  readonly engine = this.host.connect(this.process);
  isProvided = true;
  mayStart = true;
  readonly journaled: unknown[] = [];
  readonly runner = new TaskRunner(
    {
      engine: this.engine,
      checkStart: () => undefined,
      clock: this.process.clock,
      log: this.process.log,
      permits: new Semaphore(1),
      stopPermits: new Semaphore(1),
      isProvided: () => this.isProvided,
      mayStart: () => this.mayStart,
      reload: () => Promise.resolve(undefined),
      wait: (task, signal) => this.engine.wait(task, signal),
      keep: ({ status }) => void this.journaled.push(status?.state),
      report: () => undefined,
    },
    ASSIGNED.id,
  );

  async start(assigned = ASSIGNED): Promise<void> {
    this.runner.assign(assigned);
    this.runner.run(NEVER).catch((error: unknown) => this.sim.fail(error));
    await this.sim.advance(1_000);
  }
}

test.serial(
  "TaskRunner: stops an ended task's container, retrying while the engine is down",
  async (t) => {
    const scene = new RunnerScene();
    const { sim, engine, host, runner } = scene;
    await sim.finish(engine.prepare(ASSIGNED, NEVER));
    await sim.finish(engine.start(ASSIGNED, NEVER));
    await scene.start(task("t1", { state: TaskState.FAILED }));

    host.setDown(true);
    runner.foundRunning();
    await sim.advance(1_000);
    t.is(host.running.length, 1);
    host.setDown(false);
    await sim.advance(10_000);

    t.is(host.running.length, 0);
    t.is(runner.task?.status?.state, TaskState.FAILED);
  },
);

test.serial("TaskRunner: a stale assignment does not cancel a shutdown", async (t) => {
  const scene = new RunnerScene();
  await scene.start();

  scene.runner.assign({ ...ASSIGNED, desiredState: TaskState.SHUTDOWN });
  scene.runner.assign(ASSIGNED);
  await scene.sim.advance(1_000);

  t.is(scene.runner.task?.status?.state, TaskState.SHUTDOWN);
});

test.serial("TaskRunner: creates no container until the task's dependencies arrive", async (t) => {
  const scene = new RunnerScene();
  scene.isProvided = false;
  await scene.start();
  t.is(scene.host.containers.length, 0);

  scene.isProvided = true;
  scene.runner.wake();
  await scene.sim.advance(1_000);

  t.is(scene.host.running.length, 1);
});

test.serial("TaskRunner: creates the container, but starts it only when it may", async (t) => {
  const scene = new RunnerScene();
  scene.mayStart = false;
  await scene.start();
  t.deepEqual([scene.host.containers.length, scene.host.running.length], [1, 0]);

  scene.mayStart = true;
  scene.runner.wake();
  await scene.sim.advance(1_000);

  t.is(scene.host.running.length, 1);
});

test.serial("TaskRunner: does not journal a state that it leaves at once", async (t) => {
  const scene = new RunnerScene();
  await scene.start();

  const { ASSIGNED, PREPARING, STARTING, RUNNING } = TaskState;
  t.deepEqual(scene.journaled, [ASSIGNED, PREPARING, STARTING, RUNNING]);
});
