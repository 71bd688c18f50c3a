import test from "ava";
import {
  NodeSpec_Availability,
  NodeStatus_State,
  TaskState,
  makeDiscreteGenericResource,
  makeGenericResource,
  makeNamedGenericResource,
  makePlacementPreference,
  makePlatform,
  makeSpreadOver,
  type GenericResource,
  type Task,
} from "../../src/model/generated/types.ts";
import { Scheduler, type Round } from "../../src/scheduler/scheduler.ts";
import { node, task } from "../support/build.ts";
import { ALL, counts, createScheduler, NOW, replicas, schedule } from "./support.ts";

const spreadOver = (
  ...keys: readonly string[]
): { preferences: ReturnType<typeof makePlacementPreference>[] } => ({
  preferences: keys.map((spreadDescriptor) =>
    makePlacementPreference({ spread: makeSpreadOver({ spreadDescriptor }) }),
  ),
});
const counted = (kind: string, value: number): GenericResource =>
  makeGenericResource({ discreteResourceSpec: makeDiscreteGenericResource({ kind, value }) });
const named = (kind: string, value: string): GenericResource =>
  makeGenericResource({ namedResourceSpec: makeNamedGenericResource({ kind, value }) });

test("schedule: replicas are spread evenly", (t) => {
  t.is(counts(schedule([node("n1"), node("n2"), node("n3")], replicas(7))), "n1:3 n2:2 n3:2");
});

test("schedule: ranks nodes by the service's task count, then by total task count", (t) => {
  const running = [
    ...replicas(3, { serviceId: "other", nodeId: "n3", state: TaskState.RUNNING }),
    task("old1", { slot: 90, nodeId: "n1", state: TaskState.RUNNING }),
    task("old2", { slot: 91, nodeId: "n1", state: TaskState.RUNNING }),
  ];

  const round = schedule([node("n1"), node("n2"), node("n3")], [...running, ...replicas(3)]);

  t.is(counts(round), "n2:2 n3:1");
});

test("schedule: a task that is being shut down holds its resources but is not counted as a replica", (t) => {
  const leaving = task("old", {
    slot: 9,
    nodeId: "n1",
    state: TaskState.RUNNING,
    desired: TaskState.SHUTDOWN,
    cpus: 3,
  });
  const nodes = [node("n1"), node("n2", { cpus: 1 })];

  t.is(counts(schedule(nodes, [leaving, ...replicas(1)])), "n1:1");
  t.is(counts(schedule(nodes, [leaving, ...replicas(1, { cpus: 2 })])), "");
});

test("schedule: a task that exceeds the unreserved resources stays pending with a reason", (t) => {
  const gib = 2 ** 30;
  const round = schedule(
    [node("n1", { memoryBytes: gib }), node("n2", { memoryBytes: 2 * gib })],
    replicas(4, { memoryBytes: gib }),
  );

  t.is(counts(round), "n1:1 n2:2");
  t.deepEqual(round.unschedulable, [
    {
      taskId: "s004",
      reason: "resources",
      explanation:
        "no suitable node (insufficient resources on 2 nodes): host-n1 lacks 1 GiB of memory",
    },
  ]);
});

test("schedule: reports the missing resources of the closest node", (t) => {
  const nodes = [node("n1", { cpus: 1 }), node("n2", { cpus: 2 }), node("n3", { cpus: 0.5 })];

  const [unschedulable] = schedule(nodes, replicas(1, { cpus: 2.5 })).unschedulable;

  t.is(
    unschedulable?.explanation,
    "no suitable node (insufficient resources on 3 nodes): host-n2 lacks 0.5 CPUs",
  );
});

test("schedule: skips unavailable nodes and lists the most frequent reason first", (t) => {
  const nodes = [
    node("n1", { state: NodeStatus_State.DOWN }),
    node("n2", { availability: NodeSpec_Availability.DRAIN }),
    node("n3", { availability: NodeSpec_Availability.PAUSE }),
    node("n4", { cpus: 0 }),
  ];

  const round = schedule(nodes, replicas(1, { cpus: 1 }));

  t.is(counts(round), "");
  t.is(
    round.unschedulable[0]?.explanation,
    "no suitable node (3 nodes not available for new tasks; insufficient resources on 1 node): " +
      "1 down, 1 drained, 1 paused; host-n4 lacks 1 CPU",
  );
});

