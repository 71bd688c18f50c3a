import test from "ava";
import { explainService } from "../../../../src/manager/orchestrator/explain/explain.ts";
import { isWanted } from "../../../../src/manager/orchestrator/task-order.ts";
import {
  NodeSpec_Availability,
  RestartPolicy_RestartCondition,
  TaskState,
  UpdateConfig_FailureAction,
  UpdateConfig_UpdateOrder,
  UpdateStatus_UpdateState,
  makeRestartPolicy,
  makeUpdateConfig,
  type ServiceSpec,
  type Task,
} from "../../../../src/model/generated/types.ts";
import { stoppedBecause } from "../../../../src/model/labels/task-cause.ts";
import { node } from "../../../support/build.ts";
import { TestCluster, webService, withImage } from "../../support/cluster.ts";
import { setAvailability } from "../../support/holds.ts";

const { ACTIVE, DRAIN } = NodeSpec_Availability;
const START_FIRST = makeUpdateConfig({
  parallelism: 1,
  order: UpdateConfig_UpdateOrder.START_FIRST,
  failureAction: UpdateConfig_FailureAction.ROLLBACK,
});

const imageOf = ({ spec }: Task): string => spec.container?.image ?? "";

async function startCluster(replicas = 1): Promise<TestCluster> {
  const cluster = new TestCluster(1, [node("n1"), node("n2")]);
  await cluster.createService(webService(replicas, { spec: { update: START_FIRST } }));
  await cluster.waitForRunning("web", replicas);
  cluster.agents.shouldReject = (task) => imageOf(task).startsWith("bad");
  return cluster;
}

/** Returns the task that keeps running. The release leaves a newer, failed one in its slot. */
async function failRelease(
  cluster: TestCluster,
  change = (spec: ServiceSpec): ServiceSpec => spec,
): Promise<Task> {
  await cluster.updateService("web", (spec) => change(withImage("bad")(spec)));
  await cluster.sim.advance(30_000);
  const { updateStatus } = cluster.service("web");
  if (updateStatus?.state !== UpdateStatus_UpdateState.ROLLBACK_COMPLETED)
    throw new Error(`The release was not rolled back: ${updateStatus?.message}`);
  const { slot } = cluster.tasks("web").find((task) => imageOf(task) === "bad")!;
  return cluster.running("web").find((task) => task.slot === slot)!;
}

/** Drains the task's node, and returns why the task has stopped. */
async function drain(cluster: TestCluster, { id, nodeId }: Task): Promise<string | undefined> {
  cluster.agents.stepMs = 500;
  await setAvailability(cluster, nodeId, DRAIN);
  await cluster.sim.advance(10_000);
  return stoppedBecause(cluster.tasks("web").find((task) => task.id === id)!);
}

for (const minutes of [0, 10]) {
  test.serial(`a drain starts a replacement ${minutes} min after a failed release`, async (t) => {
    const cluster = await startCluster();
    const task = await failRelease(cluster);
    await cluster.sim.advance(minutes * 60_000);

    t.regex((await drain(cluster, task)) ?? "", /runs in its place$/);
    t.deepEqual(cluster.violations, []);
  });
}

test.serial("a drain starts a replacement after one whose replacements failed", async (t) => {
  const cluster = await startCluster();
  const task = cluster.running("web")[0]!;
  cluster.agents.shouldReject = () => true;
  t.falsy(await drain(cluster, task));
  await setAvailability(cluster, task.nodeId, ACTIVE);
  await cluster.sim.advance(600_000);
  cluster.agents.shouldReject = () => false;

  t.regex((await drain(cluster, task)) ?? "", /runs in its place$/);
});

test.serial("a dead node's task is replaced after a release that may not restart", async (t) => {
  const cluster = await startCluster();
  const restart = makeRestartPolicy({ condition: RestartPolicy_RestartCondition.NONE });
  const task = await failRelease(cluster, (spec) => ({ ...spec, task: { ...spec.task, restart } }));

  await cluster.killNode(task.nodeId);
  const nowMs = cluster.process.clock.wallMs();
  const lines = cluster.store.view((tx) => explainService(tx, "web", nowMs));
  await cluster.sim.advance(120_000);

  t.notRegex(lines.join("\n"), /may not restart/);
  const [wanted, ...others] = cluster.tasks("web").filter(isWanted);
  t.not(wanted?.nodeId, task.nodeId);
  t.is(wanted?.status.state, TaskState.RUNNING);
  t.deepEqual(others, []);
});

test.serial("a crash in a paused update does not bring a failed release back", async (t) => {
  const cluster = await startCluster(2);
  await failRelease(cluster, (spec) => ({ ...spec, update: { ...START_FIRST, parallelism: 2 } }));
  const update = { ...START_FIRST, failureAction: UpdateConfig_FailureAction.PAUSE };
  await cluster.updateService("web", (spec) => ({ ...withImage("bad:2")(spec), update }));
  await cluster.sim.advance(30_000);
  t.is(cluster.service("web").updateStatus?.state, UpdateStatus_UpdateState.PAUSED);

  const crashing = new Set(cluster.running("web").map(({ id }) => id));
  cluster.agents.exitState = ({ id }) => (crashing.has(id) ? TaskState.FAILED : undefined);
  for (const id of ["n1", "n2"]) cluster.agents.plugIn(id); // They look at their tasks again.
  await cluster.sim.advance(60_000);

  const running = cluster.running("web").filter(({ id }) => !crashing.has(id));
  t.deepEqual(running.map(imageOf), ["app:1", "app:1"]);
});
