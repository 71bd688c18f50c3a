import test from "ava";
import { StoreMetrics } from "../../../src/node/monitor/store-metrics.ts";
import { TestCluster, webService } from "../../manager/support/cluster.ts";
import { node } from "../../support/build.ts";
import { startHold } from "../../manager/support/holds.ts";

test.serial("StoreMetrics: tasks on a down node count as lost, not as running", async (t) => {
  const cluster = new TestCluster(1, [node("n1"), node("n2")]);
  const metrics = new StoreMetrics(cluster.store);
  metrics.watch({ observe: () => undefined, countRequest: () => undefined });
  const counts = (): readonly (number | undefined)[] => {
    const family = metrics.collect().find(({ name }) => name === "swarm_manager_tasks_total");
    return ["running", "lost"].map(
      (name) => family?.samples.find(([{ state }]) => state === name)?.[1],
    );
  };
  await cluster.createService(webService(4));
  await cluster.waitForRunning("web", 4);
  await cluster.sim.advance(1000);
  await cluster.depose(); // No replacements.

  await cluster.killNode("n2");
  t.deepEqual(counts(), [2, 2]);
  await cluster.reviveNode("n2");
  t.deepEqual(counts(), [4, 0]);
});

test.serial("StoreMetrics: counts held nodes", async (t) => {
  const cluster = new TestCluster(1, [node("n1"), node("n2")]);
  await startHold(cluster, "n1");
  const families = new StoreMetrics(cluster.store).collect();
  t.is(families.find(({ name }) => name === "skein_held_nodes")?.samples[0]?.[1], 1);
});
