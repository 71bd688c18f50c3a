import test from "ava";
import {
  NodeSpec_Availability,
  TaskState,
  makeClusterSpec,
  makeDriver,
  makeNodeSpec,
  makeTaskDefaults,
  makeRestartPolicy,
  makeTaskSpec,
  makeContainerSpec,
  RestartPolicy_RestartCondition,
  type Task,
} from "../../../src/model/generated/types.ts";
import { durationOf } from "../../../src/model/time.ts";
import { node } from "../../support/build.ts";
import { TestCluster, webService, withReplicas } from "../support/cluster.ts";

const THREE_NODES = [node("n1"), node("n2"), node("n3")];
const spec = (restart: Parameters<typeof makeRestartPolicy>[0]): ReturnType<typeof makeTaskSpec> =>
  makeTaskSpec({
    container: makeContainerSpec({ image: "app:1" }),
    restart: makeRestartPolicy(restart),
  });
const states = (tasks: readonly Task[]): readonly string[] =>
  tasks.map(({ status, desiredState }) => `${status?.state ?? 0}/${desiredState}`).sort();

test.serial("leader: a new service's tasks are spread over the nodes within 300 ms", async (t) => {
  const cluster = new TestCluster(1, THREE_NODES);
  await cluster.createService(webService(6));

  await cluster.waitForRunning("web", 6, 300);

  t.is(cluster.placements("web"), "1@n1 2@n2 3@n3 4@n1 5@n2 6@n3");
  t.deepEqual(cluster.violations, []);
});

test.serial(
  "leader: a down node's tasks are replaced immediately and stopped when it returns",
  async (t) => {
    const cluster = new TestCluster(1, THREE_NODES);
    await cluster.createService(webService(6));
    await cluster.waitForRunning("web", 6);

    await cluster.killNode("n1");
    await cluster.sim.runUntil(
      () => cluster.running("web").filter(({ nodeId }) => nodeId !== "n1").length === 6,
      300,
    );
    await cluster.sim.advance(20);
    const left = cluster.tasks("web").filter(({ nodeId }) => nodeId === "n1");
    t.deepEqual(states(left), ["512/640", "512/640"]);

    await cluster.reviveNode("n1");
    await cluster.sim.advance(1000);
    t.deepEqual(states(cluster.tasks("web").filter(({ nodeId }) => nodeId === "n1")), [
      "640/640",
      "640/640",
    ]);
    t.is(cluster.running("web").length, 6);
    t.deepEqual(cluster.violations, []);
  },
);

test.serial(
  "leader: on a drained node, each replacement waits for the old task to stop",
  async (t) => {
    const cluster = new TestCluster(1, THREE_NODES);
    cluster.agents.stepMs = 200;
    await cluster.createService(webService(3));
    await cluster.waitForRunning("web", 3);

    await cluster.setNode("n1", (current) => ({
      ...current,
      spec: makeNodeSpec({ availability: NodeSpec_Availability.DRAIN }),
    }));
    await cluster.waitForRunning("web", 3);

    t.notRegex(cluster.placements("web"), /n1/);
    t.true(cluster.agents.history.every(({ running }) => running <= 3));
  },
);

test.serial("leader: scaling down stops and reaps the surplus replicas", async (t) => {
  const cluster = new TestCluster(1, THREE_NODES);
  await cluster.createService(webService(7));
  await cluster.waitForRunning("web", 7);

  await cluster.updateService("web", withReplicas(3));
  await cluster.sim.advance(2000);

  t.is(cluster.placements("web"), "1@n1 2@n2 3@n3");
  t.is(cluster.tasks("web").length, 3);
});

test.serial("leader: a deleted task is recreated in its slot", async (t) => {
  const cluster = new TestCluster(1, THREE_NODES);
  await cluster.createService(webService(2));
  await cluster.waitForRunning("web", 2);
  const { id } = cluster.tasks("web").find(({ slot }) => slot === 1)!;

  await cluster.sim.finish(cluster.store.update((tx) => tx.remove("task", id)));
  await cluster.sim.advance(2000);

  t.deepEqual(
    cluster
      .tasks("web")
      .map(({ slot }) => slot)
      .sort(),
    [1, 2],
  );
  t.false(cluster.tasks("web").some((task) => task.id === id));
});

test.serial("leader: a task gets the cluster's log driver unless its spec names one", async (t) => {
  const cluster = new TestCluster(1, THREE_NODES);
  const taskDefaults = makeTaskDefaults({ logDriver: makeDriver({ name: "local" }) });
  await cluster.sim.finish(
    cluster.store.update((tx) =>
      tx.update("cluster", {
        ...tx.clusters.get("cluster")!,
        spec: makeClusterSpec({ taskDefaults }),
      }),
    ),
  );
  const task = { ...spec({}), logDriver: makeDriver({ name: "syslog" }) };

  await cluster.createService(webService(1));
  await cluster.createService(webService(1, { id: "own", spec: { task } }));
  await cluster.sim.advance(2000);

  t.is(cluster.tasks("web")[0]?.logDriver?.name, "local");
  t.is(cluster.tasks("own")[0]?.logDriver?.name, "syslog");
});

test.serial("leader: a removed service's tasks are stopped and reaped", async (t) => {
  const cluster = new TestCluster(1, THREE_NODES);
  await cluster.createService(webService(5));
  await cluster.waitForRunning("web", 5);

  await cluster.sim.finish(cluster.store.update((tx) => tx.remove("service", "web")));
  await cluster.sim.advance(2000);

  t.deepEqual(cluster.tasks("web"), []);
});

