import test from "ava";
import { AddressAllocator } from "../../../../src/manager/allocator/address-allocator.ts";
import { moves } from "../../../../src/manager/leader/loops/moves.ts";
import { explainService } from "../../../../src/manager/orchestrator/explain/explain.ts";
import { isWanted } from "../../../../src/manager/orchestrator/task-order.ts";
import {
  Mount_Type,
  NodeSpec_Availability,
  RestartPolicy_RestartCondition,
  TaskState,
  makeAnnotations,
  makeClusterSpec,
  makeContainerSpec,
  makeGlobalService,
  makeJobStatus,
  makeMount,
  makeReplicatedJob,
  makeVersion,
  makePlacement,
  makeRestartPolicy,
  makeTaskSpec,
  type ServiceSpec,
  type Task,
  type TaskSpec,
} from "../../../../src/model/generated/types.ts";
import { durationOf } from "../../../../src/model/time.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { node } from "../../../support/build.ts";
import { TestCluster, webService, withReplicas } from "../../support/cluster.ts";

const MOUNTS = [makeMount({ type: Mount_Type.VOLUME, source: "data", target: "/data" })];
const PINNED = { placement: makePlacement({ constraints: ["node.labels.db==yes"] }) };
const NO_RESTART = {
  restart: makeRestartPolicy({ condition: RestartPolicy_RestartCondition.NONE }),
};

function database(task: Partial<TaskSpec> = {}): Partial<ServiceSpec> {
  const container = makeContainerSpec({ image: "db:1", mounts: MOUNTS });
  return { task: makeTaskSpec({ container, ...task }) };
}

/** Starts the service `web` on two nodes, and returns its task on `n1`. */
async function start(replicas: number, spec: Partial<ServiceSpec>): Promise<[TestCluster, Task]> {
  const cluster = new TestCluster(1, [node("n1", { labels: { db: "yes" } }), node("n2")]);
  await cluster.createService(webService(replicas, { spec }));
  await cluster.waitForRunning("web", replicas);
  return [cluster, cluster.running("web").find(({ nodeId }) => nodeId === "n1")!];
}

/** Lists the nodes of the wanted tasks; `-` is a task without a node. */
function wantedOn(cluster: TestCluster): string {
  const nodeIds = cluster
    .tasks("web")
    .filter(isWanted)
    .map(({ nodeId }) => nodeId || "-");
  return nodeIds.toSorted().join(" ");
}

function isKept(cluster: TestCluster, { id }: Task): boolean {
  return cluster.tasks("web").some((task) => task.id === id && isWanted(task));
}

function explanation(cluster: TestCluster): string {
  const nowMs = cluster.process.clock.wallMs();
  return cluster.store.view((tx) => explainService(tx, "web", nowMs)).join("\n");
}

function setAvailability(
  cluster: TestCluster,
  id: string,
  availability: NodeSpec_Availability,
): Promise<void> {
  return cluster.setNode(id, (one) => ({ ...one, spec: { ...one.spec, availability } }));
}

async function forceUpdate(cluster: TestCluster): Promise<void> {
  await cluster.updateService("web", (spec) => ({
    ...spec,
    task: { ...spec.task, forceUpdate: 1 },
  }));
}

test.serial("down node: a database is replaced only after 30 s", async (t) => {
  const [cluster] = await start(1, database());
  await cluster.killNode("n1");

  await cluster.sim.advance(29_900);
  t.is(wantedOn(cluster), "n1");
  t.regex(explanation(cluster), /runs 0 of 1 replicas/);
  t.regex(
    explanation(cluster),
    /replaced when the node has been down for 30 s \(skein\.patience\)/,
  );
  await cluster.sim.advance(300);
  t.is(wantedOn(cluster), "n2");
});

test.serial("down node: each outage and each leader starts the patience again", async (t) => {
  const [cluster] = await start(1, database());
  await cluster.killNode("n1");
  await cluster.sim.advance(20_000);
  await cluster.reviveNode("n1");
  await cluster.killNode("n1");
  await cluster.sim.advance(20_000);
  await cluster.depose();
  await cluster.sim.advance(600_000);
  cluster.lead();

  await cluster.sim.advance(29_000);
  t.is(cluster.tasks("web").length, 1);
  await cluster.sim.advance(2_000);
  t.is(wantedOn(cluster), "n2");
});

