import test from "ava";
import {
  Mount_Type,
  NodeStatus_State,
  TaskState,
  makeAnnotations,
  makeContainerSpec,
  makeEngineDescription,
  makeMount,
  makePlacement,
  makeTaskStatus,
  type Task,
} from "../../src/model/generated/types.ts";
import { timestampOf } from "../../src/model/time.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { webService } from "../manager/support/cluster.ts";
import { node } from "../support/build.ts";
import { BoardScene, GIB, reserving, never } from "./scene.ts";
import { hold } from "../manager/support/holds.ts";
import { LEASE_WAIT } from "../../src/model/status/stored-texts.ts";

const VOLUME = makeMount({ type: Mount_Type.VOLUME, source: "data", target: "/data" });

function createDatabase(
  scene: BoardScene,
  constraints: readonly string[],
  memory = 0,
): Promise<void> {
  const container = makeContainerSpec({ image: "app:1", mounts: [VOLUME] });
  const spec = reserving(memory, { container, placement: makePlacement({ constraints }) });
  const annotations = makeAnnotations({ name: "db", labels: { [LABELS.volumes.key]: "any" } });
  return scene.createService(webService(1, { id: "db", spec: { ...spec, annotations } }));
}

/** Returns a cluster without a leader, so that the test decides what happens to the tasks. */
async function withDatabase(constraints: readonly string[]): Promise<readonly [BoardScene, Task]> {
  const scene = new BoardScene(1, [node("n1"), node("n2")]);
  await createDatabase(scene, constraints);
  await scene.waitForRunning("db", 1);
  await scene.sim.advance(1000);
  await scene.depose();
  return [scene, scene.tasks("db")[0]!];
}

test.serial("board: a database pinned to a down node waits for that node", async (t) => {
  const [scene] = await withDatabase(["node.id==n2"]);
  await scene.killNode("n2");
  const [problem] = await scene.problems();

  t.like(problem, {
    title: "host-n2 is down",
    consequences: [{ title: "db runs 0 of 1 replica" }],
  });
  t.regex(problem!.consequences![0]!.detail, /^db.1 is on host-n2. It can run on no other node/);
  t.like(scene.board.service("db").lanes, [{ waitsFor: "waits for host-n2, which is down" }]);
});

test.serial("board: a database that may move names its patience and its volumes", async (t) => {
  const [scene, task] = await withDatabase([]);
  await scene.killNode(task.nodeId);

  t.regex(
    (await scene.problems())[0]!.consequences![0]!.detail,
    /patience of 30 s. Local volumes stay on host-n/,
  );
});

test.serial(
  "board: a new task that is pinned to a down node does not need more nodes",
  async (t) => {
    const scene = new BoardScene(1, [node("n1"), node("n2")]);
    await scene.sim.advance(100);
    await scene.killNode("n2");
    await createDatabase(scene, ["node.hostname==host-n2"]);
    const [problem] = await scene.problems();

    t.like(problem, { key: "down/n2", consequences: [{ key: "waiting/db" }] });
    t.regex(problem!.procedures![0]!.steps[0]!.text, /^Start host-n2/);
    t.notRegex(JSON.stringify(problem), /node add|join-token/);
  },
);

test.serial("board: a task that is pinned to a full node does not need more nodes", async (t) => {
  const scene = new BoardScene(1, [node("n1"), node("n2", { memoryBytes: GIB })]);
  await createDatabase(scene, ["node.hostname==host-n2"], 2 * GIB);

  t.like(await scene.problems(), [{ command: "skein node ps host-n2" }]);
});

test.serial("board: a dropped replacement does not hide the task that stayed", async (t) => {
  const [scene, task] = await withDatabase([]);
  const status = makeTaskStatus({ state: TaskState.REJECTED, err: "No such image" });
  const dropped = { ...task, id: "dropped", desiredState: TaskState.SHUTDOWN, status };
  await scene.sim.finish(scene.store.update((tx) => tx.create("task", dropped)));

  t.deepEqual(await scene.problems(), []);
  t.like(scene.board.service("db").lanes, [{ waitsFor: "" }]);
});

test.serial("board: a node that reported a disk failure is not called silent", async (t) => {
  const scene = new BoardScene(1, [node("n1"), node("n2")]);
  const engine = makeEngineDescription({
    labels: { [LABELS.engineMissing.key]: "disk failure: full" },
  });
  await scene.setNode("n2", (old) => ({ ...old, description: { ...old.description!, engine } }));
  await scene.killNode("n2");

  t.like(await scene.problems(), [
    { detail: "Its last report: disk failure: full.", command: "skein doctor" },
  ]);
});