test.serial(
  "leader: a failed task is restarted after its delay, and history is trimmed",
  async (t) => {
    const cluster = new TestCluster(1, THREE_NODES);
    const starts: number[] = [];
    cluster.agents.exitState = () => TaskState.FAILED;
    cluster.store.onCommit(({ changes }) => {
      for (const { kind, object } of changes) {
        if (kind === "task" && object.status?.state === TaskState.RUNNING) {
          starts.push(cluster.sim.nowMs);
        }
      }
    });
    const task = spec({ condition: RestartPolicy_RestartCondition.ANY, delay: durationOf(2000) });
    await cluster.createService(webService(1, { spec: { task } }));

    await cluster.sim.advance(30_000);

    const gaps = starts.slice(1).map((at, nth) => Math.round((at - starts[nth]!) / 100));
    t.true(gaps.length > 10);
    t.deepEqual([...new Set(gaps)], [20]);
    t.true(cluster.tasks("web").length <= 6);
  },
);

test.serial("leader: a task is restarted at most maxAttempts times", async (t) => {
  const cluster = new TestCluster(1, THREE_NODES);
  cluster.agents.exitState = () => TaskState.FAILED;
  const { ON_FAILURE } = RestartPolicy_RestartCondition;
  const task = spec({ condition: ON_FAILURE, delay: durationOf(100), maxAttempts: 3 });
  await cluster.createService(webService(1, { spec: { task } }));

  await cluster.sim.advance(120_000);

  t.deepEqual(states(cluster.tasks("web")), ["704/640", "704/640", "704/640", "704/640"]);
});

test.serial("leader: a slot is not refilled if its task may not be restarted", async (t) => {
  const cluster = new TestCluster(1, THREE_NODES);
  cluster.agents.exitState = () => TaskState.COMPLETE;
  const task = spec({ condition: RestartPolicy_RestartCondition.ON_FAILURE });
  await cluster.createService(webService(2, { spec: { task } }));

  await cluster.sim.advance(60_000);

  t.deepEqual(states(cluster.tasks("web")), ["576/640", "576/640"]);
});

test.serial(
  "leader: an unschedulable task shows the reason and is assigned when a node joins",
  async (t) => {
    const cluster = new TestCluster(1, [node("n1", { cpus: 0 })]);
    await cluster.createService(
      webService(1, {
        spec: {
          task: {
            ...makeTaskSpec({ container: makeContainerSpec({ image: "app:1" }) }),
            resources: { reservations: { nanoCpus: 1e9, memoryBytes: 0, generic: [] } },
          },
        },
      }),
    );
    await cluster.sim.advance(200);
    t.is(
      cluster.tasks("web")[0]?.status?.err,
      "no suitable node (insufficient resources on 1 node): host-n1 lacks 1 CPU",
    );

    await cluster.sim.finish(cluster.store.update((tx) => tx.create("node", node("n2"))));
    await cluster.waitForRunning("web", 1, 200);
    t.is(cluster.tasks("web")[0]?.status?.err, "");
  },
);

test.serial("leader: a new leader handles changes made while there was no leader", async (t) => {
  const cluster = new TestCluster(1, THREE_NODES);
  await cluster.createService(webService(6));
  await cluster.sim.advance(12);
  await cluster.depose();
  await cluster.killNode("n2");
  await cluster.updateService("web", withReplicas(4));
  await cluster.sim.advance(1000);

  cluster.lead();
  await cluster.sim.advance(1000);

  const wanted = cluster.running("web").filter(({ desiredState }) => desiredState <= 512);
  t.is(wanted.length, 4);
  t.true(wanted.every(({ nodeId }) => nodeId !== "n2"));
  t.deepEqual(cluster.violations, []);
});

test.serial("leader: losing leadership stops all loops and timers", async (t) => {
  const cluster = new TestCluster(1, THREE_NODES);
  await cluster.createService(webService(3));
  await cluster.waitForRunning("web", 3);
  await cluster.sim.advance(1000);

  await cluster.depose();
  await cluster.sim.advance(100);

  t.is(cluster.sim.pendingCount, 0);
});

test.serial("leader: a removed node's tasks are orphaned and replaced", async (t) => {
  const cluster = new TestCluster(1, THREE_NODES);
  await cluster.createService(webService(3));
  await cluster.waitForRunning("web", 3);

  cluster.agents.unplug("n1");
  await cluster.sim.finish(cluster.store.update((tx) => tx.remove("node", "n1")));
  await cluster.sim.advance(1000);

  t.is(cluster.running("web").length, 3);
  const [lost] = cluster.tasks("web").filter(({ nodeId }) => nodeId === "n1");
  t.deepEqual([lost?.status?.state, lost?.desiredState], [TaskState.ORPHANED, TaskState.SHUTDOWN]);
});

test.serial("leader: removing a node label evicts tasks constrained to it", async (t) => {
  const cluster = new TestCluster(1, [
    node("n1", { labels: { a: "b" } }),
    node("n2", { labels: { a: "b" } }),
  ]);
  const task = {
    ...spec({ condition: RestartPolicy_RestartCondition.ANY }),
    placement: {
      constraints: ["node.labels.a==b"],
      preferences: [],
      platforms: [],
      maxReplicas: 0,
    },
  };
  await cluster.createService(webService(2, { spec: { task } }));
  await cluster.waitForRunning("web", 2);

  await cluster.setNode("n1", (current) => ({ ...current, spec: makeNodeSpec() }));
  await cluster.waitForRunning("web", 2, 500);

  t.is(cluster.placements("web"), "1@n2 2@n2");
  const [evicted] = cluster.tasks("web").filter(({ nodeId }) => nodeId === "n1");
  t.is(evicted?.status?.err, "assigned node no longer meets constraints");
});
