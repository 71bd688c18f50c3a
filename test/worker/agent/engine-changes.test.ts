import test from "ava";
import {
  TaskState,
  makeEngineDescription,
  makeNodeDescription,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { Wake } from "../../../src/system/async/wake.ts";
import { NodeDescriber } from "../../../src/worker/agent/node-describer.ts";
import { Scene } from "../../manager/dispatcher/scene.ts";
import { WorkerHost } from "./scene.ts";
import { OperationalError } from "../../../src/base/errors.ts";

const MISSING = "Docker Engine does not answer";
const describeWithoutEngine = (): ReturnType<typeof makeNodeDescription> =>
  makeNodeDescription({
    engine: makeEngineDescription({ labels: { [LABELS.engineMissing.key]: MISSING } }),
  });

async function begin(): Promise<{ readonly scene: Scene; readonly worker: WorkerHost }> {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  scene.lead();
  const worker = new WorkerHost(scene, "n1");
  return { scene, worker };
}

test.serial(
  "agent: a node is marked down, with the reason, while its engine stays unreachable",
  async (t) => {
    const { scene, worker } = await begin();
    worker.extraDeps = { describeWithoutEngine };
    await worker.start();
    await scene.sim.runUntil(() => scene.stateOf("n1") === "READY", 5_000, "a session");

    worker.isEngineUp = false;
    await scene.sim.runUntil(() => scene.stateOf("n1") === "DOWN", 60_000, "the node to be down");

    const { status, description } = scene.node("n1");
    t.is(status?.message, MISSING);
    t.is(description?.hostname, "n1", "the last description is kept");
    await scene.sim.advance(30_000);
    t.is(scene.stateOf("n1"), "DOWN");

    worker.isEngineUp = true;
    await scene.sim.runUntil(() => scene.stateOf("n1") === "READY", 5_000, "the node to be back");
    t.is(scene.node("n1").description?.engine?.labels[LABELS.engineMissing.key], undefined);
  },
);

for (const [engine, labels, code, state] of [
  ["is stopped, with live-restore", {}, "unavailable", "READY"],
  [
    "is stopped, without live-restore",
    { [LABELS.liveRestore.key]: "false" },
    "unavailable",
    "DOWN",
  ],
  ["hangs", {}, "deadlineExceeded", "DOWN"],
] as const) {
  test.serial(`agent: a node is ${state} after 40 s if its engine ${engine}`, async (t) => {
    const { scene, worker } = await begin();
    const description = makeNodeDescription({ engine: makeEngineDescription({ labels }) });
    const describe = (): Promise<typeof description> =>
      worker.isEngineUp
        ? Promise.resolve(description)
        : Promise.reject(new OperationalError(code, MISSING));
    worker.extraDeps = { describe, describeWithoutEngine };
    await worker.start();
    await scene.sim.runUntil(() => scene.stateOf("n1") === "READY", 5_000, "a session");

    worker.isEngineUp = false;
    await scene.sim.advance(40_000); // The next description is due within 20 s.

    t.is(scene.stateOf("n1"), state);
  });
}

test.serial("agent: a daemon that starts before its engine keeps its node's state", async (t) => {
  const { scene, worker } = await begin();
  worker.extraDeps = { describeWithoutEngine };
  worker.isEngineUp = false;

  await worker.start();

  await scene.sim.runUntil(() => scene.stateOf("n1") === "READY", 3_000, "a session");
  await scene.sim.advance(10_000);
  t.is(scene.stateOf("n1"), "READY");
  worker.isEngineUp = true;
  await scene.sim.runUntil(
    () => scene.node("n1").description?.hostname === "n1",
    3_000,
    "the description",
  );
});

test.serial("agent: rejects tasks that were assigned before the engine type changed", async (t) => {
  const { scene, worker } = await begin();
  await scene.addTask("before", "n1");
  let isSettled = false;
  worker.extraDeps = { onEarlierTasksRejected: () => (isSettled = true) };
  await worker.start();
  const stateOf = (id: string): TaskState | undefined => scene.task(id).status?.state;
  await scene.sim.runUntil(() => stateOf("before") === TaskState.REJECTED, 5_000, "rejection");

  await scene.addTask("after", "n1");
  await scene.sim.runUntil(() => stateOf("after") === TaskState.RUNNING, 5_000, "the new task");

  t.regex(scene.task("before").status?.err ?? "", /changed its engine/);
  t.deepEqual(worker.containers, ["after"]);
  await scene.sim.runUntil(() => isSettled, 15_000, "the change to be over");
});

const NEVER = new AbortController().signal;
const log = { debug() {}, info() {}, warn() {}, error() {}, child: () => log };

function failingDescriber(scene: Scene, afterMs: number, described = new Wake()): NodeDescriber {
  const { clock } = scene.manager;
  const describe = (): Promise<never> =>
    clock.sleep(afterMs, NEVER).then(() => Promise.reject(new Error("no response")));
  return new NodeDescriber({ clock, log, describe, describeWithoutEngine, described });
}

test.serial("NodeDescriber: reports a hung engine after the first timeout", async (t) => {
  const { scene } = await begin();
  const description = failingDescriber(scene, 20_000).describe(NEVER);
  await scene.sim.advance(21_000);
  t.deepEqual(await description, describeWithoutEngine());
});

test.serial("NodeDescriber: several failures schedule one retry", async (t) => {
  const { scene } = await begin();
  const described = new Wake();
  const describer = failingDescriber(scene, 100, described);
  let retries = 0;
  void (async () => {
    for (; ; retries++) await described.wait(NEVER);
  })();

  for (let i = 0; i < 5; i++) await scene.sim.finish(describer.describe(NEVER));
  await scene.sim.advance(5_000);

  t.is(retries, 1);
});

for (const hostname of ["n1", "renamed"]) {
  test.serial(
    `agent: restarts as ${hostname} beside a slow engine, and its node stays ready`,
    async (t) => {
      const { scene, worker } = await begin();
      await scene.addTask("web", "n1");
      await worker.start();
      await scene.sim.runUntil(() => worker.running.length === 1, 5_000, "the task");
      await worker.stop();
      worker.process.kill();
      const description = makeNodeDescription({ ...scene.node("n1").description, hostname });
      let sessions = 0;
      worker.extraDeps = {
        describe: (signal) => worker.process.clock.sleep(4_000, signal).then(() => description),
        reportUsage: async () => {
          sessions++;
        },
      };

      await worker.start();

      for (let second = 0; second < 10; second++) {
        await scene.sim.advance(1_000);
        t.is(scene.stateOf("n1"), "READY");
      }
      t.is(scene.node("n1").description?.hostname, hostname);
      t.is(sessions, hostname === "n1" ? 1 : 2, "only a changed description reopens the session");
    },
  );
}