test("schedule: reports only 'no suitable node' in an empty cluster", (t) => {
  t.is(schedule([], replicas(1)).unschedulable[0]?.explanation, "no suitable node");
});

test("schedule: enforces constraints and lists the most frequently failed one first", (t) => {
  const nodes = [node("n1", { labels: { zone: "a" } }), node("n2", { labels: { zone: "b" } })];
  const withConstraints = (constraints: readonly string[]): Round =>
    schedule(nodes, replicas(1, { placement: { constraints } }));

  t.is(counts(withConstraints(["node.labels.zone==b"])), "n2:1");
  t.is(
    withConstraints(["node.labels.zone!=a", "node.labels.disk==ssd"]).unschedulable[0]?.explanation,
    "no suitable node (scheduling constraints not satisfied on 2 nodes): " +
      "node.labels.disk==ssd on 2 nodes, node.labels.zone!=a on 1 node",
  );
});

test("schedule: matches image platforms, including architecture aliases", (t) => {
  const nodes = [
    node("n1", { platform: "linux/aarch64" }),
    node("n2", { platform: "windows/x86_64" }),
  ];
  const platforms = (os: string, architecture: string): Round =>
    schedule(
      nodes,
      replicas(1, { placement: { platforms: [makePlatform({ os, architecture })] } }),
    );

  t.is(counts(platforms("linux", "arm64")), "n1:1");
  t.is(counts(platforms("", "amd64")), "n2:1");
  t.regex(
    platforms("linux", "amd64").unschedulable[0]?.explanation ?? "",
    /unsupported platform on 2 nodes/,
  );
});

test("schedule: places at most one task per host-mode port on a node", (t) => {
  const round = schedule([node("n1"), node("n2")], replicas(3, { hostPort: 8080 }));

  t.is(counts(round), "n1:1 n2:1");
  t.is(
    round.unschedulable[0]?.explanation,
    "no suitable node (host-mode port already in use on 2 nodes): tcp/8080 on 2 nodes",
  );
});

test("schedule: respects the maximum number of replicas per node", (t) => {
  const round = schedule([node("n1"), node("n2")], replicas(5, { placement: { maxReplicas: 2 } }));

  t.is(counts(round), "n1:2 n2:2");
  t.regex(
    round.unschedulable[0]?.explanation ?? "",
    /^no suitable node \(max replicas per node limit exceed\)/,
  );
});

test("schedule: a task that reserves a named unit gets that unit or stays pending", (t) => {
  const scheduler = new Scheduler();
  scheduler.putNode(node("n1", { generic: ["a", "b", "c"].map((name) => named("gpu", name)) }));
  scheduler.putTask(task("t1", { generic: [counted("gpu", 1), named("gpu", "a")] }), NOW);
  scheduler.putTask(task("t2", { serviceId: "s2", generic: [named("gpu", "a")] }), NOW);
  const [one, c] = [counted("gpu", 1), named("gpu", "c")];
  scheduler.putTask(task("t3", { serviceId: "s3", generic: [one, c] }), NOW);

  const { placements, unschedulable } = scheduler.scheduleRound(NOW, ALL);

  t.deepEqual(
    placements.map(({ taskId, genericResources }) => [taskId, genericResources]),
    [["t1", [named("gpu", "a"), named("gpu", "b")]]],
  );
  t.deepEqual(
    unschedulable.map(({ taskId, explanation }) => `${taskId} ${explanation}`),
    [
      "t2 no suitable node (insufficient resources on 1 node): host-n1 lacks gpu a",
      "t3 no suitable node (insufficient resources on 1 node): host-n1 lacks 1 gpu",
    ],
  );
});

