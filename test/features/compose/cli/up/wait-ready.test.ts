import test from "ava";
import { EngineClient } from "../../../../../src/cli/client/client.ts";
import type { Service, UpdateConfig } from "../../../../../src/cli/engine-api/service.ts";
import type { Task } from "../../../../../src/cli/engine-api/task.ts";
import { assess } from "../../../../../src/cli/progress/assess.ts";
import { waitUntilReady } from "../../../../../src/features/compose/cli/rollout/wait-ready.ts";
import { node, service, task } from "../../../../cli/cluster.ts";
import { RecordedDaemon, type Routes } from "../../../../cli/recorded-daemon.ts";
import { InstantClock, inProcessCli } from "../../../../cli/run-in-process.ts";

const CHECK = { Test: ["CMD", "true"] };
const HEALTHY = task(1, "running", {
  Status: { State: "running", ContainerStatus: { ContainerID: "new" } },
});

/** An update whose new task runs from the start. The leader completes it after 5 s. */
interface Update {
  readonly check?: typeof CHECK;
  readonly imageCheck?: typeof CHECK;
  readonly policy?: Partial<UpdateConfig>;
  /** How long the replaced task keeps running. */
  readonly oldMs?: number;
  readonly hasCrashed?: boolean;
}

/** `poll` returns the service and its tasks at the clock's time. */
async function waitForWeb(
  clock: InstantClock,
  routes: Routes,
  poll: () => readonly [Service, readonly Task[]],
): Promise<string> {
  await using daemon = await new RecordedDaemon(routes).listen();
  const cli = inProcessCli({ clock });
  const address = {
    kind: "unix",
    path: daemon.host.replace("unix://", ""),
    text: daemon.host,
  } as const;
  const client = new EngineClient(address, cli.interrupt);
  return await waitUntilReady({ ...cli, program: "skein", client }, "web", {
    timeout: undefined,
    promotes: false,
    mayRecover: () => false,
    onProgress: () => undefined,
    observe: () => {
      const [web, tasks] = poll();
      return Promise.resolve({ service: web, tasks, assessment: assess(web, tasks, [node("n1")]) });
    },
  }).finally(() => client.close());
}

/** Returns the whole seconds that the wait takes on a virtual clock. */
async function secondsFor(update: Update): Promise<number> {
  const { check, imageCheck, policy, oldMs = 0, hasCrashed = false } = update;
  const clock = new InstantClock();
  const old = (): Task =>
    task(1, clock.elapsedMs < oldMs ? "running" : "shutdown", {
      ID: "old",
      DesiredState: "shutdown",
    });
  const routes = {
    "GET /tasks": () => ({ json: [HEALTHY, old()] }),
    "GET /containers/new/json": { json: { Config: { Healthcheck: imageCheck } } },
  };
  const spec = {
    TaskTemplate: { ContainerSpec: { ...(check && { Healthcheck: check }) } },
    UpdateConfig: { Parallelism: 1, MaxFailureRatio: 0, Order: "start-first", ...policy },
  };
  const afterCrash = [task(1, "failed", { DesiredState: "shutdown" }), HEALTHY];
  await waitForWeb(clock, routes, () => {
    const State = clock.elapsedMs < 5000 ? "updating" : "completed";
    const crashing = clock.elapsedMs === 0 ? [task(1, "starting")] : afterCrash;
    return [service(spec, { UpdateStatus: { State } }), hasCrashed ? crashing : [HEALTHY]];
  });
  return Math.floor(clock.elapsedMs / 1000);
}

const CASES: readonly (readonly [condition: string, update: Update, seconds: number])[] = [
  ["a health check", { check: CHECK }, 0],
  ["the image's health check", { imageCheck: CHECK }, 0],
  ["an old task that still serves", { check: CHECK, oldMs: 1000 }, 1],
  ["an old task that ignores its signal", { check: CHECK, oldMs: 10_000 }, 2],
  ["no health check", {}, 5],
  ["a disabled health check", { check: { Test: ["NONE"] }, imageCheck: CHECK }, 5],
  ["a monitor period", { check: CHECK, policy: { Monitor: 7e9 } }, 7],
  ["an automatic rollback", { check: CHECK, policy: { FailureAction: "rollback" } }, 5],
  ["a crash during the wait", { check: CHECK, hasCrashed: true }, 5],
];

for (const [condition, update, seconds] of CASES) {
  test(`waitUntilReady: with ${condition}, it returns after ${seconds} s`, async (t) => {
    t.is(await secondsFor(update), seconds);
  });
}

const FINISHED = task(2, "complete", { DesiredState: "shutdown" });

for (const [subject, others] of [
  ["a replica", []],
  ["the last unfinished replica", [FINISHED]],
] as const) {
  test(`waitUntilReady: it fails if ${subject} keeps restarting between two polls`, async (t) => {
    const clock = new InstantClock();
    const web = service({
      Mode: { Replicated: { Replicas: 1 + others.length } },
      TaskTemplate: { RestartPolicy: { Condition: "on-failure" } },
    });
    const wait = waitForWeb(clock, {}, () => {
      const attempt = Math.floor(clock.elapsedMs / 2000);
      const crashed = task(1, "failed", { ID: `attempt${attempt}`, DesiredState: "shutdown" });
      return [web, [crashed, task(1, "running", { ID: `attempt${attempt + 1}` }), ...others]];
    });

    await t.throwsAsync(wait, { message: /^service web keeps failing/ });
  });
}