test.serial("board: a database on a full disk still serves, and the cure is space", async (t) => {
  const [scene] = await withDatabase(["node.id==n2"]);
  const message = "disk failure: No space left on device";
  const engine = makeEngineDescription({ labels: { [LABELS.engineMissing.key]: message } });
  await scene.setNode("n2", (old) => ({
    ...old,
    description: { ...old.description!, engine },
    status: { ...old.status, state: NodeStatus_State.DOWN, message },
  }));
  const problems = await scene.problems();

  t.is(problems.length, 1);
  t.like(problems[0], {
    title: "host-n2 cannot write to its state directory",
    consequences: [{ title: "db depends on the disk of host-n2" }],
  });
  for (const { advice } of problems) t.regex(advice!, /^Free space on host-n2/);
  const { summary } = await scene.sim.finish(scene.board.overview(new AbortController().signal));
  t.regex(summary.detail, /^1 task runs on \d nodes/);
  const viewer = scene.view();
  await scene.sim.advance(1000);
  t.deepEqual(
    [viewer.state.nodes.get("n2")?.running, viewer.state.services.get("db")?.running],
    [1, 1],
  );
  t.like(scene.board.service("db").lanes, [{ waitsFor: "" }]);

  await scene.killNode("n2");
  await scene.sim.advance(1000);
  t.is(viewer.state.services.get("db")?.running, 0);
});

const POWER_CUT = "task: non-zero exit (255)";
const CRASH = "task: non-zero exit (1)";
const SHUTDOWN = "task: interrupted by a shutdown of the engine or host";

for (const [title, errors, gapMs, expected] of [
  ["two power cuts are no restart loop", [POWER_CUT, POWER_CUT], 0, []],
  ["a crash and a later power cut are no restart loop", [CRASH, POWER_CUT], 600_000, []],
  ["shutdowns of the engine are no restart loop", [SHUTDOWN, SHUTDOWN, SHUTDOWN], 0, []],
  [
    "three quick exits with 255 are a restart loop",
    [POWER_CUT, POWER_CUT, POWER_CUT],
    0,
    ["web.1 keeps restarting"],
  ],
  [
    "three slow exits with 255 may be outages",
    [POWER_CUT, POWER_CUT, POWER_CUT],
    300_000,
    ["web.1 ended repeatedly"],
  ],
] as const) {
  test.serial(`board: ${title}`, async (t) => {
    const scene = new BoardScene(1, [node("n1")]);
    await scene.createService(webService(1));
    for (const err of errors) {
      await scene.sim.advance(gapMs);
      await scene.waitForRunning("web", 1);
      const task = scene.running("web")[0]!;
      const appliedAt = timestampOf(scene.process.clock.wallMs());
      const status = { ...task.status, state: TaskState.FAILED, err, appliedAt };
      await scene.sim.finish(scene.store.update((tx) => tx.update("task", { ...task, status })));
    }
    await scene.waitForRunning("web", 1);

    t.deepEqual(
      (await scene.problems()).map((problem) => problem.title),
      [...expected],
    );
  });
}

test.serial("board: a task that waits for its lease names the holder and the time", async (t) => {
  const [scene, task] = await withDatabase([]);
  scene.agents.unplug(task.nodeId);
  const err = `${LEASE_WAIT}: waiting until task a on n3 has stopped, or its lease runs out at 12:00`;
  const status = makeTaskStatus({ ...task.status, state: TaskState.STARTING, err });
  await scene.sim.finish(scene.store.update((tx) => tx.update("task", { ...task, status })));
  const [problem] = await scene.problems();

  t.like(problem, { detail: `db.1 has not started, because ${err}.`, command: "skein explain db" });
});

test.serial("board: a held node that is down is not offered for removal", async (t) => {
  const [scene, { nodeId }] = await withDatabase([]);
  scene.lead();
  await hold(scene, nodeId);
  await scene.killNode(nodeId);
  const [host] = await scene.problems();

  t.regex(host!.consequences![0]!.detail, /^One task has waited .* for host-n., which is held\.$/);
  t.like(host, {
    title: `host-${nodeId} is held and down`,
    command: undefined,
    procedures: undefined,
  });
});

test.serial(
  "board: replicas that stay on one node name the setting that spreads them",
  async (t) => {
    const scene = new BoardScene(1, [node("n1"), node("n2")]);
    await scene.killNode("n2");
    await scene.createService(webService(2));
    await scene.waitForRunning("web", 2);
    const keys = async (): Promise<string[]> => (await scene.problems()).map(({ key }) => key);
    t.false((await keys()).includes("shared-node/web"));

    await scene.reviveNode("n2");

    t.like(await scene.problems(), [
      {
        title: "All replicas of web run on host-n1",
        command: "skein swarm update --rebalance auto",
      },
    ]);
    await scene.updateService("web", (spec) => ({
      ...spec,
      annotations: { ...spec.annotations, labels: { [LABELS.rebalance.key]: "manual" } },
    }));
    t.deepEqual(await keys(), []);
  },
);

test.serial("board: an overview includes a change just before it", async (t) => {
  const scene = new BoardScene(1, [node("n1"), node("n2")]);
  await scene.problems();

  await scene.killNode("n2");

  const { summary } = await scene.sim.finish(scene.board.overview(never));
  t.regex(summary.detail, /on 1 of 2 nodes/);
});
