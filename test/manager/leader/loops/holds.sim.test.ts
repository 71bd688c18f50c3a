import test from "ava";
import {
  NodeSpec_Availability,
  NodeStatus_State,
  RestartPolicy_RestartCondition,
  TaskState,
  UpdateConfig_UpdateOrder,
  UpdateStatus_UpdateState,
  makeGlobalJob,
  makeGlobalService,
  makeNetworkAttachmentSpec,
  makePlacement,
  makeReplicatedJob,
  makeRestartPolicy,
  makeTask,
  makeTaskSpec,
  makeTaskStatus,
  makeUpdateConfig,
  type Service,
  type ServiceSpec,
} from "../../../../src/model/generated/types.ts";
import { explainService } from "../../../../src/manager/orchestrator/explain/explain.ts";
import { countRestarts } from "../../../../src/manager/orchestrator/restart.ts";
import { isWanted } from "../../../../src/manager/orchestrator/task-order.ts";
import { withHold } from "../../../../src/features/hosts/core/reboot.ts";
import { attemptOf } from "../../../../src/model/node/hold.ts";
import { missingServices, swarmViewOf } from "../../../../src/features/takeover/core/observed.ts";
import { node } from "../../../support/build.ts";
import { TestCluster, webService, withImage, withReplicas } from "../../support/cluster.ts";
import {
  HOST_PORT,
  NEVER_RESTART,
  WITH_VOLUME,
  appTask,
  endHold,
  hold,
  job,
  progressOf,
  release,
  setAvailability,
  startHold,
  tasksOn,
} from "../../support/holds.ts";

const { ACTIVE, PAUSE, DRAIN } = NodeSpec_Availability;

/** Starts the services on n1, and then adds an empty n2. */
async function startOnN1(...services: readonly Service[]): Promise<TestCluster> {
  const cluster = new TestCluster(1, [node("n1", { labels: { disk: "ssd" } })]);
  for (const service of services) await cluster.createService(service);
  await cluster.sim.advance(1000);
  await cluster.sim.finish(cluster.store.update((tx) => tx.create("node", node("n2"))));
  await cluster.sim.advance(1000);
  cluster.agents.history.length = 0;
  return cluster;
}

const web = (replicas: number, spec: Partial<ServiceSpec> = {}): Service =>
  webService(replicas, { spec });
const specOfN1 = (cluster: TestCluster) => cluster.store.view((tx) => tx.nodes.get("n1")!.spec);
const explain = (cluster: TestCluster): string =>
  cluster.store.view((tx) => explainService(tx, "web", cluster.process.clock.wallMs())).join("\n");
const imagesOf = (cluster: TestCluster): readonly string[] =>
  cluster.running("web").map(({ spec }) => spec.container!.image);

test.serial("hold: a task that may not restart waits for its node through an outage", async (t) => {
  const cluster = await startOnN1(web(1, { task: appTask({ restart: NEVER_RESTART }) }));
  const before = specOfN1(cluster);
  await hold(cluster, "n1");
  await cluster.killNode("n1");
  await cluster.depose();
  cluster.lead();
  await cluster.sim.advance(600_000);
  t.is(cluster.placements("web"), "");
  t.is(cluster.service("web").updateStatus, undefined);
  t.regex(
    explain(cluster),
    /: 1 held\.[^]*host-n1 was held\.\nIt starts on host-n1 when the takeover/,
  );

  await cluster.reviveNode("n1");
  await release(cluster, "n1");
  t.is(cluster.placements("web"), "1@n1");
  t.is(cluster.tasks("web").length, 2);
  t.deepEqual(specOfN1(cluster), before);
  t.deepEqual(cluster.violations, []);
});

