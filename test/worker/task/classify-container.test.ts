import test from "ava";
import { TaskState } from "../../../src/model/generated/types.ts";
import { classifyContainer, type TaskRecord } from "../../../src/worker/task/classify-container.ts";
import { task } from "../../support/build.ts";

const { STARTING, RUNNING, FAILED } = TaskState;

function record(state: TaskState, dropped = false): TaskRecord {
  return { task: task("t1", { state }), dropped };
}

test("classifyContainer: a running container is a stray if its task is unknown or has ended", (t) => {
  t.is(classifyContainer(true, undefined), "stray");
  t.is(classifyContainer(true, { task: undefined, dropped: true }), "stray");
  t.is(classifyContainer(true, record(FAILED)), "stray");
  t.is(classifyContainer(true, record(RUNNING)), "tracked");
  t.is(classifyContainer(true, record(RUNNING, true)), "tracked");
});

test("classifyContainer: a stopped container vacates only if its task ran and is unassigned", (t) => {
  t.is(classifyContainer(false, record(RUNNING, true)), "vacated");
  t.is(classifyContainer(false, record(STARTING, true)), "tracked");
  t.is(classifyContainer(false, record(RUNNING)), "tracked");
  t.is(classifyContainer(false, undefined), "tracked");
});
