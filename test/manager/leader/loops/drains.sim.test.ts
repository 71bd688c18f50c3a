import test from "ava";
import {
  NodeSpec_Availability,
  TaskState,
  UpdateConfig_UpdateOrder,
  makeAnnotations,
  makeContainerSpec,
  makeResourceRequirements,
  makeResources,
  makeTaskSpec,
  makeUpdateConfig,
  type ServiceSpec,
  type Task,
} from "../../../../src/model/generated/types.ts";
import { stoppedBecause } from "../../../../src/model/labels/task-cause.ts";
import { explainService } from "../../../../src/manager/orchestrator/explain/explain.ts";
import { isWanted } from "../../../../src/manager/orchestrator/task-order.ts";
import { node } from "../../../support/build.ts";
import { TestCluster, webService, withImage } from "../../support/cluster.ts";
import { explainNode } from "../../../../compat/manager/orchestrator/explain-node.ts";

const { ACTIVE, DRAIN } = NodeSpec_Availability;
const START_FIRST = makeUpdateConfig({
  parallelism: 1,
  order: UpdateConfig_UpdateOrder.START_FIRST,
});

async function startCluster(
  replicas: number,
  spec: Partial<ServiceSpec> = { update: START_FIRST },
  nodes = [node("n1"), node("n2"), node("n3")],
): Promise<TestCluster> {
  const cluster = new TestCluster(1, nodes);
  await cluster.createService(webService(replicas, { spec }));
  await cluster.waitForRunning("web", replicas);
  cluster.agents.history.length = 0;
  return cluster;
}

const setAvailability = (
  cluster: TestCluster,
  id: string,
  availability: NodeSpec_Availability,
): Promise<void> => cluster.setNode(id, (one) => ({ ...one, spec: { ...one.spec, availability } }));
const minRunning = (cluster: TestCluster): number =>
  Math.min(...cluster.agents.history.map((one) => one.running));
const wantedOn = (cluster: TestCluster, id: string): readonly Task[] =>
  cluster.tasks("web").filter((task) => isWanted(task) && task.nodeId === id);
const labelled = (labels: Record<string, string>): Partial<ServiceSpec> => ({
  annotations: makeAnnotations({ name: "web", labels }),
});

test.serial("drain: a start-first service never drops below its replica count", async (t) => {
  const cluster = await startCluster(20);
  cluster.agents.stepMs = 500;
  await setAvailability(cluster, "n1", DRAIN);
  await cluster.sim.advance(300);
  const nowMs = cluster.process.clock.wallMs();
  t.regex(
    cluster.store.view((tx) => explainService(tx, "web", nowMs)).join("\n"),
    /host-n1 is being vacated: [67] tasks run there until they are replaced\./,
  );
  t.regex(
    cluster.store.view((tx) => explainNode(tx, "n1", nowMs)).join("\n"),
    /^host-n1 is drained: [67] tasks left, of which 0 are stopping\.\nweb\.\d+ keeps running until task \S+ runs \(\w+\), for \S+ min at most\./,
  );
  await cluster.sim.advance(5000);

  t.deepEqual(wantedOn(cluster, "n1"), []);
  t.deepEqual(
    cluster.store.view((tx) => explainNode(tx, "n1", nowMs)),
    ["host-n1 is drained and has no tasks left."],
  );
  t.is(cluster.running("web").length, 20);
  t.is(minRunning(cluster), 20);
  t.deepEqual(cluster.violations, []);
});

test.serial(
  "drain: the skein.drain label enables start-first for a stop-first service",
  async (t) => {
    const cluster = await startCluster(6, labelled({ "skein.drain": "start-first" }));
    await setAvailability(cluster, "n1", DRAIN);
    await cluster.sim.advance(5000);
    t.is(minRunning(cluster), 6);
    t.deepEqual(wantedOn(cluster, "n1"), []);
  },
);

test.serial("drain: a stop-first service is moved at once, as in Swarm", async (t) => {
  const cluster = await startCluster(6, {});
  await setAvailability(cluster, "n1", DRAIN);
  await cluster.sim.advance(5000);
  t.is(minRunning(cluster), 4);
  t.is(cluster.running("web").length, 6);
});