for (const [name, restart] of [
  ["may not restart", NEVER_RESTART],
  [
    "may restart once",
    makeRestartPolicy({ condition: RestartPolicy_RestartCondition.ANY, maxAttempts: 1 }),
  ],
] as const) {
  test.serial(`hold: a successor that ${name} gets three attempts on its node`, async (t) => {
    const cluster = await startOnN1(web(1, { task: appTask({ restart }) }));
    const missing = () =>
      missingServices(swarmViewOf(node("n1"), [], tasksOn(cluster, "n1")), ["web"]);
    await hold(cluster, "n1");
    cluster.agents.shouldReject = (task) => attemptOf(task) < 3;
    await release(cluster, "n1", 20_000);
    t.is(cluster.placements("web"), "1@n1");
    t.is(countRestarts(cluster.running("web")[0]!, cluster.tasks("web")), 0);
    t.deepEqual(missing(), []);

    await hold(cluster, "n1");
    cluster.agents.shouldReject = (task) => attemptOf(task) > 0;
    await release(cluster, "n1", 20_000);
    t.is(Math.max(...cluster.tasks("web").map(attemptOf)), 3);
    t.deepEqual(missing(), ["web: it has no running task here"]);
    await cluster.sim.advance(20_000);
    t.is(cluster.running("web").length, Number(restart.maxAttempts));
    t.deepEqual(cluster.violations, []);
  });
}

test.serial("hold: it uses no restart attempt", async (t) => {
  const restart = makeRestartPolicy({ maxAttempts: 1 });
  const cluster = await startOnN1(web(1, { task: appTask({ restart }) }));
  for (let round = 0; round < 3; round++) {
    await hold(cluster, "n1");
    await release(cluster, "n1");
  }
  t.is(countRestarts(cluster.running("web")[0]!, cluster.tasks("web")), 0);
});

test.serial(
  "hold: a running job and a global task restart, and a finished job does not",
  async (t) => {
    const replicatedJob = makeReplicatedJob({ maxConcurrent: 2, totalCompletions: 2 });
    const cluster = await startOnN1(
      web(0, { replicated: undefined, global: makeGlobalService() }),
      job("each", { globalJob: makeGlobalJob() }),
    );
    cluster.agents.exitState = ({ serviceId, slot }) =>
      serviceId === "each" || (serviceId === "two" && slot === 0) ? TaskState.COMPLETE : undefined;
    cluster.agents.plugIn("n1");
    await setAvailability(cluster, "n2", PAUSE);
    await cluster.createService(job("two", { replicatedJob }));
    await cluster.sim.advance(1000);
    await setAvailability(cluster, "n2", ACTIVE);

    await hold(cluster, "n1");
    await release(cluster, "n1");
    await cluster.sim.advance(60_000);
    const countOf = (id: string) =>
      tasksOn(cluster, "n1").filter((task) => task.serviceId === id).length;
    t.deepEqual(["web", "each", "two"].map(countOf), [2, 1, 3]);
    t.is(cluster.placements("web"), "0@n1 0@n2");
    t.is(cluster.placements("two"), "1@n1");
    t.is(cluster.running("two")[0]?.desiredState, TaskState.COMPLETE);
  },
);

test.serial(
  "hold: one of several replicas first moves, and no task stops until then",
  async (t) => {
    const cluster = await startOnN1(web(3), webService(1, { id: "db" }));
    cluster.agents.unplug("n2");
    await startHold(cluster, "n1");
    await cluster.sim.advance(30_000);
    t.true(tasksOn(cluster, "n1").every(isWanted));
    t.regex(explain(cluster), /host-n1 is held: its tasks stop once/);
    cluster.agents.plugIn("n2");
    await hold(cluster, "n1");
    t.is(Math.min(...cluster.agents.history.map(({ running }) => running)), 1);

    await release(cluster, "n1");
    t.is(cluster.placements("web"), "1@n2 2@n1 3@n1");
    t.is(cluster.placements("db"), "1@n1");
  },
);

for (const [reason, spec] of Object.entries({
  "have a volume": { task: appTask({ container: WITH_VOLUME }) },
  "may run nowhere else": {
    task: appTask({ placement: makePlacement({ constraints: ["node.labels.disk==ssd"] }) }),
  },
})) {
  test.serial(`hold: no replica moves if the replicas ${reason}`, async (t) => {
    const cluster = await startOnN1(web(2, spec));
    await hold(cluster, "n1");
    await release(cluster, "n1");
    t.is(cluster.placements("web"), "1@n1 2@n1");
    t.is(cluster.tasks("web").length, 4);
  });
}

test.serial("hold: it continues if the stand-in fails", async (t) => {
  const cluster = await startOnN1(web(2));
  cluster.agents.shouldReject = ({ nodeId }) => nodeId === "n2";
  await hold(cluster, "n1");
  await release(cluster, "n1");
  await cluster.sim.advance(60_000);
  t.is(cluster.placements("web"), "1@n1 2@n1");
  t.is(cluster.tasks("web").filter(isWanted).length, 2);
});

