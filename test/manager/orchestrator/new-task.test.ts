import test from "ava";
import { initialDesiredState } from "../../../src/manager/orchestrator/new-task.ts";
import {
  Mount_Type,
  TaskState,
  UpdateConfig_UpdateOrder,
  makeContainerSpec,
  makeMount,
  makeReplicatedJob,
  makeTaskSpec,
  makeUpdateConfig,
  type ServiceSpec,
  type Task,
} from "../../../src/model/generated/types.ts";
import { service, task } from "./tasks.ts";

const { READY, RUNNING, COMPLETE, SHUTDOWN, REMOVE } = TaskState;
const mounts = [makeMount({ type: Mount_Type.VOLUME, source: "data" })];
const WRITER = makeTaskSpec({ container: makeContainerSpec({ mounts }) });
const STOPPING = task("old", { spec: WRITER, desired: REMOVE });

function stateAfter(previous: Task, spec: Partial<ServiceSpec> = {}): TaskState {
  return initialDesiredState(service(1, { spec: { task: WRITER, ...spec } }), () => [previous]);
}

test("initialDesiredState: a writer waits until the slot's last writer has stopped", (t) => {
  t.is(stateAfter(STOPPING), READY);
  t.is(stateAfter(task("old", { spec: WRITER, desired: REMOVE, state: SHUTDOWN })), RUNNING);
});

test("initialDesiredState: no wait if either task has no data, or with start-first", (t) => {
  const update = makeUpdateConfig({ order: UpdateConfig_UpdateOrder.START_FIRST });
  t.is(stateAfter(task("old", { desired: REMOVE })), RUNNING);
  t.is(stateAfter(STOPPING, { task: makeTaskSpec() }), RUNNING);
  t.is(stateAfter(STOPPING, { update }), RUNNING);
});

test("initialDesiredState: a job's task runs to completion, and waits like any other", (t) => {
  const job = { replicated: undefined, replicatedJob: makeReplicatedJob() };
  t.is(stateAfter(task("old", { desired: REMOVE }), job), COMPLETE);
  t.is(stateAfter(STOPPING, job), READY);
});