test.serial(
  "drain: in a full cluster the old task stops when the drain limit expires",
  async (t) => {
    const reservations = makeResources({ nanoCpus: 3e9 });
    const task = makeTaskSpec({
      container: makeContainerSpec({ image: "app:1" }),
      resources: makeResourceRequirements({ reservations }),
    });
    const labels = { "skein.drain": "start-first", "skein.drain.limit": "30s" };
    const cluster = await startCluster(3, { ...labelled(labels), task });
    await setAvailability(cluster, "n1", DRAIN);
    await cluster.sim.advance(29_000);
    t.is(cluster.running("web").length, 3);
    await cluster.sim.advance(5000);

    t.is(cluster.running("web").length, 2);
    const left = cluster.tasks("web").filter(({ nodeId }) => nodeId === "n1");
    t.deepEqual(left.map(stoppedBecause), [
      "its node is drained and no replacement ran within 30 s",
    ]);
    await setAvailability(cluster, "n1", ACTIVE);
    await cluster.waitForRunning("web", 3);
  },
);

test.serial("drain: the limit expires even if the clock was set back", async (t) => {
  const labels = { "skein.drain": "start-first", "skein.drain.limit": "30s" };
  const cluster = await startCluster(1, labelled(labels), [node("n1")]);
  await setAvailability(cluster, "n1", DRAIN);
  await cluster.sim.advance(1000);
  cluster.process.clock.stepWall(-3_600_000);
  await cluster.sim.advance(65_000);
  t.deepEqual(wantedOn(cluster, "n1"), []);
});

test.serial("drain: a failed replacement is retried while the old task runs", async (t) => {
  const cluster = await startCluster(3);
  let failures = 0;
  cluster.agents.exitState = ({ nodeId }) =>
    nodeId !== "n1" && failures++ < 2 ? TaskState.FAILED : undefined;
  await setAvailability(cluster, "n1", DRAIN);
  await cluster.sim.advance(30_000);
  t.is(cluster.running("web").length, 3);
  t.deepEqual(wantedOn(cluster, "n1"), []);
});

test.serial(
  "drain: cancelling a drain keeps the old tasks and stops their replacements",
  async (t) => {
    const cluster = await startCluster(6);
    cluster.agents.stepMs = 1000;
    const before = cluster.placements("web");
    await setAvailability(cluster, "n1", DRAIN);
    await cluster.sim.advance(500);
    await setAvailability(cluster, "n1", ACTIVE);
    await cluster.sim.advance(20_000);
    t.is(cluster.placements("web"), before);
    t.is(cluster.tasks("web").filter(isWanted).length, 6);
    t.is(minRunning(cluster), 6);
  },
);

test.serial("drain: tasks are replaced if their node dies during the drain", async (t) => {
  const cluster = await startCluster(6);
  cluster.agents.stepMs = 1000;
  await setAvailability(cluster, "n1", DRAIN);
  await cluster.sim.advance(100);
  await cluster.killNode("n1");
  await cluster.sim.advance(20_000);
  t.is(cluster.running("web").filter(isWanted).length, 6);
  t.deepEqual(wantedOn(cluster, "n1"), []);
});

test.serial("drain: a service update during a drain completes", async (t) => {
  const cluster = await startCluster(6);
  cluster.agents.stepMs = 200;
  await setAvailability(cluster, "n1", DRAIN);
  await cluster.sim.advance(300);
  await cluster.updateService("web", withImage("app:2"));
  await cluster.sim.advance(60_000);
  t.is(cluster.service("web").updateStatus?.message, "update completed");
  t.is(cluster.running("web").length, 6);
  t.is(minRunning(cluster), 6);
  t.deepEqual(wantedOn(cluster, "n1"), []);
});

test.serial("drain: a new leader resumes a drain without losing replicas", async (t) => {
  const cluster = await startCluster(6);
  cluster.agents.stepMs = 800;
  await setAvailability(cluster, "n1", DRAIN);
  await cluster.sim.advance(500);
  await cluster.depose();
  await cluster.sim.advance(3000);
  cluster.lead();
  await cluster.sim.advance(10_000);
  t.is(cluster.running("web").length, 6);
  t.is(minRunning(cluster), 6);
  t.deepEqual(wantedOn(cluster, "n1"), []);
});