test("schedule: assigns named generic resources in advertised order", (t) => {
  const gpus = ["a", "b", "c"].map((value) => named("gpu", value));
  const scheduler = createScheduler(
    [node("n1", { generic: [...gpus, counted("ssd", 4)] })],
    [
      task("old", {
        slot: 9,
        nodeId: "n1",
        state: TaskState.RUNNING,
        assigned: [named("gpu", "b")],
      }),
      ...replicas(2, { generic: [counted("gpu", 1), counted("ssd", 2)] }),
    ],
  );

  const { placements } = scheduler.scheduleRound(NOW, ALL);

  t.deepEqual(
    placements.map(({ genericResources }) => genericResources),
    [
      [named("gpu", "a"), counted("ssd", 2)],
      [named("gpu", "c"), counted("ssd", 2)],
    ],
  );
  scheduler.putTask(task("s003", { slot: 3, generic: [counted("gpu", 1)] }), NOW);
  t.is(
    scheduler.scheduleRound(NOW, ALL).unschedulable[0]?.explanation,
    "no suitable node (insufficient resources on 1 node): host-n1 lacks 1 gpu",
  );
  scheduler.removeTask("old");
  t.deepEqual(scheduler.scheduleRound(NOW, ALL).placements[0]?.genericResources, [
    named("gpu", "b"),
  ]);
});

test("schedule: applies several spread preferences hierarchically", (t) => {
  const place = (az: string, rack: string): Parameters<typeof node>[1] => ({
    labels: { az, rack },
  });
  const nodes = [
    node("a1", place("a", "1")),
    node("a2", place("a", "1")),
    node("a3", place("a", "2")),
    node("b1", place("b", "1")),
  ];

  const round = schedule(
    nodes,
    replicas(8, { placement: spreadOver("node.labels.az", "node.labels.rack") }),
  );

  t.is(counts(round), "a1:1 a2:1 a3:2 b1:4");
});

test("schedule: spreading fills the zones with fewer tasks first", (t) => {
  const nodes = ["a", "b", "c"].map((az) => node(`n-${az}`, { labels: { az } }));
  const old = replicas(10, { nodeId: "n-a", state: TaskState.RUNNING }).map((one) => ({
    ...one,
    id: `old-${one.id}`,
  }));

  const round = schedule(nodes, [
    ...old,
    ...replicas(5, { placement: spreadOver("node.labels.az") }),
  ]);

  t.is(counts(round), "n-b:3 n-c:2");
});

test("schedule: tasks overflow from a full zone to other zones", (t) => {
  const nodes = [
    node("a", { labels: { az: "a" }, cpus: 1 }),
    node("b", { labels: { az: "b" }, cpus: 8 }),
  ];

  const round = schedule(nodes, replicas(6, { cpus: 1, placement: spreadOver("node.labels.az") }));

  t.is(counts(round), "a:1 b:5");
});

test("schedule: a node with repeated failures is ranked last for five minutes", (t) => {
  const scheduler = createScheduler(
    [node("n1"), node("n2")],
    replicas(2, { serviceId: "x", nodeId: "n2", state: TaskState.RUNNING }),
  );
  for (let at = 0; at < 5; at++) {
    const failed = task(`f${at}`, { nodeId: "n1", state: TaskState.FAILED });
    scheduler.putTask(failed, NOW);
    scheduler.putTask(failed, NOW); // A duplicate report must count once.
  }
  const place = (id: string, nowMs: number, version = 1): string | undefined => {
    scheduler.putTask(task(id, { version }), nowMs);
    const [placement] = scheduler.scheduleRound(nowMs, ALL).placements;
    scheduler.removeTask(id);
    return placement?.nodeId;
  };

  t.is(place("t1", NOW), "n2");
  t.is(place("t2", NOW, 2), "n1");
  t.is(place("t3", NOW + 6 * 60_000), "n1");
});

test("schedule: a preassigned task is confirmed on its node or gets an explanation", (t) => {
  const scheduler = createScheduler(
    [node("n1"), node("n2", { cpus: 1 })],
    [
      task("t1", { slot: 0, nodeId: "n1", cpus: 2 }),
      task("t2", { slot: 0, nodeId: "n2", cpus: 2 }),
    ],
  );

  const round = scheduler.scheduleRound(NOW, ALL);

  t.deepEqual(
    round.placements.map(({ taskId, nodeId, preassigned }) => [taskId, nodeId, preassigned]),
    [["t1", "n1", true]],
  );
  t.is(
    round.unschedulable[0]?.explanation,
    "insufficient resources on 1 node: host-n2 lacks 1 CPU",
  );
  scheduler.putNode(node("n2", { cpus: 2 }));
  t.is(scheduler.scheduleRound(NOW, ALL).placements[0]?.nodeId, "n2");
});

