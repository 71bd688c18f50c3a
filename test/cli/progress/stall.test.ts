import test from "ava";
import type { Service } from "../../../src/cli/engine-api/service.ts";
import type { Task } from "../../../src/cli/engine-api/task.ts";
import { assess } from "../../../src/cli/progress/assess.ts";
import { StallDetector, type Observation } from "../../../src/cli/progress/stall-detector.ts";
import { node, service, task } from "../cluster.ts";
import { InstantClock, skein, type Outcome } from "../run-in-process.ts";

type Timeline = (second: number) => readonly Task[];

const WEB = service({ Mode: { Replicated: { Replicas: 2 } } });
const UPDATING = { ...WEB, UpdateStatus: { State: "updating" } };
const CAUSE = `no suitable node (${"a long reason, ".repeat(10)})`;
const BLOCKED = task(2, "pending", { Status: { State: "pending", Err: CAUSE } });
const NODES = [node("n1"), node("w9", { Status: { State: "down" } })];
const LOST = { NodeID: "w9" };
const CRASHED = { State: "failed", Err: "task: non-zero exit", ContainerStatus: { ExitCode: 3 } };

/** One failure every five seconds. Only the last failed task is retained. */
function crashLoop(second: number, Status: Task["Status"] = CRASHED): Task[] {
  const ID = `attempt${Math.floor(second / 5)}`;
  const state = ["preparing", "ready", "ready", "starting", "running"][second % 5]!;
  return [task(1, "", { ID, Status, DesiredState: "shutdown" }), task(1, state)];
}

function observation(current: Service, tasks: readonly Task[]): Observation {
  return { service: current, tasks, assessment: assess(current, tasks, NODES) };
}

const SECONDS = Array.from({ length: 600 }, (_, second) => second);
const SLOW_STOP = {
  ...UPDATING,
  Spec: { ...WEB.Spec, TaskTemplate: { ContainerSpec: { Image: "a", StopGracePeriod: 100e9 } } },
};
const JOB = service({ Mode: { ReplicatedJob: { TotalCompletions: 2 } } });

const CASES: readonly (readonly [string, Service, Timeline, number?])[] = [
  ["an unschedulable task", WEB, () => [task(1, "running"), BLOCKED], 30],
  ["a global service without tasks", service({ Mode: { Global: {} } }), () => [], 30],
  ["a failed task that is not restarted", WEB, () => crashLoop(0).slice(0, 1), 30],
  ["a crash loop", service(), crashLoop, 40],
  ["a crash loop with a running task at every poll", service(), (at) => crashLoop(at * 5 + 4), 31],
  ["a command that exits with 0", WEB, (at) => crashLoop(at, { State: "complete" }), 40],
  ["an update behind a long grace period", SLOW_STOP, () => [BLOCKED], 130],
  ["a running task on a down node", service(), () => [task(1, "running", LOST)], 60],
  ["a starting task on a down node", service(), () => [task(1, "starting", LOST)], 60],
  ["an update of a task on a down node", UPDATING, () => [task(1, "starting", LOST)], 60],
  ["a slow pull", WEB, () => [task(1, "preparing"), BLOCKED]],
  ["a slow pull after five failures", WEB, (at) => crashLoop(Math.min(at, 20))],
  ["a slow health check", WEB, () => [task(1, "starting")]],
  ["a long update delay", UPDATING, () => [task(1, "running")]],
  ["a long monitor period", service(), () => [task(1, "running")]],
  ["a long job", JOB, () => [task(1, "running", { DesiredState: "complete" }), BLOCKED]],
];

for (const [title, current, timeline, expected] of CASES) {
  test(`StallDetector: ${title} ${expected ? `stalls after ${expected} s` : "is no stall"}`, (t) => {
    const detector = new StallDetector(30_000);
    const stalledAt = SECONDS.find((at) =>
      detector.observe(observation(current, timeline(at)), at * 1000),
    );

    t.is(stalledAt, expected);
  });
}

test("StallDetector: a crash loop is no stall while another service pulls its image", (t) => {
  const detector = new StallDetector(30_000);
  const database = observation(service({}, { ID: "db" }), [task(1, "preparing")]);
  const stalledAt = SECONDS.find((at) => {
    if (at <= 200) detector.observe(database, at * 1000);
    return detector.observe(observation(WEB, crashLoop(at)), at * 1000);
  });

  t.is(stalledAt, 230);
});

function create(current: Service, timeline: Timeline, ...flags: string[]): Promise<Outcome> {
  const clock = new InstantClock();
  return skein(["service", "create", "--no-resolve-image", ...flags, "nginx"], {
    clock,
    interruptAfterMs: 100_000,
    routes: {
      "POST /services/create": { json: { ID: current.ID } },
      [`GET /services/${current.ID}`]: { json: current },
      "GET /tasks": () => ({ json: timeline(Math.floor(clock.elapsedMs / 1000)) }),
      "GET /nodes": { json: NODES },
    },
  });
}

test("service create: a stall prints few lines, each full cause once, and the next commands", async (t) => {
  const { code, stdout, stderr } = await create(WEB, (at) => [...crashLoop(at), BLOCKED]);

  t.is(code, 1);
  t.true(stdout.split("\n").length < 10, stdout);
  t.is((stdout + stderr).split(CAUSE).length, 2);
  t.regex(stderr, /no progress for 30s[^]*exited with code 3[^]*\n {2}skein service logs web\n/);
});

test("service create: a task on a down node does not count, and the output names the node", async (t) => {
  const { code, stdout, stderr } = await create(WEB, () => [
    task(1, "running"),
    task(2, "running", LOST),
  ]);

  t.is(code, 1);
  t.regex(stdout, /1 out of 2 tasks[^]*^waiting: w9 is down$/m);
  t.regex(stderr, /A task is waiting for its node: w9 is down/);
});

test("service create: a job waits for the replacement of a task on a down node", async (t) => {
  const goal = { DesiredState: "complete" };
  const { code, stdout } = await create(JOB, (at) => [
    task(1, "complete", goal),
    at < 35 ? task(2, "running", { ...goal, ...LOST }) : task(2, "complete", goal),
  ]);

  t.is(code, 0);
  t.regex(stdout, /job complete/);
});

test("service create: --timeout waits through a stall", async (t) => {
  const { stderr } = await create(WEB, () => [BLOCKED], "--timeout", "35s");

  t.regex(stderr, /has not converged after 35s/);
});

test("waitForService: a paused update names the exit code, logs and rollback", async (t) => {
  const { stderr } = await create({ ...WEB, UpdateStatus: { State: "paused" } }, crashLoop);

  t.regex(stderr, /code 3[^]*skein service logs web\n {2}skein service rollback web\n$/);
});
