import test from "ava";
import {
  TaskState,
  makeContainerSpec,
  makeContainerSpec_PullOptions,
  makeTask,
  makeTaskSpec,
  makeTaskStatus,
} from "../../../src/model/generated/types.ts";
import { Scene } from "../../manager/dispatcher/scene.ts";
import { WorkerHost } from "./scene.ts";

const REGISTRY_AUTH = "c2VjcmV0";
const PRIVATE_TASK = makeTask({
  id: "t1",
  nodeId: "n1",
  desiredState: TaskState.RUNNING,
  status: makeTaskStatus({ state: TaskState.ASSIGNED }),
  spec: makeTaskSpec({
    container: makeContainerSpec({
      image: "private:1",
      pullOptions: makeContainerSpec_PullOptions({ registryAuth: REGISTRY_AUTH }),
    }),
  }),
});

test.serial(
  "agent: does not store registry credentials, and waits for them before pulling after a restart",
  async (t) => {
    const scene = await Scene.begin();
    await scene.addNode("n1");
    scene.lead();
    const worker = new WorkerHost(scene, "n1");
    await worker.start();
    const untilState = (state: TaskState): Promise<void> =>
      scene.sim.runUntil(() => scene.task("t1").status?.state === state, 30_000, `state ${state}`);
    await scene.sim.runUntil(() => worker.sessionCount > 0, 5_000, "a session");
    worker.engine.setDown(true);
    await scene.store.write((tx) => tx.create("task", PRIVATE_TASK));
    await untilState(TaskState.PREPARING);
    worker.process.kill();
    const stored = [...worker.disk.contents.values()].map((value) => Buffer.from(value).toString());
    t.true(stored.some((text) => text.includes("private:1")));
    t.false(stored.some((text) => text.includes(REGISTRY_AUTH)));

    worker.engine.setDown(false);
    scene.network.links.partition(["n1"], ["m1"]);
    await worker.start();
    await scene.sim.advance(5_000);
    t.deepEqual(worker.containers, []);

    scene.network.links.heal();
    await untilState(TaskState.RUNNING);
    const [container] = worker.engine.containers;
    t.is(container?.task.spec?.container?.pullOptions?.registryAuth, REGISTRY_AUTH);
  },
);