test.serial("hold: it continues if the stand-in finds no node or never runs", async (t) => {
  const full = await startOnN1(web(2));
  await full.setState("n2", NodeStatus_State.UNKNOWN);
  await hold(full, "n1", 16_000);

  const slow = await startOnN1(web(2));
  slow.agents.unplug("n2");
  await hold(slow, "n1", 301_000);
  await release(slow, "n1", 61_000);
  t.is(slow.placements("web"), "1@n1 2@n1");
});

test.serial("hold: a release before the stand-in runs cancels it and stops nothing", async (t) => {
  const cluster = await startOnN1(web(2));
  await setAvailability(cluster, "n1", PAUSE);
  cluster.agents.unplug("n2");
  await startHold(cluster, "n1");
  await cluster.sim.advance(1000);
  await endHold(cluster, "n1");
  await cluster.sim.advance(1000);
  t.deepEqual(cluster.tasks("web").filter(isWanted), tasksOn(cluster, "n1"));
});

test.serial("hold: after an early release, the successor waits for its predecessor", async (t) => {
  const cluster = await startOnN1(web(1));
  cluster.agents.unplug("n1");
  await startHold(cluster, "n1");
  await cluster.sim.advance(1000);
  await endHold(cluster, "n1");
  await cluster.sim.advance(1000);
  t.is(progressOf(cluster, "n1").waiting[0]?.desiredState, TaskState.READY);
});

test.serial("hold: a paused update stays paused, and the successors keep their spec", async (t) => {
  const cluster = await startOnN1(web(3));
  cluster.agents.shouldReject = ({ spec }) => spec.container?.image === "broken";
  await cluster.updateService("web", withImage("broken"));
  await cluster.sim.advance(10_000);
  const { updateStatus } = cluster.service("web");
  t.is(updateStatus?.state, UpdateStatus_UpdateState.PAUSED);

  await hold(cluster, "n1");
  await release(cluster, "n1");
  await cluster.sim.advance(10_000);
  t.deepEqual(imagesOf(cluster), ["app:1", "app:1"]);
  t.deepEqual(cluster.service("web").updateStatus, updateStatus);
});

test.serial("hold: an update waits for the release, however long that takes", async (t) => {
  const cluster = await startOnN1(web(1, { update: makeUpdateConfig({ parallelism: 1 }) }));
  await hold(cluster, "n1");
  await cluster.updateService("web", withImage("app:2"));
  await cluster.sim.advance(700_000);
  t.is(cluster.placements("web"), "");
  t.is(cluster.service("web").updateStatus?.state, UpdateStatus_UpdateState.UPDATING);

  await endHold(cluster, "n1");
  await cluster.sim.advance(10_000);
  t.deepEqual(imagesOf(cluster), ["app:2"]);
  t.is(cluster.service("web").updateStatus?.state, UpdateStatus_UpdateState.COMPLETED);
});

test.serial("hold: no waiting task takes the host port of a successor", async (t) => {
  const task = appTask({ placement: makePlacement({ constraints: ["node.id==n1"] }) });
  const cluster = await startOnN1(web(1, { task, endpoint: HOST_PORT }));
  await cluster.createService(webService(1, { id: "rival", spec: { task, endpoint: HOST_PORT } }));
  await cluster.sim.advance(1000);
  await hold(cluster, "n1");
  await release(cluster, "n1");
  t.is(cluster.placements("web"), "1@n1");
});

test.serial(
  "hold: scaling down keeps the first replica with a volume, else a running one",
  async (t) => {
    for (const [container, kept] of [
      [WITH_VOLUME, "1@n1"],
      [appTask().container, "2@n2"],
    ] as const) {
      const cluster = await startOnN1(web(1, { task: appTask({ container }) }));
      await cluster.updateService("web", withReplicas(2));
      await cluster.waitForRunning("web", 2);
      await hold(cluster, "n1");
      await cluster.updateService("web", withReplicas(1));
      await cluster.sim.advance(1000);
      await release(cluster, "n1");
      t.is(cluster.placements("web"), kept);
    }
  },
);

