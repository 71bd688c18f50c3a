import test from "ava";
import { TaskState } from "../../../../src/model/generated/types.ts";
import { assign, startCluster, stateOf, untilState } from "../fixtures.ts";

for (const [name, options] of [
  ["RUNNING", {}],
  ["READY", { desired: TaskState.READY }],
  ["FAILED", { command: ["unstartable"] }],
] as const) {
  test.serial(`Reporter: ${name} is reported at once, without the states before it`, async (t) => {
    const { scene } = await startCluster();
    await scene.sim.advance(2_000);
    await assign(scene, "t1", "n1", options);
    const written: unknown[] = [];
    scene.store.onCommit(() => void written.push(stateOf(scene, "t1")));

    await untilState(scene, "t1", TaskState[name], 400);

    t.deepEqual(written, [TaskState[name]]);
  });
}
