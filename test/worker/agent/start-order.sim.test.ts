import test from "ava";
import { explainTask } from "../../../src/manager/orchestrator/explain/explain.ts";
import {
  Mount_Type,
  TaskState,
  makeAnnotations,
  makeContainerSpec,
  makeMount,
  makeTask,
  makeTaskSpec,
  makeTaskStatus,
  type Task,
} from "../../../src/model/generated/types.ts";
import { durationOf } from "../../../src/model/time.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { Scene } from "../../manager/dispatcher/scene.ts";
import { setDesiredState, startCluster, untilState } from "./fixtures.ts";
import type { WorkerHost } from "./scene.ts";

const GRACE_MS = 600_000;

/** A task of slot 1 on `n1` that ignores the stop signal. */
function slowTask(id: string, fields: Partial<Task> = {}, volume?: string): Task {
  const mounts =
    volume === undefined
      ? []
      : [
          makeMount({
            type: volume.startsWith("/") ? Mount_Type.BIND : Mount_Type.VOLUME,
            source: volume,
          }),
        ];
  const container = makeContainerSpec({
    command: ["stubborn"],
    stopGracePeriod: durationOf(GRACE_MS),
    mounts,
  });
  return makeTask({
    id,
    serviceId: "db",
    slot: 1,
    nodeId: "n1",
    desiredState: TaskState.RUNNING,
    status: makeTaskStatus({ state: TaskState.ASSIGNED }),
    spec: makeTaskSpec({ container }),
    ...fields,
  });
}

const create = (scene: Scene, task: Task): Promise<void> =>
  scene.store.write((tx) => tx.create("task", task));

/** What happens to the task `old` around the creation of `next`. */
type Departure = (
  scene: Scene,
  worker: WorkerHost,
  createNext: () => Promise<void>,
) => Promise<void>;

/** Returns the tasks that were running when `next` started. */
async function runningAtStart(
  departure: Departure,
  next = slowTask("next"),
  volume?: string,
): Promise<readonly string[]> {
  const { scene, worker } = await startCluster();
  await create(scene, slowTask("old", {}, volume));
  await untilState(scene, "old", TaskState.RUNNING);
  let running: readonly string[] = [];
  worker.engine.onStart = () => (running = worker.running);
  await departure(scene, worker, () => create(scene, next));
  await untilState(scene, "next", TaskState.RUNNING, 3 * GRACE_MS);
  return running;
}

const stop: Departure = async (scene, _worker, createNext) => {
  await setDesiredState(scene, "old", TaskState.SHUTDOWN);
  await createNext();
};

const remove: Departure = async (scene, _worker, createNext) => {
  await scene.store.write((tx) => tx.remove("task", "old"));
  await createNext();
};

const DEPARTURES: Readonly<Record<string, Departure>> = {
  "is asked to stop": stop,
  "is deleted": remove,
  "is orphaned": async (scene, _worker, createNext) => {
    const status = makeTaskStatus({ state: TaskState.ORPHANED });
    const orphan = { ...scene.task("old"), status, desiredState: TaskState.SHUTDOWN };
    await scene.store.write((tx) => tx.update("task", orphan));
    await createNext();
  },
  "is deleted and the agent restarts": async (scene, worker, createNext) => {
    await remove(scene, worker, createNext);
    await scene.sim.advance(2_000);
    worker.process.kill();
    await worker.start();
  },
  "is deleted and the journal is lost": async (scene, worker, createNext) => {
    worker.process.kill();
    worker.disk.erase();
    await remove(scene, worker, createNext);
    await worker.start();
  },
  "is still wanted for a while": async (scene, _worker, createNext) => {
    await scene.sim.advance(1_000);
    await createNext();
    await scene.sim.advance(10_000);
    await setDesiredState(scene, "old", TaskState.SHUTDOWN);
  },
};

