import { mkdtempSync, rmSync } from "node:fs";
import type { ExecutionContext } from "ava";
import { must } from "../../../src/base/assert.ts";
import { makeAnnotations } from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { realClock as clock } from "../../../src/system/real/clock.ts";
import { DockerEngine } from "../../../src/worker/engine/docker/docker.ts";
import { holdsLease } from "../../../src/worker/engine/engine.ts";
import { DeadlineFiles } from "../../../src/worker/watchdog/deadline-files.ts";
import { HostWatchdog } from "../../../src/worker/watchdog/host-watchdog.ts";
import { StandInEngine } from "../../api/support/stand-in-engine.ts";
import { until } from "../../e2e/rig/shell.ts";
import { SILENT_LOG as log } from "../../manager/support/test-store.ts";
import { testNeeding } from "../../support/requirements.ts";
import { LABELS as TASK_LABELS, task } from "../engine/docker/fixtures.ts";

const test = testNeeding("Linux");

const NEVER = new AbortController().signal;
const HOUR_MS = 3_600_000;

/** The real watchdog process, and a fake engine with one container of the task t1. */
async function setUp(t: ExecutionContext, isRunning: boolean) {
  const server = await StandInEngine.open("1.47");
  const directory = mkdtempSync("/dev/shm/skein-test-");
  const files = new DeadlineFiles(directory);
  const changes: string[] = [];
  server.handler = ({ method, url = "" }, response) => {
    if (url.includes("/events")) return response.flushHeaders();
    if (method !== "GET") changes.push(`${method} ${url.replace(/^\/v[\d.]+|\?.*/g, "")}`);
    if (url.includes("/containers/json"))
      return response.end(JSON.stringify(changes.length > 0 ? [] : [{ Id: "c1" }]));
    const State = { Running: isRunning };
    return response.end(JSON.stringify({ Id: "c1", Config: { Labels: TASK_LABELS }, State }));
  };
  const socketPath = server.socket;
  const watchdog = new HostWatchdog({ clock, log, directory, socketPath });
  t.teardown(async () => {
    watchdog.close();
    const pid = files.readPid();
    if (pid !== undefined) process.kill(pid, "SIGKILL");
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
    await server[Symbol.asyncDispose]();
  });
  const lease = (ms: number, graceMs = HOUR_MS): void =>
    watchdog.set("t1", {
      stopAtMs: watchdog.nowMs() + ms,
      killAtMs: watchdog.nowMs() + ms + graceMs,
    });
  const untilChanged = async (): Promise<readonly string[]> => {
    await until("the engine gets a request", async () => changes.length > 0);
    return changes.slice(0, 1);
  };
  return { watchdog, files, socketPath, changes, lease, untilChanged };
}

for (const [container, isRunning, graceMs, request] of [
  ["stops a running container", true, HOUR_MS, "POST /containers/c1/stop"],
  ["kills a container after its grace period", true, 0, "POST /containers/c1/kill"],
  ["removes a container that has not started", false, HOUR_MS, "DELETE /containers/c1"],
] as const) {
  test.serial(`watchdog: ${container}, and a late renewal does not revive the lease`, async (t) => {
    const { watchdog, lease, untilChanged } = await setUp(t, isRunning);
    lease(0, graceMs);
    t.deepEqual(await untilChanged(), [request]);
    lease(HOUR_MS);
    t.false(holdsLease(watchdog, "t1"));
  });
}

test.serial("watchdog: a task whose gate is not closed gets no grace period", async (t) => {
  const { watchdog, untilChanged } = await setUp(t, true);
  const stopAtMs = watchdog.nowMs();
  watchdog.set("t1", { stopAtMs, killAtMs: stopAtMs + HOUR_MS, isGated: true });
  t.deepEqual(await untilChanged(), ["POST /containers/c1/kill"]);
});

test.serial("watchdog: a frozen one is replaced, and SIGTERM stops the tasks", async (t) => {
  const { watchdog, files, changes, lease, untilChanged } = await setUp(t, true);
  lease(HOUR_MS);
  await watchdog.ready();
  const frozen = must(files.readPid(), "no watchdog");
  process.kill(frozen, "SIGSTOP");
  t.teardown(() => void process.kill(frozen, "SIGKILL"));
  await until("another watchdog runs", async () => files.readPid() !== frozen);
  t.deepEqual(changes, []);

  watchdog.close();
  process.kill(must(files.readPid(), "no watchdog"), "SIGTERM");
  t.deepEqual(await untilChanged(), ["POST /containers/c1/stop"]);
  await until("the watchdog exits", async () => files.readPid() === undefined);
});

test.serial(
  "DockerEngine: starts an at-most-one task only with a lease and a watchdog",
  async (t) => {
    const { watchdog, files, socketPath, changes, lease } = await setUp(t, false);
    const options = { socketPath, owner: "daemon", memoryDirectory: "/memory", clock, log };
    const engine = new DockerEngine({ ...options, watchdog });
    t.teardown(() => engine.close());
    const labels = { [LABELS.atMostOne.key]: "true" };
    const guarded = task({}, { serviceAnnotations: makeAnnotations({ name: "web", labels }) });

    await t.throwsAsync(engine.start(guarded, NEVER), { message: /^not started: its node could/ });
    t.is(changes.length, 0);
    lease(HOUR_MS);
    await engine.start(guarded, NEVER);
    t.deepEqual(changes, ["POST /containers/c1/start"]);
    t.not(files.readPid(), undefined);
  },
);
