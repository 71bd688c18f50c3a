import test from "ava";
import { TaskState } from "../../../src/model/generated/types.ts";
import { INTERRUPTED } from "../../../src/model/status/stored-texts.ts";
import { RolloutScene } from "./rollout-scene.ts";

for (const [err, state] of [
  [INTERRUPTED, "updating"],
  ["task: non-zero exit (1)", "failed"],
] as const) {
  test(`proxy status: is ${state} after a task's error "${err}"`, async (t) => {
    const scene = await RolloutScene.start();
    const task = scene.proxyTasks[0]!;
    const status = { ...task.status, state: TaskState.FAILED, err };

    await scene.sim.finish(scene.store.update((tx) => tx.update("task", { ...task, status })));

    t.is(scene.status.state, state);
  });
}
