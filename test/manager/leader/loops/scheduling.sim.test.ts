import test from "ava";
import { NodeStatus_State } from "../../../../src/model/generated/types.ts";
import { node, task } from "../../../support/build.ts";
import { TestCluster, webService } from "../../support/cluster.ts";

const GIB = 2 ** 30;

/** Starts a cluster whose only task needs more memory than the only node has. */
async function withPendingTask(): Promise<TestCluster> {
  const cluster = new TestCluster(1, [node("n1", { memoryBytes: GIB })]);
  const { spec } = task("large", { memoryBytes: 8 * GIB });
  await cluster.createService(webService(1, { spec: { task: spec } }));
  await cluster.sim.advance(500);
  return cluster;
}

async function setMemory(cluster: TestCluster, memoryBytes: number): Promise<void> {
  const { description } = node("n1", { memoryBytes });
  await cluster.setNode("n1", (current) => ({ ...current, description }));
  await cluster.sim.advance(500);
}

const reasonIn = (cluster: TestCluster): string => cluster.tasks("web")[0]?.status?.err ?? "";

test.serial(
  "scheduling: rewrites the figures of a pending reason at most every 10 s",
  async (t) => {
    const cluster = await withPendingTask();
    const first = reasonIn(cluster);
    t.regex(first, /insufficient resources/);

    await setMemory(cluster, 2 * GIB);
    t.is(reasonIn(cluster), first);

    await cluster.sim.advance(10_000);
    await setMemory(cluster, 3 * GIB);
    t.not(reasonIn(cluster), first);
  },
);

test.serial("scheduling: writes a different pending reason at once", async (t) => {
  const cluster = await withPendingTask();

  await cluster.setState("n1", NodeStatus_State.DOWN);
  await cluster.sim.advance(500);

  t.regex(reasonIn(cluster), /not available for new tasks/);
});