test.serial(
  "down node: a patience that is lowered during the outage applies at once",
  async (t) => {
    const [cluster] = await start(1, database());
    await cluster.killNode("n1");
    await cluster.sim.advance(6_000);

    const spec = makeClusterSpec({
      annotations: makeAnnotations({ labels: { [LABELS.patience.key]: "5s" } }),
    });
    await cluster.sim.finish(
      cluster.store.update((tx) => tx.update("cluster", { ...tx.clusters.all()[0]!, spec })),
    );
    await cluster.sim.advance(300);
    t.is(wantedOn(cluster), "n2");
  },
);

test.serial("down node: draining it ends the patience", async (t) => {
  const [cluster] = await start(1, database());
  await cluster.killNode("n1");
  await setAvailability(cluster, "n1", NodeSpec_Availability.DRAIN);
  await cluster.sim.advance(300);
  t.is(wantedOn(cluster), "n2");
});

test.serial(
  "down node: a pinned task stays until another node meets its constraints",
  async (t) => {
    const [cluster] = await start(1, database(PINNED));
    await cluster.killNode("n1");
    await cluster.sim.advance(3_600_000);
    t.is(wantedOn(cluster), "n1");
    t.regex(explanation(cluster), /can run on no other node/);

    await cluster.setNode("n2", (one) => ({
      ...one,
      spec: node("n2", { labels: { db: "yes" } }).spec,
    }));
    await cluster.sim.advance(300);
    t.is(wantedOn(cluster), "n2");
  },
);

test.serial("down node: a global task stays", async (t) => {
  const [cluster, task] = await start(2, { replicated: undefined, global: makeGlobalService() });
  await cluster.killNode("n1");
  await cluster.sim.advance(3_600_000);
  t.true(isKept(cluster, task));
});

test.serial(
  "down node: a task that may not restart stays, unless it belongs to a job",
  async (t) => {
    const task = makeTaskSpec({ container: makeContainerSpec(), ...NO_RESTART });
    const [cluster] = await start(2, { task });
    await cluster.createService({
      ...webService(0, {
        id: "job",
        spec: {
          task,
          replicated: undefined,
          replicatedJob: makeReplicatedJob({ maxConcurrent: 2, totalCompletions: 2 }),
        },
      }),
      jobStatus: makeJobStatus({ jobIteration: makeVersion() }),
    });
    await cluster.sim.advance(500);
    await cluster.killNode("n1");
    const wantedJobTasks = (): number => cluster.tasks("job").filter(isWanted).length;

    await cluster.sim.advance(29_000);
    t.is(wantedJobTasks(), 2);
    await cluster.sim.advance(600_000);
    t.is(wantedJobTasks(), 1);
    t.is(wantedOn(cluster), "n1 n2");
    t.regex(explanation(cluster), /allows no replacement/);
  },
);

test.serial(
  "down node: a replacement that is still starting is dropped when the node returns",
  async (t) => {
    const [cluster, task] = await start(2, {});
    // Scaling changes the spec version, but not the tasks.
    await cluster.updateService("web", withReplicas(2));
    cluster.agents.stepMs = 2_000;
    await cluster.killNode("n1");
    await cluster.sim.advance(1_000);
    t.is(wantedOn(cluster), "n1 n2 n2");
    t.regex(explanation(cluster), /It stays if the node returns before task \S+ runs/);

    await cluster.reviveNode("n1");
    await cluster.sim.advance(10_000);
    t.true(isKept(cluster, task));
    t.is(cluster.tasks("web").length, 2, "the replacement leaves no history");
  },
);

test.serial(
  "down node: a waiting replacement is never assigned to the returning node",
  async (t) => {
    const [cluster, task] = await start(1, database());
    await setAvailability(cluster, "n2", NodeSpec_Availability.PAUSE);
    await cluster.killNode("n1");
    await cluster.sim.advance(40_000);
    t.is(wantedOn(cluster), "- n1");
    const assignedIds = new Set<string>();
    cluster.store.onCommit(({ changes }) => {
      for (const { kind, object } of changes)
        if (kind === "task" && object.nodeId === "n1") assignedIds.add(object.id);
    });

    await cluster.reviveNode("n1");
    await cluster.sim.advance(1_000);
    t.deepEqual([...assignedIds], []);
    t.deepEqual(
      cluster.tasks("web").map(({ id }) => id),
      [task.id],
    );
  },
);

