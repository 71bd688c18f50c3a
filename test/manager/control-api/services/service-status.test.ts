import test from "ava";
import {
  NodeStatus_State,
  TaskState,
  makeGlobalService,
  makeJobStatus,
  makeListServiceStatusesRequest,
  makeNode,
  makeNodeStatus,
  makeReplicatedJob,
  makeService,
  makeTask,
  makeTaskStatus,
  makeVersion,
  type Task,
} from "../../../../src/model/generated/types.ts";
import { ControlService } from "../../../../src/wire/generated/services.ts";
import { ControlScene, serviceSpec } from "../control-scene.ts";

test("ListServiceStatuses: counts running, desired and completed tasks", async (t) => {
  const scene = new ControlScene();
  const web = await scene.create(serviceSpec("web", { spec: { replicated: { replicas: 3 } } }));
  const globalService = await scene.create(
    serviceSpec("everywhere", { spec: { replicated: undefined, global: makeGlobalService() } }),
  );
  const job = makeService({
    id: "job",
    spec: serviceSpec("job", {
      spec: {
        replicated: undefined,
        replicatedJob: makeReplicatedJob({ maxConcurrent: 2, totalCompletions: 5 }),
      },
    }),
    jobStatus: makeJobStatus({ jobIteration: makeVersion({ index: 1 }) }),
  });
  let count = 0;
  const task = (serviceId: string, state: TaskState, fields: Partial<Task> = {}): Task =>
    makeTask({
      id: `t${count++}`,
      serviceId,
      status: makeTaskStatus({ state }),
      desiredState: TaskState.RUNNING,
      ...fields,
    });
  const { RUNNING, FAILED, PENDING, COMPLETE, SHUTDOWN } = TaskState;
  const ofIteration = (index: number): Partial<Task> => ({
    desiredState: COMPLETE,
    jobIteration: makeVersion({ index }),
  });
  await scene.store.update((tx) => {
    tx.create("service", job);
    const status = makeNodeStatus({ state: NodeStatus_State.DOWN });
    tx.create("node", makeNode({ id: "down", status }));
    for (const each of [
      task(web.id, RUNNING, { nodeId: "down" }),
      task(globalService.id, RUNNING, { nodeId: "down" }),
      task(web.id, RUNNING),
      task(web.id, RUNNING, { desiredState: SHUTDOWN }),
      task(web.id, FAILED, { desiredState: SHUTDOWN }),
      task(globalService.id, RUNNING),
      task(globalService.id, PENDING),
      task(globalService.id, FAILED, { desiredState: SHUTDOWN }),
      task("job", COMPLETE, ofIteration(0)),
      task("job", COMPLETE, ofIteration(1)),
      task("job", RUNNING, ofIteration(1)),
    ]) {
      tx.create("task", each);
    }
  });

  const { statuses } = await scene.call(
    ControlService.ListServiceStatuses,
    makeListServiceStatusesRequest({ services: [web.id, globalService.id, "job", "nobody"] }),
  );

  t.deepEqual(
    statuses.map(({ runningTasks, desiredTasks, completedTasks }) => [
      runningTasks,
      desiredTasks,
      completedTasks,
    ]),
    [
      [2, 3, 0],
      [1, 2, 0],
      [1, 2, 1],
      [0, 0, 0],
    ],
  );
});
