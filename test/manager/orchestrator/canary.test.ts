import test from "ava";
import { planCanary } from "../../../src/manager/orchestrator/update/canary.ts";
import { UpdateSlots } from "../../../src/manager/orchestrator/update/update-slots.ts";
import {
  TaskState,
  UpdateStatus_UpdateState,
  makeAnnotations,
  makeServiceSpec,
  makeTaskSpec,
  makeUpdateStatus,
  makeVersion,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { canaryFields } from "../../../src/model/status/reasons.ts";
import type { CanaryPhase } from "../../../src/model/status/stored-texts.ts";
import { node } from "../../support/build.ts";
import { service, task } from "./tasks.ts";

const STABLE = makeTaskSpec({ forceUpdate: 1 });
const CANARY = makeTaskSpec({ forceUpdate: 2 });

/** Slot 1 has the canary. In slot 2, an earlier update has started a task beside the old one. */
function stepsIn(phase: CanaryPhase, state: TaskState): unknown {
  const annotations = makeAnnotations({ labels: { [LABELS.canary.key]: "1" } });
  const subject = service(2, {
    specVersion: makeVersion({ index: 9 }),
    spec: { task: CANARY, annotations },
    previousSpecVersion: makeVersion({ index: 8 }),
    previousSpec: makeServiceSpec({ task: STABLE }),
    updateStatus: makeUpdateStatus({
      state: UpdateStatus_UpdateState.PAUSED,
      ...canaryFields(phase, ""),
    }),
  });
  const view = {
    service: subject,
    tasks: [
      task("canary", { slot: 1, version: 9, spec: CANARY }),
      task("old", { slot: 2 }),
      task("stable", { slot: 2, version: 8, spec: STABLE, state }),
    ],
    findNode: (id: string) => node(id),
    allNodes: () => [],
    runningSinceMs: () => undefined,
    ageMs: () => 60_000,
  };
  return planCanary(view, new UpdateSlots(subject)).steps;
}

for (const phase of ["ready", "failed"] as const)
  test(`planCanary: beside a ${phase} canary, an old task stops once its replacement runs`, (t) => {
    t.deepEqual(stepsIn(phase, TaskState.STARTING), []);
    t.deepEqual(stepsIn(phase, TaskState.RUNNING), [{ kind: "stopTask", taskId: "old" }]);
  });
