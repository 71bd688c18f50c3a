import test from "ava";
import {
  TaskState,
  UpdateConfig_FailureAction,
  UpdateConfig_UpdateOrder,
  UpdateStatus_UpdateState,
  makeAnnotations,
  makeGlobalService,
  makePlacement,
  makeUpdateConfig,
  type UpdateConfig,
} from "../../../../src/model/generated/types.ts";
import { durationOf } from "../../../../src/model/time.ts";
import { node } from "../../../support/build.ts";
import { TestCluster, webService, withImage } from "../../support/cluster.ts";

const NODES = [node("n1"), node("n2"), node("n3")];

async function startCluster(replicas: number, update: Partial<UpdateConfig>): Promise<TestCluster> {
  const cluster = new TestCluster(1, NODES);
  const config = makeUpdateConfig({ parallelism: 1, ...update });
  const spec = { update: config, rollback: makeUpdateConfig({ parallelism: 1 }) };
  await cluster.createService(webService(replicas, { spec }));
  await cluster.waitForRunning("web", replicas);
  cluster.agents.history.length = 0;
  return cluster;
}

const images = (cluster: TestCluster): readonly string[] =>
  [...new Set(cluster.running("web").map(({ spec }) => spec?.container?.image ?? ""))].sort();
const update = (cluster: TestCluster): string => {
  const { updateStatus } = cluster.service("web");
  const name = Object.entries(UpdateStatus_UpdateState).find(
    ([, state]) => state === updateStatus?.state,
  );
  return `${name?.[0] ?? "none"}: ${updateStatus?.message ?? ""}`;
};

test.serial(
  "updates: a stop-first update replaces one slot at a time and reports completion",
  async (t) => {
    const cluster = await startCluster(4, { monitor: durationOf(2000), delay: durationOf(1000) });

    await cluster.updateService("web", withImage("app:2"));
    await cluster.sim.advance(50);
    t.is(update(cluster), "UPDATING: update in progress");
    await cluster.sim.advance(1500);
    t.deepEqual(images(cluster), ["app:1", "app:2"]);
    await cluster.sim.advance(10_000);

    t.is(update(cluster), "COMPLETED: update completed");
    t.deepEqual(images(cluster), ["app:2"]);
    t.is(Math.min(...cluster.agents.history.map((sample) => sample.running)), 3);
    t.is(Math.max(...cluster.agents.history.map((sample) => sample.running)), 4);
    t.deepEqual(cluster.violations, []);
  },
);

test.serial("updates: a start-first update never drops below the replica count", async (t) => {
  const cluster = await startCluster(3, {
    order: UpdateConfig_UpdateOrder.START_FIRST,
    parallelism: 2,
  });

  await cluster.updateService("web", withImage("app:2"));
  await cluster.sim.advance(10_000);

  t.is(update(cluster), "COMPLETED: update completed");
  t.deepEqual(images(cluster), ["app:2"]);
  t.is(cluster.running("web").length, 3);
  t.true(cluster.agents.history.every((sample) => sample.running >= 3));
});

test.serial(
  "updates: a failing new task pauses the update and leaves the other tasks running",
  async (t) => {
    const cluster = await startCluster(3, { delay: durationOf(1000) });
    cluster.agents.exitState = ({ spec }) =>
      spec?.container?.image === "bad" ? TaskState.FAILED : undefined;

    await cluster.updateService("web", withImage("bad"));
    await cluster.sim.advance(20_000);

    t.regex(update(cluster), /^PAUSED: update paused due to failure or early termination of task /);
    t.is(cluster.running("web").filter(({ spec }) => spec?.container?.image === "app:1").length, 2);
  },
);

test.serial("updates: failure action rollback restores the previous spec and image", async (t) => {
  const cluster = await startCluster(3, { failureAction: UpdateConfig_FailureAction.ROLLBACK });
  cluster.agents.exitState = ({ spec }) =>
    spec?.container?.image === "bad" ? TaskState.FAILED : undefined;
  const before = cluster.service("web");

  await cluster.updateService("web", withImage("bad"));
  await cluster.sim.advance(30_000);

  t.is(update(cluster), "ROLLBACK_COMPLETED: rollback completed");
  t.deepEqual(images(cluster), ["app:1"]);
  t.is(cluster.running("web").length, 3);
  t.deepEqual(cluster.service("web").spec, before.spec);
  t.deepEqual(cluster.service("web").specVersion, before.specVersion);
  t.is(cluster.service("web").previousSpec, undefined);
});

