import test from "ava";
import { explainTask } from "../../../src/manager/orchestrator/explain/explain.ts";
import {
  NodeStatus_State,
  RestartPolicy_RestartCondition,
  TaskState,
  type Task,
} from "../../../src/model/generated/types.ts";
import { node } from "../../support/build.ts";
import { service, task, viewOf } from "./tasks.ts";

const { READY, SHUTDOWN, REJECTED } = TaskState;
const NODES = [node("n1", { state: NodeStatus_State.DOWN }), node("n2")];
const restart = { condition: RestartPolicy_RestartCondition.ANY, maxAttempts: 1 };

function rejected(id: string, createdS: number, desired: TaskState): Task {
  return task(id, { nodeId: "n2", state: REJECTED, createdS, desired, restart });
}

/** Explains a task in a slot with the task `old` on a down node, and its `replacements`. */
function explain(taskId: string, ...replacements: readonly Task[]): string {
  const view = viewOf(service(1), [task("old", { restart }), ...replacements], NODES);
  return explainTask(view, taskId, 2_000).join(" ");
}

test("explainTask: a task on a down node waits for it once its replacement may not restart", (t) => {
  for (const desired of [READY, SHUTDOWN]) {
    t.regex(
      explain("old", rejected("a", 1, SHUTDOWN), rejected("b", 2, desired)),
      /Its replacement, task b, may not restart, so it waits for the node\.$/,
    );
  }
  t.regex(explain("old", rejected("a", 1, READY)), /It stays if the node returns/);
});

test("explainTask: a task that fails in its restart delay is replaced only if attempts remain", (t) => {
  t.regex(explain("a", rejected("a", 1, READY)), /It will be replaced in/);
  t.regex(
    explain("b", rejected("a", 1, SHUTDOWN), rejected("b", 2, READY)),
    /It is not restarted: all 1 attempts are used/,
  );
});
