import test from "ava";
import { MAX_UNASSIGNED_TASKS } from "../../../src/model/task/task-limits.ts";
import {
  makeContainerSpec,
  makeTaskSpec,
  makeUpdateConfig,
} from "../../../src/model/generated/types.ts";
import { node } from "../../support/build.ts";
import { TestCluster, webService, withReplicas } from "../support/cluster.ts";

test.serial(
  "task limits: the leader survives a stored service with 2^32 replicas and can scale it down",
  async (t) => {
    // Without nodes, all tasks stay pending. Older versions accepted such a service.
    const cluster = new TestCluster(1, []);
    await cluster.createService(webService(2 ** 32));
    await cluster.sim.runUntil(
      () => cluster.tasks("web").length === MAX_UNASSIGNED_TASKS,
      60_000,
      "as many tasks as may wait for a node",
    );
    await cluster.sim.advance(5_000);
    t.is(cluster.tasks("web").length, MAX_UNASSIGNED_TASKS);

    await cluster.updateService("web", withReplicas(2));
    await cluster.sim.runUntil(() => cluster.tasks("web").length === 2, 60_000, "two tasks");
    t.deepEqual(cluster.violations, []);
  },
);

test.serial("task limits: task creation resumes as pending tasks are assigned", async (t) => {
  const cluster = new TestCluster(2, [node("n1")]);
  const count = MAX_UNASSIGNED_TASKS + 500;
  await cluster.createService(webService(count));
  await cluster.sim.runUntil(
    () => cluster.tasks("web").length === count,
    120_000,
    "all tasks of a service above the limit of waiting ones",
  );
  t.deepEqual(cluster.violations, []);
});

test.serial(
  "task limits: a service runs and is updated although its tasks do not fit one transaction",
  async (t) => {
    const count = 200;
    const cluster = new TestCluster(3, [node("n1")]);
    const web = webService(count);
    const env = ["A=" + "x".repeat(50_000)];
    const spec = web.spec;
    const container = makeContainerSpec({ image: "nginx", env });
    await cluster.createService({ ...web, spec: { ...spec, task: makeTaskSpec({ container }) } });
    const running = (image: string): number =>
      cluster.running("web").filter(({ spec: task }) => task?.container?.image === image).length;
    await cluster.sim.runUntil(() => running("nginx") === count, 60_000, "all tasks run");

    await cluster.updateService("web", (old) => ({
      ...old,
      task: makeTaskSpec({ container: { ...container, image: "caddy" } }),
      update: makeUpdateConfig({ parallelism: 0 }),
    }));
    await cluster.sim.runUntil(() => running("caddy") === count, 120_000, "all tasks are replaced");
    t.deepEqual(cluster.violations, []);
  },
);