test.serial("down node: a task stays while its replacements fail", async (t) => {
  const [cluster, task] = await start(1, database());
  cluster.agents.shouldReject = () => true;
  await cluster.killNode("n1");
  await cluster.sim.advance(120_000);
  await cluster.depose();
  await cluster.reviveNode("n1");
  cluster.lead();

  await cluster.sim.advance(1_000);
  t.true(isKept(cluster, task));
  t.is(wantedOn(cluster), "n1");
});

test.serial("drained node: scaling down keeps its task if no other one serves", async (t) => {
  const annotations = makeAnnotations({
    name: "web",
    labels: { [LABELS.drain.key]: "start-first" },
  });
  const [cluster, task] = await start(1, { annotations });
  cluster.agents.stepMs = 10_000;
  await setAvailability(cluster, "n1", NodeSpec_Availability.DRAIN);
  for (const replicas of [2, 1]) {
    await cluster.updateService("web", withReplicas(replicas));
    await cluster.sim.advance(1_000);
  }
  t.true(isKept(cluster, task));

  await cluster.sim.advance(120_000);
  t.is(wantedOn(cluster), "n2");
});

test.serial("down node: scaling down removes its task first, unless that has data", async (t) => {
  const annotations = makeAnnotations({ name: "web", labels: { [LABELS.patience.key]: "1m" } });
  for (const [spec, expected] of [
    [{ annotations }, "n2"],
    [database(), "n1"],
  ] as const) {
    const [cluster] = await start(2, spec);
    await cluster.killNode("n1");
    await cluster.updateService("web", withReplicas(1));
    await cluster.sim.advance(300);
    t.is(wantedOn(cluster), expected);
  }
});

test.serial(
  "down node: neither a second update nor scaling to 0 and back skips the patience",
  async (t) => {
    const forced =
      (count: number) =>
      (spec: ServiceSpec): ServiceSpec => ({
        ...spec,
        task: { ...spec.task, forceUpdate: count },
      });
    for (const changes of [
      [forced(1), forced(2)],
      [withReplicas(0), withReplicas(1)],
    ]) {
      const [cluster] = await start(1, database());
      await cluster.killNode("n1");
      for (const change of changes) {
        await cluster.updateService("web", change);
        await cluster.sim.advance(1_000);
      }
      const runsOnN2 = (): boolean => cluster.running("web").some(({ nodeId }) => nodeId === "n2");

      await cluster.sim.advance(27_000);
      t.false(runsOnN2());
      await cluster.sim.advance(3_000);
      t.true(runsOnN2());
    }
  },
);

test.serial(
  "down node: an update waits the patience for a database that may still run",
  async (t) => {
    const [cluster] = await start(1, database());
    await cluster.killNode("n1");
    await forceUpdate(cluster);
    const successor = (): Task => cluster.tasks("web").find(isWanted)!;

    await cluster.sim.advance(29_000);
    t.is(successor().desiredState, TaskState.READY);
    t.regex(explanation(cluster), /It starts when task \S+ has stopped/);
    await cluster.sim.advance(2_000);
    t.is(successor().status?.state, TaskState.RUNNING);
  },
);

test.serial("delayed starts: the wait for a stopping task follows its grace period", async (t) => {
  const container = makeContainerSpec({ image: "db:1", stopGracePeriod: durationOf(90_000) });
  const [cluster] = await start(1, database({ container }));
  cluster.agents.unplug("n1");
  await forceUpdate(cluster);
  const desired = (): TaskState => cluster.tasks("web").find(isWanted)!.desiredState;

  await cluster.sim.advance(119_000);
  t.is(desired(), TaskState.READY);
  await cluster.sim.advance(2_000);
  t.is(desired(), TaskState.RUNNING);
});

test.serial("moves: a service change requeues only that service's waiting tasks", async (t) => {
  const [cluster, task] = await start(1, database());
  await cluster.killNode("n1");
  const { store } = cluster;
  const { clock, entropy, log } = cluster.process;
  const allocator = store.view((tx) => new AddressAllocator(tx));
  const loop = moves({ store, clock, entropy, log, allocator });
  await cluster.sim.finish(store.update((tx) => loop.reconcile(tx, task.id)));
  const keysAfter = (id: string): readonly string[] => {
    const object = { ...cluster.service("web"), id };
    return store.view((tx) => [...loop.keysFor({ kind: "service", action: "create", object }, tx)]);
  };

  t.deepEqual(keysAfter("web"), [task.id]);
  t.deepEqual(keysAfter("other"), []);
});
