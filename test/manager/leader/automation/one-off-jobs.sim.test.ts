import test from "ava";
import { reapable } from "../../../../src/manager/orchestrator/reap.ts";
import { ONE_OFF_LEASES } from "../../../../src/manager/replicated-store/records/one-off-leases.ts";
import {
  RestartPolicy_RestartCondition,
  TaskState,
  makeAnnotations,
  makeEngineDescription,
  makeRestartPolicy,
} from "../../../../src/model/generated/types.ts";
import { webService } from "../../support/cluster.ts";
import { HOUR, JobScene, MINUTE } from "../../support/job-scene.ts";

async function sceneWith(kind: "attached" | "detached"): Promise<JobScene> {
  const scene = new JobScene();
  scene.exit = undefined;
  // A worker of an earlier release.
  const engine = makeEngineDescription({ labels: { "io.skein.version": "0.1.0" } });
  await scene.setNode("n1", (node) => ({ ...node, description: { ...node.description!, engine } }));
  const restart = makeRestartPolicy({ condition: RestartPolicy_RestartCondition.NONE });
  const annotations = makeAnnotations({ labels: { "skein.one-off": kind } });
  await scene.create({}, { annotations, task: { ...webService(1).spec.task, restart } });
  await scene.sim.advance(20_000);
  return scene;
}

function leftovers({ store }: JobScene): number {
  return store.view(
    (tx) => tx.services.all().length + tx.tasks.size + ONE_OFF_LEASES.keys(tx).length,
  );
}

test.serial(
  "one-off job: runs from the attach until the renewals end, across leaders",
  async (t) => {
    const scene = await sceneWith("attached");
    t.like(scene.jobTasks(), [{ desiredState: TaskState.READY, nodeId: "n2" }]);

    for (const isAttached of [true, false, false, false]) {
      await scene.renew(isAttached);
      await scene.sim.advance(20_000);
    }
    await scene.depose();
    await scene.sim.advance(MINUTE);
    scene.lead();
    await scene.sim.advance(20_000);
    t.is(scene.running(scene.id).length, 1);

    await scene.sim.advance(20_000);
    t.is(leftovers(scene), 0);
    await t.throwsAsync(scene.renew(false), { message: /not found/ });
  },
);

test.serial("one-off job: is removed if its client never attaches", async (t) => {
  const scene = await sceneWith("attached");
  await scene.sim.advance(20_000);

  t.is(leftovers(scene), 0);
});

test.serial(
  "one-off job: a detached one runs once, and stays for an hour after its end",
  async (t) => {
    const scene = await sceneWith("detached");
    await scene.sim.advance(2 * HOUR);
    await scene.finishTasks(TaskState.FAILED);
    await scene.sim.advance(59 * MINUTE);
    t.is(scene.jobTasks().length, 1);

    await scene.sim.advance(2 * MINUTE);
    t.is(leftovers(scene), 0);
  },
);

test.serial("one-off job: the label cannot make an existing service expire", async (t) => {
  const scene = new JobScene();
  await scene.create({});
  const labels = { "skein.one-off": "attached" };

  await t.throwsAsync(
    scene.edit((spec) => ({ ...spec, annotations: { ...spec.annotations, labels } })),
    { message: /only a new replicated job/ },
  );
});

test.serial("one-off job: keeps its failed task with a history limit of 0", async (t) => {
  const scene = await sceneWith("detached");
  await scene.finishTasks(TaskState.FAILED);
  await scene.sim.advance(MINUTE);

  t.deepEqual(reapable(scene.service(scene.id), scene.jobTasks(), 0), []);
});