for (const [name, departure] of Object.entries(DEPARTURES)) {
  test.serial(`start order: a task waits for a predecessor that ${name}`, async (t) => {
    t.deepEqual(await runningAtStart(departure), []);
  });
}

test.serial(
  "start order: another service's task waits only if it writes the same volume",
  async (t) => {
    for (const departure of [stop, remove]) {
      const other = (volume: string): Task => slowTask("next", { serviceId: "other" }, volume);
      t.deepEqual(await runningAtStart(departure, other("data"), "data"), []);
      t.deepEqual(await runningAtStart(departure, other("logs"), "data"), ["old"]);
    }
  },
);

test.serial("start order: a start-first task does not wait for its own service", async (t) => {
  const annotations = makeAnnotations({ labels: { [LABELS.startFirst.key]: "true" } });
  t.deepEqual(await runningAtStart(stop, slowTask("next", { annotations }, "data"), "data"), [
    "old",
  ]);
});

test.serial(
  "start order: the leader withholds the start from an agent that does not check",
  async (t) => {
    const scene = await Scene.begin();
    await scene.addNode("n1");
    const status = makeTaskStatus({ state: TaskState.RUNNING });
    await create(scene, slowTask("next"));
    await create(scene, slowTask("old", { status, desiredState: TaskState.SHUTDOWN }));
    scene.lead();
    const agent = scene.worker("n1");
    await agent.register();
    agent.listen();
    const sent = (): readonly TaskState[] =>
      agent.assignments
        .flatMap(({ changes }) => changes.flatMap(({ assignment }) => assignment?.task ?? []))
        .flatMap(({ id, desiredState }) => (id === "next" ? [desiredState] : []));

    await scene.sim.advance(500);
    t.deepEqual(sent(), [TaskState.READY]);
    t.regex(
      scene.store.view((tx) => explainTask(tx, "next", 0)).join(" "),
      /It starts when task old \(db\.1\), its predecessor on this node, has stopped\./,
    );
    await agent.report({ old: TaskState.SHUTDOWN });
    await scene.sim.advance(500);
    t.deepEqual(sent(), [TaskState.READY, TaskState.RUNNING]);
  },
);

test.serial("start order: bind mounts conflict if one contains the other", async (t) => {
  const runningWith = (old: string, next: string): Promise<readonly string[]> =>
    runningAtStart(stop, slowTask("next", { serviceId: "other" }, next), old);

  t.deepEqual(await runningWith("/srv/pg/data", "/srv/pg"), []);
  t.deepEqual(await runningWith("/srv/pg", "/srv/pg/data/"), []);
  t.deepEqual(await runningWith("/srv/pg", "/srv/pg2"), ["old"]);
});

test.serial(
  "start order: mount sources are compared after their templates are expanded",
  async (t) => {
    const perSlot = "data-{{.Task.Slot}}";
    t.deepEqual(await runningAtStart(stop, slowTask("next", { slot: 2 }, perSlot), perSlot), [
      "old",
    ]);

    // The leader has forgotten a deleted task, so only the agent can wait for it.
    const next = slowTask("next", { serviceId: "other" }, "{{ .Node.Hostname }}-1");
    for (const departure of [remove, DEPARTURES["is deleted and the agent restarts"]!])
      t.deepEqual(await runningAtStart(departure, next, "{{.Node.Hostname}}-{{.Task.Slot}}"), []);
  },
);

test.serial(
  "start order: a task that waits for a deleted task's container reports that",
  async (t) => {
    const { scene, worker } = await startCluster();
    await create(scene, slowTask("old"));
    await untilState(scene, "old", TaskState.RUNNING);

    await remove(scene, worker, () => create(scene, slowTask("next")));
    await scene.sim.advance(20_000);
    t.is(scene.task("next").status.err, "waiting for the container of task old to stop");
    await untilState(scene, "next", TaskState.RUNNING, 3 * GRACE_MS);

    t.is(scene.task("next").status.err, "");
  },
);