test.serial("hold: a node that was paused stays paused and gets its tasks back", async (t) => {
  const cluster = await startOnN1(web(1));
  await setAvailability(cluster, "n1", PAUSE);
  await hold(cluster, "n1");
  await release(cluster, "n1");
  t.is(cluster.placements("web"), "1@n1");
  t.is(specOfN1(cluster).availability, PAUSE);
});

test.serial("hold: a drain moves the waiting tasks and outlasts the release", async (t) => {
  const cluster = await startOnN1(web(1));
  await hold(cluster, "n1");
  await setAvailability(cluster, "n1", DRAIN);
  await cluster.waitForRunning("web", 1);
  await release(cluster, "n1");
  t.is(cluster.placements("web"), "1@n2");
  t.is(specOfN1(cluster).availability, DRAIN);
});

test.serial("hold: activating the node ends it, so that a later pause stops nothing", async (t) => {
  const cluster = await startOnN1(web(1));
  await hold(cluster, "n1");
  await setAvailability(cluster, "n1", ACTIVE);
  await cluster.waitForRunning("web", 1);
  await setAvailability(cluster, "n1", PAUSE);
  await cluster.sim.advance(1000);
  t.is(cluster.placements("web"), "1@n1");
});

test.serial("hold: a successor moves if the released node violates its constraints", async (t) => {
  const placement = makePlacement({ constraints: ["node.labels.disk!=hdd"] });
  const cluster = await startOnN1(web(1, { task: appTask({ placement }) }));
  await hold(cluster, "n1");
  await cluster.setNode("n1", (one) => {
    const { annotations } = one.spec;
    const labels = { ...annotations.labels, disk: "hdd" };
    return { ...one, spec: { ...one.spec, annotations: { ...annotations, labels } } };
  });
  await endHold(cluster, "n1");
  await cluster.waitForRunning("web", 1);
  t.is(cluster.placements("web"), "1@n2");
});

const attachment = makeTask({
  id: "attachment",
  nodeId: "n1",
  spec: makeTaskSpec({ attachment: makeNetworkAttachmentSpec({ containerId: "proxy" }) }),
  status: makeTaskStatus({ state: TaskState.RUNNING }),
  desiredState: TaskState.RUNNING,
});

for (const [name, availability] of Object.entries({ active: ACTIVE, drained: DRAIN })) {
  test.serial(`hold: attachments go after the tasks, on a node that was ${name}`, async (t) => {
    const cluster = await startOnN1(web(1));
    await cluster.sim.finish(cluster.store.update((tx) => tx.create("task", attachment)));
    const stored = () => cluster.store.view((tx) => tx.tasks.get(attachment.id));
    cluster.agents.unplug("n1");
    await setAvailability(cluster, "n1", availability);
    await startHold(cluster, "n1");
    await cluster.sim.advance(1000);
    t.is(stored()?.desiredState, TaskState.RUNNING);
    cluster.agents.plugIn("n1");
    await cluster.sim.advance(1000);
    t.is(stored(), undefined);
  });
}

test.serial(
  "hold: a reboot moves a single start-first replica, and keeps attachments",
  async (t) => {
    const update = makeUpdateConfig({ order: UpdateConfig_UpdateOrder.START_FIRST });
    const cluster = await startOnN1(web(1, { update }));
    await hold(cluster, "n1");
    t.is(cluster.placements("web"), "");
    await release(cluster, "n1");
    await cluster.sim.finish(cluster.store.update((tx) => tx.create("task", attachment)));
    const { Labels: labels = {} } = withHold({}, "boot", 0);
    await cluster.setNode("n1", ({ spec, ...rest }) => ({
      ...rest,
      spec: { ...spec, availability: PAUSE, annotations: { ...spec.annotations, labels } },
    }));
    await cluster.sim.advance(5000);
    t.is(cluster.placements("web"), "1@n2");
    t.like(progressOf(cluster, "n1").live, [
      { id: attachment.id, desiredState: TaskState.RUNNING },
    ]);
  },
);

test.serial("hold: a node with more tasks than one transaction takes is emptied", async (t) => {
  const cluster = await startOnN1(web(200, { task: appTask({ container: WITH_VOLUME }) }));
  await hold(cluster, "n1");
  t.is(progressOf(cluster, "n1").waiting.length, 200);
});
