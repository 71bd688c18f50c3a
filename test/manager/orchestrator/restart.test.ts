import test from "ava";
import {
  NodeSpec_Availability,
  NodeStatus_State,
  RestartPolicy_RestartCondition,
  TaskState,
  type Node,
  type Task,
} from "../../../src/model/generated/types.ts";
import { durationOf } from "../../../src/model/time.ts";
import { decideRestart, mayRestart, startInMs } from "../../../src/manager/orchestrator/restart.ts";
import { node } from "../../support/build.ts";
import { task } from "./tasks.ts";
import { ENFORCER_MESSAGE, INTERRUPTED } from "../../../src/model/status/stored-texts.ts";

const { NONE, ON_FAILURE, ANY } = RestartPolicy_RestartCondition;
const { COMPLETE, FAILED, REJECTED, RUNNING, SHUTDOWN, ORPHANED } = TaskState;

const decide = (
  subject: Task,
  context: { node?: Node | undefined; others?: readonly Task[]; isGlobal?: boolean } = {},
): string =>
  decideRestart({
    task: subject,
    slotTasks: [subject, ...(context.others ?? [])],
    node: "node" in context ? context.node : node("n1"),
    isGlobal: context.isGlobal ?? false,
  });

// prettier-ignore
const BY_CONDITION: Record<string, Record<string, string>> = {
  NONE:       { COMPLETE: "retire",  FAILED: "retire",  REJECTED: "retire",  RUNNING: "nothing" },
  ON_FAILURE: { COMPLETE: "retire",  FAILED: "replace", REJECTED: "replace", RUNNING: "nothing" },
  ANY:        { COMPLETE: "replace", FAILED: "replace", REJECTED: "replace", RUNNING: "nothing" },
};

for (const [condition, ends] of Object.entries(BY_CONDITION)) {
  for (const [state, expected] of Object.entries(ends)) {
    test(`decideRestart: condition ${condition}, task ${state} → ${expected}`, (t) => {
      const subject = task("a", {
        state: TaskState[state as keyof typeof TaskState],
        restart: {
          condition:
            RestartPolicy_RestartCondition[
              condition as keyof typeof RestartPolicy_RestartCondition
            ],
        },
      });
      t.is(decide(subject), expected);
    });
  }
}

test("decideRestart: the default policy replaces a completed task", (t) => {
  t.is(decide(task("a", { state: COMPLETE })), "replace");
});

test("decideRestart: ignores a task whose desired state is SHUTDOWN", (t) => {
  t.is(decide(task("a", { state: FAILED, desired: SHUTDOWN })), "nothing");
});

test("decideRestart: moves a task only if its node is down, removed or drained", (t) => {
  const decideOn = (host: Node | undefined): string => decide(task("a"), { node: host });
  t.is(decideOn(node("n1", { state: NodeStatus_State.DOWN })), "replace");
  t.is(decideOn(node("n1", { availability: NodeSpec_Availability.DRAIN })), "replace");
  t.is(decideOn(undefined), "replace");
  t.is(decideOn(node("n1", { state: NodeStatus_State.UNKNOWN })), "nothing");
  t.is(decideOn(node("n1", { state: NodeStatus_State.DISCONNECTED })), "nothing");
  t.is(decideOn(node("n1", { availability: NodeSpec_Availability.PAUSE })), "nothing");
});

test("decideRestart: ignores an unassigned task", (t) => {
  t.is(decide(task("a", { nodeId: "", state: TaskState.PENDING }), { node: undefined }), "nothing");
});

test("decideRestart: a failed task that has a newer replacement is not replaced again", (t) => {
  const newer = task("b", { createdS: 5 });
  t.is(decide(task("a", { state: FAILED }), { others: [newer] }), "retire");
  t.is(
    decide(task("a", { state: FAILED }), { others: [{ ...newer, desiredState: SHUTDOWN }] }),
    "replace",
  );
});

test("decideRestart: replaces a global task only on an active node", (t) => {
  const failed = task("a", { slot: 0, state: FAILED });
  const on = (host: Node): string => decide(failed, { node: host, isGlobal: true });
  t.is(on(node("n1")), "replace");
  t.is(on(node("n1", { availability: NodeSpec_Availability.PAUSE })), "retire");
  t.is(on(node("n1", { state: NodeStatus_State.DOWN })), "retire");
});

const attempt = (id: string, reachedS: number, options: Parameters<typeof task>[1] = {}): Task =>
  task(id, { state: FAILED, desired: SHUTDOWN, createdS: reachedS - 1, reachedS, ...options });

