import test from "ava";
import { isRestart } from "../../../src/manager/orchestrator/explain/cause.ts";
import { TaskState, makePlacement, makeTaskStatus } from "../../../src/model/generated/types.ts";
import { withTaskLabel } from "../../../src/model/labels/task-cause.ts";
import { TaskCounts } from "../../../src/node/monitor/task-counts.ts";
import { node } from "../../support/build.ts";
import { TestCluster, webService } from "../support/cluster.ts";

test.serial(
  "status reasons: words in a constraint do not change why a task is pending",
  async (t) => {
    const cluster = new TestCluster(1, [node("n1")]);
    const placement = makePlacement({ constraints: ["node.labels.note==unsupported platform"] });
    await cluster.createService(
      webService(1, { spec: { task: { ...webService(1).spec.task, placement } } }),
    );
    await cluster.sim.advance(3000);

    const counts = new TaskCounts();
    counts.add(cluster.tasks("web")[0]!, 1);
    t.is(counts.pendingByReason.get("constraints"), 1);
  },
);

test.serial("status reasons: a restart is known without its sentence", async (t) => {
  const cluster = new TestCluster(1, [node("n1")]);
  await cluster.createService(webService(1));
  await cluster.waitForRunning("web", 1);
  const first = cluster.running("web")[0]!;
  const status = makeTaskStatus({ state: TaskState.FAILED });
  await cluster.sim.finish(cluster.store.update((tx) => tx.update("task", { ...first, status })));
  await cluster.waitForRunning("web", 1);

  t.false(isRestart(first));
  t.true(isRestart(withTaskLabel(cluster.running("web")[0]!, "skein.created-because", "reworded")));
  t.true(isRestart(withTaskLabel(first, "skein.created-because", "task t1 ended as failed")));
});
