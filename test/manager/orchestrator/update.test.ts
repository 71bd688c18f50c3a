import test from "ava";
import {
  NodeSpec_Availability,
  RestartPolicy_RestartCondition,
  TaskState,
  UpdateConfig_FailureAction,
  UpdateConfig_UpdateOrder,
  UpdateStatus_UpdateState,
  makeAnnotations,
  makeGlobalService,
  makeRestartPolicy,
  makeServiceSpec,
  makeTaskSpec,
  makeUpdateConfig,
  makeUpdateStatus,
  makeVersion,
  type Service,
  type Task,
  type UpdateConfig,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { durationOf, timestampOf } from "../../../src/model/time.ts";
import { planUpdate, type UpdatePlan } from "../../../src/manager/orchestrator/update/update.ts";
import { node } from "../../support/build.ts";
import { service, task } from "./tasks.ts";
import { UpdateSlots } from "../../../src/manager/orchestrator/update/update-slots.ts";

const { UPDATING, PAUSED, COMPLETED, ROLLBACK_STARTED } = UpdateStatus_UpdateState;
const { SHUTDOWN, FAILED, REJECTED, READY, STARTING, RUNNING } = TaskState;
const NEW_SPEC = makeTaskSpec({ forceUpdate: 1 });

/** Builds a service whose update to spec version 9 started at 100 s. */
function updated(
  replicas: number,
  options: {
    readonly config?: Partial<UpdateConfig>;
    readonly state?: UpdateStatus_UpdateState | undefined;
    readonly previous?: boolean;
  } = {},
): Service {
  const config = makeUpdateConfig({ parallelism: 1, ...options.config });
  const state = "state" in options ? options.state : UPDATING;
  return service(replicas, {
    specVersion: makeVersion({ index: 9 }),
    spec: { task: NEW_SPEC, update: config, rollback: config },
    updateStatus:
      state === undefined
        ? undefined
        : makeUpdateStatus({ state, startedAt: timestampOf(100_000) }),
    previousSpec: options.previous === false ? undefined : makeServiceSpec(),
  });
}

const old = (slot: number, options: Parameters<typeof task>[1] = {}): Task =>
  task(`old${slot}`, { slot, createdS: slot, ...options });
const stopped = (slot: number): Task => old(slot, { state: SHUTDOWN, desired: SHUTDOWN });
/** Builds a task with the new spec, created at 101 s. */
const fresh = (slot: number, options: Parameters<typeof task>[1] = {}): Task =>
  task(`new${slot}`, { slot, version: 9, spec: NEW_SPEC, createdS: 101, ...options });

function plan(
  subject: Service,
  tasks: readonly Task[],
  nowS = 101,
  runningSinceS: Readonly<Record<string, number>> = {},
): UpdatePlan {
  return planUpdate(
    {
      service: subject,
      tasks,
      findNode: (id) => node(id),
      allNodes: () => [],
      runningSinceMs: (id) => {
        const sinceS = runningSinceS[id];
        return sinceS === undefined ? undefined : sinceS * 1000;
      },
      ageMs: (_, atMs) => nowS * 1000 - atMs,
    },
    new UpdateSlots(subject),
  );
}

function show({ verdict, steps, lookAgainInMs }: UpdatePlan): string {
  const parts = steps.map((step) =>
    step.kind !== "replace"
      ? `${step.kind.replace("Task", "")} ${step.taskId}`
      : `replace ${step.slot === 0 ? step.nodeId : step.slot} [${step.stopTaskIds.join()}] ${step.desiredState}`,
  );
  const later = lookAgainInMs === undefined ? [] : [`in ${lookAgainInMs}`];
  return [verdict.kind, ...parts, ...later].join("; ");
}

test("planUpdate: plans no steps if all tasks are up to date", (t) => {
  t.is(show(plan(updated(2, { state: undefined }), [fresh(1), fresh(2)])), "goOn");
});

test("planUpdate: replaces the lowest slots first, up to the parallelism", (t) => {
  const tasks = [3, 1, 2].map((slot) => old(slot));
  const begin = (parallelism: number): string =>
    show(plan(updated(3, { state: undefined, config: { parallelism } }), tasks));

  t.is(begin(1), "start; replace 1 [old1] 384");
  t.is(begin(2), "start; replace 1 [old1] 384; replace 2 [old2] 384");
  t.is(begin(0), "start; replace 1 [old1] 384; replace 2 [old2] 384; replace 3 [old3] 384");
});

test("planUpdate: waits for the previous task to run and for the delay before the next slot", (t) => {
  const config = { delay: durationOf(10_000) };
  const at = (state: TaskState, nowS: number): string =>
    show(
      plan(updated(2, { config }), [stopped(1), fresh(1, { state, reachedS: 103 }), old(2)], nowS),
    );

  t.is(at(STARTING, 104), "goOn; in 597000");
  t.is(at(RUNNING, 104), "goOn; in 9000");
  t.is(at(RUNNING, 113), "goOn; replace 2 [old2] 384");
});

test("planUpdate: start-first stops the old task only after the new task runs", (t) => {
  const config = { order: UpdateConfig_UpdateOrder.START_FIRST };
  const subject = updated(1, { config });

  t.is(show(plan(subject, [old(1)])), "goOn; replace 1 [] 512");
  t.is(show(plan(subject, [old(1), fresh(1, { state: STARTING })])), "goOn; in 600000");
  t.is(show(plan(subject, [old(1), fresh(1)])), "goOn; stop old1");
});

test("planUpdate: stop-first stops the old task if its replacement already exists", (t) => {
  t.is(show(plan(updated(1), [old(1), fresh(1, { state: READY })])), "goOn; stop old1; in 600000");
});

test("planUpdate: retries a permanently failed slot with the new spec", (t) => {
  const endedTask = old(1, { state: FAILED, desired: SHUTDOWN, restart: { condition: 0 } });
  t.is(show(plan(updated(1, { state: undefined }), [endedTask])), "start; replace 1 [] 384");
});

test("planUpdate: completes after the monitoring period", (t) => {
  const tasks = [stopped(1), fresh(1, { reachedS: 103 })];
  t.is(show(plan(updated(1), tasks, 104)), "goOn; in 4000");
  t.is(show(plan(updated(1), tasks, 108)), "complete");
  t.is(show(plan(updated(1, { state: COMPLETED }), tasks, 108)), "goOn");
});

test("planUpdate: completes immediately if no task needs replacing", (t) => {
  t.is(show(plan(updated(1), [fresh(1, { createdS: 50 })])), "complete");
});

test("planUpdate: pauses if a new task ends early, and names the task", (t) => {
  for (const state of [FAILED, REJECTED, TaskState.COMPLETE]) {
    const tasks = [stopped(1), fresh(1, { state, reachedS: 104 }), old(2)];
    t.deepEqual(plan(updated(2), tasks, 105).verdict, {
      kind: "pause",
      message: "update paused due to failure or early termination of task new1",
    });
  }
});

test("planUpdate: plans no steps for a paused update", (t) => {
  t.is(show(plan(updated(1, { state: PAUSED }), [old(1)])), "goOn");
});

test("planUpdate: ignores failures after the monitoring period", (t) => {
  const tasks = [stopped(1), fresh(1, { state: FAILED, reachedS: 120 }), old(2)];
  t.is(plan(updated(2), tasks, 121, { new1: 110 }).verdict.kind, "goOn");
  t.is(plan(updated(2), tasks, 121, { new1: 116 }).verdict.kind, "pause");
  t.is(plan(updated(2), tasks, 121).verdict.kind, "pause");
});

test("planUpdate: waits for a moved task's successor instead of counting a failure", (t) => {
  const moved = fresh(1, { state: STARTING, desired: SHUTDOWN });
  const successor = task("succ1", {
    slot: 1,
    version: 9,
    spec: NEW_SPEC,
    createdS: 102,
    state: READY,
  });
  t.is(show(plan(updated(2), [stopped(1), moved, successor, old(2)])), "goOn; in 601000");
  const runs = { ...successor, status: fresh(1, { reachedS: 102 }).status };
  t.is(
    show(plan(updated(2), [stopped(1), moved, runs, old(2)], 103)),
    "goOn; replace 2 [old2] 384",
  );
});

test("planUpdate: failures up to the ratio are tolerated", (t) => {
  const tasks = [stopped(1), fresh(1, { state: FAILED }), old(2), old(3), old(4)];
  const kind = (maxFailureRatio: number): string =>
    plan(updated(4, { config: { maxFailureRatio } }), tasks).verdict.kind;
  t.is(kind(0.25), "goOn");
  t.is(kind(0.24), "pause");
});

test("planUpdate: the failure ratio follows the slots that the update concerns now", (t) => {
  const kind = (replicas: number, ...others: readonly Task[]): string => {
    const tasks = [stopped(1), fresh(1, { state: FAILED }), stopped(2), fresh(2), ...others];
    return plan(updated(replicas, { config: { maxFailureRatio: 0.25 } }), tasks).verdict.kind;
  };

  t.is(kind(4, old(3), old(4)), "goOn", "one of four, including the slot that is done");
  t.is(kind(2), "pause", "one of two after scaling down");
  t.is(kind(4, fresh(3), fresh(4)), "pause", "new slots that replaced nothing do not count");
});

test("planUpdate: continues, rolls back or pauses according to the failure action", (t) => {
  const tasks = [stopped(1), fresh(1, { state: FAILED }), old(2)];
  const { CONTINUE, ROLLBACK } = UpdateConfig_FailureAction;
  const verdict = (failureAction: UpdateConfig_FailureAction, options = {}): string => {
    const subject = updated(2, { config: { failureAction }, ...options });
    return JSON.stringify(plan(subject, tasks).verdict);
  };

  t.regex(verdict(CONTINUE), /goOn/);
  t.regex(verdict(ROLLBACK), /rollBack.*update rolled back due to failure.*new1/);
  t.regex(verdict(ROLLBACK, { previous: false }), /pause/);
  t.regex(verdict(ROLLBACK, { state: ROLLBACK_STARTED }), /pause.*rollback paused due to failure/);
});

test("planUpdate: a rollback does not wait for tasks that predate the update", (t) => {
  const survivor = fresh(2, { createdS: 5, reachedS: 6 });
  const tasks = [old(1, { createdS: 90 }), survivor];
  t.is(show(plan(updated(2, { state: ROLLBACK_STARTED }), tasks)), "goOn; replace 1 [old1] 384");
});

test("planUpdate: waits for a scale-down before updating", (t) => {
  t.is(show(plan(updated(1, { state: undefined }), [old(1), old(2)])), "goOn; in 100");
});

test("planUpdate: updates a global service one active node at a time", (t) => {
  const subject = {
    ...updated(0),
    spec: { ...updated(0).spec, replicated: undefined, global: makeGlobalService() },
  };
  const taskOn = (nodeId: string): Task => task(`on-${nodeId}`, { slot: 0, nodeId });
  const nodes = { n3: node("n3", { availability: NodeSpec_Availability.PAUSE }) };
  const result = planUpdate(
    {
      service: subject,
      tasks: [taskOn("n2"), taskOn("n3"), taskOn("n1")],
      findNode: (id) => (nodes as Record<string, ReturnType<typeof node>>)[id] ?? node(id),
      allNodes: () => [],
      runningSinceMs: () => undefined,
      ageMs: () => 0,
    },
    new UpdateSlots(subject),
  );
  t.is(show(result), "goOn; replace n1 [on-n1] 384");
});

test("planUpdate: a task that does not run within the limit has failed", (t) => {
  const tasks = [stopped(1), fresh(1, { state: TaskState.PENDING }), old(2)];
  t.deepEqual(plan(updated(2), tasks, 702).verdict, {
    kind: "pause",
    message:
      "update paused due to failure or early termination of task new1: it did not run within 10 min: it is pending",
  });
});

test("planUpdate: a project's task may exit with 0 if its predecessor did", (t) => {
  const restart = makeRestartPolicy({ condition: RestartPolicy_RestartCondition.ON_FAILURE });
  const ended = { state: TaskState.COMPLETE, desired: SHUTDOWN };
  const after = (predecessor: Task, labels: Record<string, string>): string => {
    const finished = {
      ...fresh(1, { ...ended, spec: { ...NEW_SPEC, restart } }),
      serviceAnnotations: makeAnnotations({ labels }),
    };
    return plan(updated(2), [predecessor, finished, old(2)]).verdict.kind;
  };
  const ofProject = { [LABELS.composeService.key]: "worker" };

  t.is(after(old(1, ended), ofProject), "goOn");
  t.is(after(stopped(1), ofProject), "pause");
  t.is(after(old(1, ended), {}), "pause");
});