test("schedule: retries an unschedulable task only after a relevant change", (t) => {
  const scheduler = createScheduler([node("n1", { cpus: 1 })], replicas(2, { cpus: 1 }));
  t.is(scheduler.scheduleRound(NOW, ALL).unschedulable.length, 1);

  t.deepEqual(scheduler.scheduleRound(NOW, ALL), {
    placements: [],
    unschedulable: [],
    unfinished: false,
  });
  scheduler.putTask(task("s001", { nodeId: "n1", cpus: 1, state: TaskState.RUNNING }), NOW);
  t.is(scheduler.scheduleRound(NOW, ALL).unschedulable.length, 0);
  scheduler.putTask(task("s001", { nodeId: "n1", cpus: 1, state: TaskState.COMPLETE }), NOW);
  t.deepEqual(
    scheduler.scheduleRound(NOW, ALL).placements.map(({ taskId }) => taskId),
    ["s002"],
  );
});

test("schedule: a round stops at its limit and is marked unfinished", (t) => {
  const scheduler = createScheduler([node("n1"), node("n2")], replicas(5));

  const first = scheduler.scheduleRound(NOW, 3);
  const second = scheduler.scheduleRound(NOW, 3);

  t.deepEqual([first.placements.length, first.unfinished], [3, true]);
  t.deepEqual([second.placements.length, second.unfinished], [2, false]);
  t.is(counts({ ...first, placements: [...first.placements, ...second.placements] }), "n1:3 n2:2");
});

test("schedule: putting a pending task again undoes its uncommitted placement", (t) => {
  const [waiting] = replicas(1, { cpus: 4 });
  const scheduler = createScheduler([node("n1")], [waiting!]);
  t.is(scheduler.scheduleRound(NOW, ALL).placements.length, 1);

  scheduler.putTask(waiting!, NOW);

  t.is(scheduler.scheduleRound(NOW, ALL).placements[0]?.nodeId, "n1");
});

test("schedule: tasks added before their node still reserve its resources", (t) => {
  const scheduler = createScheduler(
    [],
    [task("old", { nodeId: "n1", state: TaskState.RUNNING, cpus: 3 })],
  );
  scheduler.putNode(node("n1"));
  scheduler.putTask(task("new", { slot: 2, cpus: 2 }), NOW);
  t.is(scheduler.scheduleRound(NOW, ALL).placements.length, 0);

  scheduler.removeNode("n1");
  scheduler.putNode(node("n1"));
  t.is(scheduler.scheduleRound(NOW, ALL).placements.length, 0);
});

test("schedule: the result does not depend on insertion order", (t) => {
  const nodes = [node("n1"), node("n2"), node("n3")];
  const tasks = replicas(8);

  const forward = schedule(nodes, tasks);
  const backward = schedule([...nodes].reverse(), [...tasks].reverse());

  t.deepEqual(backward, forward);
});

test("schedule: places the lowest slots first regardless of arrival order", (t) => {
  const [one, two, three, four] = replicas(4);
  const scheduler = createScheduler([node("n1")], [three!, one!, four!, two!]);
  scheduler.putTask(three!, NOW);
  const rounds = [1, 2, 3].map(() =>
    scheduler.scheduleRound(NOW, 2).placements.map(({ taskId }) => taskId),
  );
  t.deepEqual(rounds, [["s001", "s002"], ["s003", "s004"], []]);
});

test("schedule: a task keeps its reservation until it reaches a terminal state", (t) => {
  const scheduler = createScheduler([node("n1", { cpus: 2 })], [task("a", { cpus: 2 })]);
  scheduler.scheduleRound(NOW, ALL);
  const at = (state: TaskState): Task => ({
    ...task("a", { cpus: 2, state, nodeId: "n1" }),
  });
  for (const state of [TaskState.ASSIGNED, TaskState.STARTING, TaskState.RUNNING]) {
    scheduler.putTask(at(state), NOW);
  }
  scheduler.putTask(task("b", { cpus: 1, slot: 2 }), NOW);
  t.is(scheduler.scheduleRound(NOW, ALL).placements.length, 0);
  scheduler.putTask({ ...at(TaskState.RUNNING), desiredState: TaskState.SHUTDOWN }, NOW);
  t.is(scheduler.scheduleRound(NOW, ALL).placements.length, 0);
  scheduler.putTask(at(TaskState.SHUTDOWN), NOW);
  t.deepEqual(counts(scheduler.scheduleRound(NOW, ALL)), "n1:1");
});