test("mayRestart: failures count as attempts, but moves and other spec versions do not", (t) => {
  const restart = { condition: ANY, maxAttempts: 2 };
  const subject = task("now", { state: FAILED, createdS: 100, reachedS: 101, restart });
  const allowed = (...others: readonly Task[]): boolean =>
    mayRestart(subject, [subject, ...others]);

  t.true(allowed(attempt("a", 10)));
  t.false(allowed(attempt("a", 10), attempt("b", 20)));
  t.true(allowed(attempt("a", 10), attempt("b", 20, { state: SHUTDOWN })));
  t.true(allowed(attempt("a", 10), attempt("b", 20, { state: ORPHANED })));
  t.true(allowed(attempt("a", 10), attempt("b", 20, { version: 7 })));
  t.true(
    allowed(attempt("a", 10), attempt("b", 20, { state: REJECTED, message: ENFORCER_MESSAGE })),
  );
  t.false(allowed(attempt("a", 10), attempt("b", 20, { state: REJECTED })));
});

test("mayRestart: counts only failures within the window", (t) => {
  const restart = { condition: ANY, maxAttempts: 2, window: durationOf(60_000) };
  const subject = task("now", { state: FAILED, createdS: 100, reachedS: 101, restart });
  t.false(mayRestart(subject, [subject, attempt("a", 50), attempt("b", 60)]));
  t.true(mayRestart(subject, [subject, attempt("a", 40), attempt("b", 60)]));
});

test("mayRestart: allows moving a task after all attempts are used", (t) => {
  const restart = { condition: ON_FAILURE, maxAttempts: 1 };
  const subject = task("now", { state: RUNNING, createdS: 100, restart });
  t.true(mayRestart(subject, [subject, attempt("a", 10), attempt("b", 20)]));
  const never = task("now", { restart: { condition: NONE } });
  t.false(mayRestart(never, [never]));
});

const replacement = (options: Parameters<typeof task>[1] = {}): Task =>
  task("new", {
    desired: TaskState.READY,
    state: TaskState.NEW,
    nodeId: "",
    createdS: 100,
    ...options,
  });
const startIn = (subject: Task, old: readonly Task[], nowS: number, on?: Node): number =>
  startInMs(subject, [subject, ...old], () => on, nowS * 1000);

test("startInMs: counts the restart delay from the replacement's creation", (t) => {
  const failed = attempt("old", 100);
  t.is(startIn(replacement(), [failed], 100), 5000);
  t.is(startIn(replacement(), [failed], 103), 2000);
  t.is(startIn(replacement(), [failed], 120), 0);
  const slow = replacement({ restart: { condition: ANY, delay: durationOf(60_000) } });
  t.is(startIn(slow, [failed], 101), 59_000);
});

test("startInMs: after a move or an update there is no delay", (t) => {
  t.is(startIn(replacement(), [attempt("old", 100, { state: SHUTDOWN })], 100), 0);
  t.is(startIn(replacement(), [attempt("old", 100, { state: ORPHANED })], 100), 0);
  t.is(startIn(replacement({ version: 7 }), [attempt("old", 100)], 100), 0);
});

test("startInMs: there is no delay after a power cut, unlike after the same exit code", (t) => {
  const old = attempt("old", 100);
  const after = (err: string): number =>
    startIn(replacement(), [{ ...old, status: { ...old.status, err } }], 100);
  t.is(after(`task: non-zero exit (255): ${INTERRUPTED}`), 0);
  t.is(after("task: non-zero exit (255)"), 5000);
});

test("startInMs: waits up to 60 s for the old task to stop, unless its node is down", (t) => {
  const stopping = task("old", { desired: SHUTDOWN, createdS: 1 });
  t.is(startIn(replacement(), [stopping], 100, node("n1")), 60_000);
  t.is(startIn(replacement(), [stopping], 150, node("n1")), 10_000);
  t.is(startIn(replacement(), [stopping], 160, node("n1")), 0);
  t.is(startIn(replacement(), [stopping], 100, node("n1", { state: NodeStatus_State.DOWN })), 0);
  t.is(startIn(replacement(), [stopping], 100, undefined), 0);
});

test("startInMs: does not wait for an old task that should keep running", (t) => {
  t.is(startIn(replacement({ version: 7 }), [task("old", { createdS: 1 })], 100, node("n1")), 0);
});

test("startInMs: waits exactly one delay if history is missing or the clock jumped back", (t) => {
  t.is(startIn(replacement(), [], 100), 5000);
  t.is(startIn(replacement(), [attempt("old", 100)], 50), 5000);
});