test.serial("updates: a new spec supersedes an update in progress", async (t) => {
  const cluster = await startCluster(4, { delay: durationOf(1000) });

  await cluster.updateService("web", withImage("app:2"));
  await cluster.sim.advance(1500);
  await cluster.updateService("web", withImage("app:3"));
  await cluster.sim.advance(30_000);

  t.deepEqual(images(cluster), ["app:3"]);
  t.is(update(cluster), "COMPLETED: update completed");
});

test.serial("updates: a new leader resumes an update", async (t) => {
  const cluster = await startCluster(6, { delay: durationOf(1000) });
  await cluster.updateService("web", withImage("app:2"));
  await cluster.sim.advance(2500);
  const done = cluster
    .running("web")
    .filter(({ spec }) => spec?.container?.image === "app:2").length;
  t.true(done > 0 && done < 6);

  await cluster.depose();
  await cluster.sim.advance(3000);
  cluster.lead();
  await cluster.sim.advance(30_000);

  t.deepEqual(images(cluster), ["app:2"]);
  t.is(update(cluster), "COMPLETED: update completed");
  t.is(cluster.running("web").length, 6);
});

test.serial("updates: a node failure does not fail or block an update", async (t) => {
  const cluster = await startCluster(6, { delay: durationOf(500) });
  cluster.agents.stepMs = 100;
  await cluster.updateService("web", withImage("app:2"));
  await cluster.sim.advance(1000);

  await cluster.killNode("n2");
  await cluster.sim.advance(30_000);

  t.is(update(cluster), "COMPLETED: update completed");
  const alive = cluster.running("web").filter(({ nodeId }) => nodeId !== "n2");
  t.is(alive.length, 6);
  t.true(alive.every(({ spec }) => spec?.container?.image === "app:2"));
});

test.serial("updates: a global service is updated on every node", async (t) => {
  const cluster = new TestCluster(1, NODES);
  const config = makeUpdateConfig({ parallelism: 1 });
  await cluster.createService(
    webService(0, { spec: { replicated: undefined, global: makeGlobalService(), update: config } }),
  );
  await cluster.waitForRunning("web", 3);

  await cluster.updateService("web", withImage("app:2"));
  await cluster.sim.advance(15_000);

  t.is(update(cluster), "COMPLETED: update completed");
  t.deepEqual(images(cluster), ["app:2"]);
  t.is(cluster.placements("web"), "0@n1 0@n2 0@n3");
});

test.serial(
  "updates: a global task that missed an update is updated when its node returns",
  async (t) => {
    const cluster = new TestCluster(1, NODES);
    await cluster.createService(
      webService(0, { spec: { replicated: undefined, global: makeGlobalService() } }),
    );
    await cluster.waitForRunning("web", 3);
    await cluster.killNode("n2");
    await cluster.updateService("web", withImage("app:2"));
    await cluster.sim.advance(10_000);
    t.is(update(cluster), "COMPLETED: update completed");
    t.deepEqual(images(cluster).toSorted(), ["app:1", "app:2"]);

    await cluster.reviveNode("n2");
    await cluster.sim.advance(500);
    t.deepEqual(images(cluster), ["app:2"]);
    await cluster.waitForRunning("web", 3, 1000);
    await cluster.sim.finish(cluster.store.update((tx) => tx.create("node", node("n4"))));
    await cluster.waitForRunning("web", 4, 1000);
    t.deepEqual(cluster.violations, []);
  },
);

