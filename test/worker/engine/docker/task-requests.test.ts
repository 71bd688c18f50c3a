import type { ServerResponse } from "node:http";
import test, { type ExecutionContext } from "ava";
import { TaskState, makeTaskStatus, type Task } from "../../../../src/model/generated/types.ts";
import { Condition } from "../../../../src/system/async/condition.ts";
import { Semaphore } from "../../../../src/system/async/semaphore.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { TaskRunner } from "../../../../src/worker/agent/tasks/task-runner.ts";
import { TASK_ID_LABEL } from "../../../../src/worker/engine/docker/docker-events.ts";
import { DockerHttp } from "../../../../src/worker/engine/docker/docker-http.ts";
import { DockerNetworks } from "../../../../src/worker/engine/docker/docker-networks.ts";
import { DockerEngine } from "../../../../src/worker/engine/docker/docker.ts";
import { StandInEngine } from "../../../api/support/stand-in-engine.ts";
import { engineTask } from "../../../conformance/engine-fixture.ts";
import { SILENT_LOG } from "../../../manager/support/test-store.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { withTaskLabel } from "../../../../src/model/labels/task-cause.ts";

const NEVER = new AbortController().signal;
const DIGEST = `web@sha256:${"a".repeat(64)}`;
const EXITED = { StartedAt: "2024-01-01T00:00:00Z", ExitCode: 3 };
const context = { clock: realClock, log: SILENT_LOG };

/** A fake engine with room for one container, and a client that is connected to it. */
class EngineScene {
  readonly calls: string[] = [];
  readonly task: Task;
  readonly engine: DockerEngine;
  hasImage = true;
  /** Number of further containers that are removed just before their start. */
  pruneCount = 0;
  /** Number of further create requests that find the engine unavailable. */
  outageCount = 0;
  /** Errors of the next start requests. */
  startErrors: string[] = [];
  state: object | undefined;
  events: ServerResponse | undefined;
  /** Delays an inspect response, whose content is already fixed. */
  beforeInspectResponse: (() => Promise<void>) | undefined;

  constructor(server: StandInEngine, image: string) {
    this.task = { ...engineTask({ image }), desiredState: TaskState.RUNNING };
    server.handler = ({ url = "" }, response) => {
      const call = url.includes("/images/create") ? "pull" : /(\w+)(\?|$)/.exec(url)![1]!;
      if (url.includes("/containers/json")) response.end("[]");
      else if (call === "events") (this.events = response).flushHeaders();
      else void this.#respond(call === "json" ? "inspect" : call, response);
    };
    this.engine = new DockerEngine({
      ...context,
      socketPath: server.socket,
      owner: "owner",
      memoryDirectory: "/memory",
    });
  }

  /** Resolves when the client has read the event. A start of another task marks that point. */
  async emit(action: string): Promise<void> {
    const send = (Action: string, id: string): unknown =>
      this.events?.write(
        `${JSON.stringify({ Action, Actor: { Attributes: { [TASK_ID_LABEL]: id } } })}\n`,
      );
    send(action, this.task.id);
    send("start", "marker");
    await new Promise((done) => this.engine.watchStarts((id) => id === "marker" && done(id)));
  }

  async #respond(call: string, response: ServerResponse): Promise<void> {
    this.calls.push(call);
    if (call === "pull") this.hasImage = true;
    if (call === "create" && this.outageCount-- > 0) {
      response.writeHead(503).end("{}");
      return;
    }
    if (call === "start" && this.startErrors.length > 0) {
      response.writeHead(403).end(JSON.stringify({ message: this.startErrors.shift() }));
      return;
    }
    if (call === "start" && this.pruneCount-- > 0) this.state = undefined;
    if (call === "start" && !this.state) {
      response.writeHead(404).end(JSON.stringify({ message: "No such container: c1" }));
      return;
    }
    if (call === "start") this.state = { Running: true, Pid: 7 };
    if (call === "create") {
      if (!this.hasImage) response.statusCode = 404;
      else if (this.state) response.statusCode = 409;
      else this.state = {};
    }
    if (call === "inspect" && !this.state) response.statusCode = 404;
    const Config = { Labels: { [TASK_ID_LABEL]: this.task.id } };
    const body = JSON.stringify({ Id: "c1", Config, State: this.state });
    if (call === "inspect") await this.beforeInspectResponse?.();
    response.end(body);
  }
}

