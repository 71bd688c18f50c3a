import test from "ava";
import type { Service } from "../../../src/cli/engine-api/service.ts";
import type { Task } from "../../../src/cli/engine-api/task.ts";
import { surplusOf } from "../../../src/cli/progress/wait-surplus.ts";
import { node, service, task } from "../cluster.ts";
import type { FakeResponse } from "../recorded-daemon.ts";
import { InstantClock, skein, type Outcome } from "../run-in-process.ts";

const replicas = (count: number): Service => service({ Mode: { Replicated: { Replicas: count } } });
const surplus = (slot: number, NodeID = "n1"): Task =>
  task(slot, "running", { DesiredState: "remove", NodeID });
const NODES = [node("n1"), node("n2", { Status: { State: "down" } })];
const STOP_MS = 20_000;

/** The service has 0 replicas. Its tasks have an earlier spec, so the filter `_up-to-date` hides them. */
async function run(
  line: string,
  tasksAt: (ms: number) => readonly Task[] | FakeResponse,
  interruptAfterMs = Infinity,
): Promise<Outcome & { readonly elapsedMs: number }> {
  const clock = new InstantClock();
  const answer = (respond: (tasks: readonly Task[]) => FakeResponse): FakeResponse => {
    const now = tasksAt(clock.elapsedMs);
    return Array.isArray(now) ? respond(now) : (now as FakeResponse);
  };
  const outcome = await skein(line.split(" "), {
    clock,
    interruptAfterMs,
    routes: {
      "GET /services/web": { json: replicas(0) },
      "GET /services/service1": { json: replicas(0) },
      "POST /services/service1/update": { json: { Warnings: null } },
      "GET /nodes": { json: NODES },
      "GET /tasks": ({ query }) =>
        answer((json) => ({ json: query["filters"]?.includes("_up-to-date") ? [] : json })),
      "GET /tasks/task-1-running": () =>
        answer(([json]) => (json ? { json } : { status: 404, message: "task not found" })),
    },
  });
  return { ...outcome, elapsedMs: clock.elapsedMs };
}

for (const line of ["service scale web=0", "service update --replicas 0 web"]) {
  test(`${line}: returns once the surplus task has been deleted`, async (t) => {
    const { code, stdout, elapsedMs } = await run(line, (ms) => (ms < STOP_MS ? [surplus(1)] : []));

    t.is(code, 0);
    t.true(stdout.endsWith("Waiting for 1 task to stop\n"));
    t.true(elapsedMs >= STOP_MS);
  });
}

test("service scale: waits for a leader that has not yet chosen the surplus tasks", async (t) => {
  const ended = { ...surplus(1), Status: { State: "shutdown" } };
  const { code, elapsedMs } = await run("service scale web=0", (ms) => [
    ms < STOP_MS / 2 ? task(1, "running") : ms < STOP_MS ? surplus(1) : ended,
  ]);

  t.is(code, 0);
  t.true(elapsedMs >= STOP_MS);
});

test("service scale: names a down node, and waits only for the others", async (t) => {
  const { code, stdout, stderr, elapsedMs } = await run("service scale -q web=0", (ms) =>
    ms < STOP_MS ? [surplus(1), surplus(2, "n2")] : [],
  );

  t.is(code, 0);
  t.is(stdout, "web scaled to 0\n");
  t.regex(stderr, /^Not waiting for 1 task on node n2, which is down\.[^\n]*\n$/);
  t.true(elapsedMs >= STOP_MS);
});

test("service scale: names the node of a task that takes long to stop, once", async (t) => {
  const { stdout } = await run("service scale web=0", (ms) =>
    ms < 5 * STOP_MS ? [surplus(1)] : [],
  );

  t.regex(stdout, /to stop\nStill waiting for n1\. 'skein node ls' shows a host's problems\.\n$/);
});

test("service scale: the wait for surplus tasks outlasts an election", async (t) => {
  const election = { status: 503, message: "The swarm does not have a leader" };
  const { code, stderr, elapsedMs } = await run("service scale web=0", (ms) =>
    ms < STOP_MS / 2 ? [surplus(1)] : ms < STOP_MS ? election : [],
  );

  t.deepEqual([code, stderr], [0, ""]);
  t.true(elapsedMs >= STOP_MS);
});

test("service scale: --timeout, Ctrl-C and --detach end the wait for surplus tasks", async (t) => {
  const never = (): Task[] => [surplus(1)];

  const late = await run("service scale --timeout 10s web=0", never);
  t.is(late.code, 1);
  t.regex(late.stderr, /^1 surplus task still running after 10s\n.*'skein service ps web'/);
  const interrupted = await run("service scale web=0", never, 10_000);
  t.is(interrupted.code, 130);
  t.regex(interrupted.stderr, /continuing in background/);
  t.like(await run("service scale --detach web=0", never), { code: 0, elapsedMs: 0 });
});

test("surplusOf: omits a task that is replaced, has no node, or belongs to a job", (t) => {
  const replaced = task(1, "running", { DesiredState: "shutdown" });
  const tasks = [task(1, "starting"), replaced, surplus(2), surplus(3, "")];

  t.deepEqual(surplusOf(replicas(1), tasks), [surplus(2)]);
  t.deepEqual(surplusOf(service({ Mode: { ReplicatedJob: {} } }), tasks), []);
});

test("surplusOf: includes a global service's task on a node that it has left", (t) => {
  const left = task("n2", "running", { DesiredState: "shutdown" });

  t.deepEqual(surplusOf(service({ Mode: { Global: {} } }), [task("n1", "running"), left]), [left]);
});