test.serial(
  "updates: an unschedulable task counts as a failure after the update limit",
  async (t) => {
    const cluster = await startCluster(3, { failureAction: UpdateConfig_FailureAction.ROLLBACK });
    await cluster.updateService("web", (spec) => ({
      ...spec,
      annotations: makeAnnotations({ name: "web", labels: { "skein.update.limit": "30s" } }),
      task: { ...spec.task, placement: makePlacement({ constraints: ["node.labels.a==b"] }) },
    }));
    await cluster.sim.advance(29_000);
    t.is(update(cluster), "UPDATING: update in progress");
    await cluster.sim.advance(2000);
    t.regex(
      update(cluster),
      /^ROLLBACK_STARTED: update rolled back due to failure or early termination of task \S+: it did not run within 30 s: no suitable node \(scheduling constraints not satisfied on 3 nodes\)/,
    );
    await cluster.sim.advance(20_000);
    t.is(update(cluster), "ROLLBACK_COMPLETED: rollback completed");
    t.is(cluster.running("web").length, 3);
  },
);

test.serial("updates: failure action continue skips unschedulable tasks", async (t) => {
  const cluster = await startCluster(3, { failureAction: UpdateConfig_FailureAction.CONTINUE });
  await cluster.updateService("web", (spec) => ({
    ...spec,
    annotations: makeAnnotations({ name: "web", labels: { "skein.update.limit": "10s" } }),
    task: { ...spec.task, placement: makePlacement({ constraints: ["node.labels.a==b"] }) },
  }));
  await cluster.sim.advance(45_000);
  t.is(update(cluster), "COMPLETED: update completed");
});

test.serial("updates: a forced update replaces every task", async (t) => {
  const cluster = await startCluster(3, {});
  const before = new Set(cluster.running("web").map(({ id }) => id));
  await cluster.updateService("web", (spec) => ({
    ...spec,
    task: { ...spec.task, forceUpdate: 1 },
  }));
  await cluster.sim.advance(40_000);
  t.is(update(cluster), "COMPLETED: update completed");
  t.is(cluster.running("web").length, 3);
  t.true(cluster.running("web").every(({ id }) => !before.has(id)));
});

test.serial("updates: parallelism 0 replaces all tasks at once", async (t) => {
  const cluster = await startCluster(6, { parallelism: 0 });
  cluster.agents.stepMs = 200;
  await cluster.updateService("web", withImage("app:2"));
  await cluster.sim.advance(300);
  const fresh = cluster.tasks("web").filter(({ spec }) => spec?.container?.image === "app:2");
  t.is(fresh.length, 6);
});

test.serial(
  "updates: a failed rollback pauses even if its failure action is rollback",
  async (t) => {
    const { ROLLBACK } = UpdateConfig_FailureAction;
    const cluster = await startCluster(3, { failureAction: ROLLBACK });
    await cluster.updateService("web", (spec) => ({
      ...withImage("bad")(spec),
      rollback: makeUpdateConfig({ parallelism: 1, failureAction: ROLLBACK }),
    }));
    await cluster.updateService("web", (spec) => ({
      ...withImage("worse")(spec),
      rollback: makeUpdateConfig({ parallelism: 1, failureAction: ROLLBACK }),
    }));
    cluster.agents.exitState = ({ spec }) =>
      spec?.container?.image === "app:1" ? undefined : TaskState.FAILED;
    await cluster.sim.advance(60_000);
    t.regex(update(cluster), /^ROLLBACK_PAUSED: rollback paused due to failure/);
    await cluster.sim.advance(60_000);
    t.regex(update(cluster), /^ROLLBACK_PAUSED: rollback paused due to failure/);
  },
);

test.serial("updates: a clock that is set back neither stalls nor hurries an update", async (t) => {
  const cluster = await startCluster(4, { monitor: durationOf(2000), delay: durationOf(3000) });
  await cluster.updateService("web", withImage("app:2"));
  await cluster.sim.advance(1500);
  cluster.process.clock.stepWall(-3_600_000);

  await cluster.sim.advance(6000);
  t.deepEqual(images(cluster), ["app:1", "app:2"]);
  await cluster.sim.advance(15_000);
  t.is(update(cluster), "COMPLETED: update completed");
  t.is(Math.min(...cluster.agents.history.map((sample) => sample.running)), 3);
});
