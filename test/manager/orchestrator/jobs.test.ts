import test from "ava";
import {
  TaskState,
  makeGlobalJob,
  makeJobStatus,
  makeReplicatedJob,
  makeTaskSpec,
  makeVersion,
  type Service,
  type Task,
} from "../../../src/model/generated/types.ts";
import {
  reconcileGlobalJob,
  reconcileReplicatedJob,
} from "../../../src/manager/orchestrator/modes/jobs.ts";
import type { Decision } from "../../../src/manager/orchestrator/modes/replicated.ts";
import { node } from "../../support/build.ts";
import { service, task } from "./tasks.ts";

const { COMPLETE, PENDING, SHUTDOWN, REMOVE } = TaskState;

function job(spec: Partial<NonNullable<Service["spec"]>>): Service {
  const base = service(0, { spec: { replicated: undefined, task: makeTaskSpec(), ...spec } });
  return { ...base, jobStatus: makeJobStatus({ jobIteration: makeVersion() }) };
}

const iterationTask = (index: number, id: string, options: Parameters<typeof task>[1]): Task => ({
  ...task(id, options),
  jobIteration: makeVersion({ index }),
});

const format = (decisions: readonly Decision[]): string =>
  decisions
    .map((decision) =>
      decision.kind === "createTask"
        ? `create ${decision.slot}`
        : `${decision.kind} ${decision.taskId}`,
    )
    .join(", ");

test("jobs: a replacement is removed if the original task completes", (t) => {
  const replicated = job({
    replicatedJob: makeReplicatedJob({ totalCompletions: 2, maxConcurrent: 1 }),
  });
  const moved = iterationTask(0, "moved", {
    slot: 0,
    state: COMPLETE,
    desired: SHUTDOWN,
    nodeId: "n1",
  });
  const next = iterationTask(0, "next", {
    slot: 0,
    state: PENDING,
    desired: COMPLETE,
    nodeId: "n1",
  });
  const leaving = { ...next, desiredState: REMOVE };
  t.is(format(reconcileReplicatedJob(replicated, [moved, next])), "removeTask next, create 1");
  t.is(format(reconcileReplicatedJob(replicated, [moved, leaving])), "create 1");

  const global = job({ globalJob: makeGlobalJob() });
  const nodes = [node("n1")];
  t.is(format(reconcileGlobalJob(global, [moved, next], nodes)), "removeTask next");
  t.is(format(reconcileGlobalJob(global, [moved, leaving], nodes)), "");
  t.is(format(reconcileGlobalJob(global, [moved, next], [])), "removeTask moved, removeTask next");
});

test("jobs: completions from another iteration do not count", (t) => {
  const earlier = iterationTask(1, "earlier", {
    slot: 0,
    state: COMPLETE,
    desired: COMPLETE,
    nodeId: "n1",
  });
  const global = job({ globalJob: makeGlobalJob() });
  const removedTask = { ...earlier, desiredState: REMOVE };
  t.is(format(reconcileGlobalJob(global, [earlier], [node("n1")])), "create 0, removeTask earlier");
  t.is(format(reconcileGlobalJob(global, [removedTask], [node("n1")])), "create 0");
});