async function setUp(t: ExecutionContext, image = DIGEST): Promise<EngineScene> {
  const server = await StandInEngine.open("1.47");
  const scene = new EngineScene(server, image);
  t.teardown(() => server[Symbol.asyncDispose]());
  t.teardown(() => scene.engine.close());
  await new Promise((connected) => scene.engine.watchStarts(connected));
  return scene;
}

function runnerOf({ engine, task }: EngineScene, report: (task: Task) => void): TaskRunner {
  const permits = new Semaphore(1);
  const deps = {
    ...context,
    engine,
    permits,
    stopPermits: permits,
    isProvided: () => true,
    keep: () => undefined,
  };
  return new TaskRunner(
    {
      ...deps,
      report,
      wait: (running, signal) => engine.wait(running, signal),
      checkStart: () => undefined,
      reload: () => Promise.resolve(undefined),
      mayStart: () => true,
    },
    task.id,
  );
}

for (const [kind, image, hasImage, before] of [
  ["a local digest", DIGEST, true, []],
  ["a missing digest", DIGEST, false, ["create", "inspect", "pull"]],
  ["a local tag", "web:1", true, ["pull"]],
] as const) {
  const expected = [...before, "create", "start", "inspect"];
  test(`DockerEngine: a task with ${kind} takes ${expected.join(", ")}`, async (t) => {
    const scene = await setUp(t, image);
    scene.hasImage = hasImage;
    const containerIds = new Map<unknown, unknown>();
    const reported = new Condition();
    const report = ({ status }: Task): void => {
      containerIds.set(status?.state, status?.container?.containerId);
      reported.changed();
    };
    const runner = runnerOf(scene, report);
    runner.assign(scene.task);
    const stop = new AbortController();
    const running = runner.run(stop.signal);

    await reported.until(() => containerIds.has(TaskState.RUNNING), NEVER);
    await scene.emit("start");
    await scene.emit("start");
    stop.abort();
    await running;

    t.deepEqual(scene.calls, expected);
    t.is(containerIds.get(TaskState.STARTING), "c1");
    t.is(runner.task?.status?.container?.pid, 7);
  });
}

test("DockerEngine: a retried prepare pulls again only if the image was pruned", async (t) => {
  const scene = Object.assign(await setUp(t, "web:1"), { outageCount: 2 });
  const prepare = (): Promise<void> => scene.engine.prepare(scene.task, NEVER);

  await t.throwsAsync(prepare);
  await t.throwsAsync(prepare);
  t.deepEqual(scene.calls.splice(0), ["pull", "create", "create"]);

  scene.hasImage = false;
  await prepare();
  t.deepEqual(scene.calls, ["create", "inspect", "pull", "create"]);
});

test("DockerEngine: a task that was ready before a restart does not pull again", async (t) => {
  const { engine, task, calls } = await setUp(t, "web:1");

  await engine.prepare({ ...task, status: makeTaskStatus({ state: TaskState.READY }) }, NEVER);

  t.deepEqual(calls, ["create"]);
});

test("DockerEngine: a container that ran between prepare and start does not run again", async (t) => {
  const scene = await setUp(t);
  await scene.engine.prepare(scene.task, NEVER);
  scene.state = EXITED;
  await scene.emit("start");

  await scene.engine.start(scene.task, NEVER);

  t.false(scene.calls.includes("start"));
});

