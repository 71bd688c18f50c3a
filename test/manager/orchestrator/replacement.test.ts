import test from "ava";
import { replacesTaskOn } from "../../../src/manager/orchestrator/moves/replacement.ts";
import {
  TaskState,
  UpdateConfig_UpdateOrder,
  makeTaskSpec,
  makeUpdateConfig,
  type Task,
} from "../../../src/model/generated/types.ts";
import { node } from "../../support/build.ts";
import { service, task, viewOf } from "./tasks.ts";

const PENDING = { nodeId: "", state: TaskState.PENDING, createdS: 1 };

function replaces(old: Task, next = task("next", PENDING), owner = service(1)): boolean {
  return replacesTaskOn(viewOf(owner, [old, next]), next, node("n1"));
}

test("replacesTaskOn: true only for a wanted, live and older task in the slot on that node", (t) => {
  t.true(replaces(task("old")));
  t.false(replaces(task("old", { nodeId: "n2" })));
  t.false(replaces(task("old", { slot: 2 })));
  t.false(replaces(task("old", { desired: TaskState.SHUTDOWN })));
  t.false(replaces(task("old", { state: TaskState.FAILED })));
  t.false(replaces(task("old", { createdS: 2 })));
});

test("replacesTaskOn: the task of a start-first update may join its predecessor", (t) => {
  const spec = makeTaskSpec({ forceUpdate: 1 });
  const update = makeUpdateConfig({ order: UpdateConfig_UpdateOrder.START_FIRST });
  const updated = service(1, { specVersion: { index: 1 }, spec: { task: spec, update } });
  t.false(replaces(task("old"), task("next", { ...PENDING, version: 1, spec }), updated));
});