for (const moment of ["while it waits", "during the start request"] as const) {
  test(`DockerEngine: a container that is pruned ${moment} is created again`, async (t) => {
    const scene = await setUp(t);
    await scene.engine.prepare(scene.task, NEVER);
    if (moment === "while it waits") {
      Object.assign(scene, { state: undefined, hasImage: false });
      await scene.emit("destroy");
    } else scene.pruneCount = 2;

    await scene.engine.start(scene.task, NEVER);

    t.like(scene.state, { Running: true });
  });
}

test("DockerEngine: a task whose replica address is taken starts in a new container", async (t) => {
  const scene = Object.assign(await setUp(t), { startErrors: ["Address already in use"] });
  const task = withTaskLabel(scene.task, LABELS.replicaAddress.key, "true");
  await scene.engine.prepare(task, NEVER);

  await scene.engine.start(task, NEVER);

  t.like(scene.state, { Running: true });
  t.is(scene.calls.filter((call) => call === "create").length, 2);
});

test("DockerEngine: start fails if every new container is pruned", async (t) => {
  const scene = Object.assign(await setUp(t), { pruneCount: Infinity });
  await scene.engine.prepare(scene.task, NEVER);

  await t.throwsAsync(scene.engine.start(scene.task, NEVER), { message: /No such container/ });
});

for (const [adopted, expected] of [
  ["READY", "RUNNING"],
  ["STARTING", "FAILED"],
] as const) {
  test(`TaskRunner: a task adopted in ${adopted} without its container becomes ${expected}`, async (t) => {
    const scene = await setUp(t);
    const task = { ...scene.task, status: makeTaskStatus({ state: TaskState[adopted] }) };
    const stop = new AbortController();
    const runner = runnerOf(scene, ({ status }) => {
      if ((status?.state ?? 0) >= TaskState.RUNNING) stop.abort();
    });

    runner.assign(task);
    await runner.run(stop.signal);

    t.is(runner.task?.status?.state, TaskState[expected]);
  });
}

for (const hasImage of [true, false]) {
  test(`DockerEngine: adopts an existing container whose image ${hasImage ? "exists" : "is gone"}`, async (t) => {
    const { engine, task, calls } = Object.assign(await setUp(t), { hasImage, state: EXITED });

    await engine.prepare(task, NEVER);
    await engine.start(task, NEVER);

    t.deepEqual(
      calls.filter((call) => call !== "inspect"),
      ["create"],
    );
  });
}

for (const moment of ["during the inspect", "before wait", "while events are lost"] as const) {
  test(`DockerEngine: wait reports an exit ${moment}`, async (t) => {
    const scene = await setUp(t);
    const exit = async (): Promise<void> => {
      scene.beforeInspectResponse = undefined;
      scene.state = EXITED;
      if (moment === "while events are lost") scene.events?.destroy();
      else await scene.emit("die");
    };
    await scene.engine.prepare(scene.task, NEVER);
    if (moment === "during the inspect") scene.beforeInspectResponse = exit;
    await scene.engine.start(scene.task, NEVER);
    if (moment !== "during the inspect") await exit();

    // Shorter than the resync interval, which would hide a stale cache.
    t.like(await scene.engine.wait(scene.task, AbortSignal.timeout(25_000)), { exitCode: 3 });
  });
}

test("DockerNetworks: a connection to the default bridge causes no lookup", async (t) => {
  await using server = await StandInEngine.open("1.47");
  const events = ["bridge", "shop"].map((name) =>
    JSON.stringify({ Action: "connect", Actor: { Attributes: { name, container: `on-${name}` } } }),
  );
  server.handler = (_, response) => response.end(events.join("\n"));
  const http = new DockerHttp({ socketPath: server.socket, clock: realClock });
  const changed: string[] = [];

  await new DockerNetworks(http, "owner").follow((id) => changed.push(id), NEVER);
  http.close();

  t.deepEqual(changed, ["on-shop"]);
});
