import test, { type ExecutionContext } from "ava";
import { errorCodeOf } from "../../src/base/errors.ts";
import {
  TaskState,
  makeAnnotations,
  makeContainerSpec,
  makeContainerStatus,
  makeCreateServiceRequest,
  makeEngineDescription,
  makeGlobalService,
  makeHeartbeatRequest,
  makeListenSubscriptionsRequest,
  makeLogContext,
  makeLogMessage,
  makeLogSelector,
  makeLogSubscriptionOptions,
  makeNodeDescription,
  makePublishLogsMessage,
  makeServiceSpec,
  makeSessionRequest,
  makeSubscribeLogsRequest,
  makeTaskSpec,
  makeTaskStatus,
  makeUpdateTaskStatusRequest,
  type SessionMessage,
  type Task,
} from "../../src/model/generated/types.ts";
import { wireGuardKeyOf } from "../../src/model/node/wireguard-keys.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import type { NodeCredentials } from "../../src/rpc/credentials.ts";
import { grpcDialer } from "../../src/rpc/dialer.ts";
import { realClock } from "../../src/system/real/clock.ts";
import type { Channel } from "../../src/system/rpc.ts";
import {
  ControlService,
  DispatcherService,
  LogBrokerService,
  LogsService,
} from "../../src/wire/generated/services.ts";
import { Machine, copyCredentials, never, until } from "./machines.ts";

const KEY = `${"A".repeat(43)}=`;
const DENIED = { code: "permissionDenied" };

/** Calls as a worker whose daemon is down, with a copy of its certificate. */
class WorkerCalls {
  readonly channel: Channel;
  readonly #controller = new AbortController();
  sessionId = "";

  constructor(t: ExecutionContext, credentials: NodeCredentials, address: string) {
    this.channel = grpcDialer(() => credentials).certified(address);
    t.teardown(() => {
      this.#controller.abort();
      this.channel.close();
    });
  }

  /** Registers the node and keeps it up. */
  async register(hostname: string, wireGuardKey = ""): Promise<void> {
    const { signal } = this.#controller;
    const engine = makeEngineDescription({ labels: { [LABELS.wireGuardKey.key]: wireGuardKey } });
    const description = makeNodeDescription({ hostname, engine });
    const request = makeSessionRequest({ description });
    const session = this.channel.serverStream(DispatcherService.Session, request, { signal });
    const messages = session[Symbol.asyncIterator]();
    const first = (await messages.next()) as IteratorYieldResult<SessionMessage>;
    this.sessionId = first.value.sessionId;
    void this.#sendHeartbeats();
  }

  async #sendHeartbeats(): Promise<void> {
    const { signal } = this.#controller;
    while (!signal.aborted) {
      const request = makeHeartbeatRequest({ sessionId: this.sessionId });
      await this.channel
        .unary(DispatcherService.Heartbeat, request, { signal })
        .catch(() => undefined);
      await realClock.sleep(500, signal);
    }
  }

  report(taskId: string, err = "", containerId = ""): Promise<unknown> {
    const container = makeContainerStatus({ containerId });
    const status = makeTaskStatus({ state: TaskState.FAILED, err, container });
    const { sessionId } = this;
    const request = makeUpdateTaskStatusRequest({ sessionId, updates: [{ taskId, status }] });
    return this.channel.unary(DispatcherService.UpdateTaskStatus, request, { signal: never });
  }

  /** Answers the next request for logs with one line, which names `task`. */
  async publish(nodeId: string, { id: taskId, serviceId }: Task, text: string): Promise<void> {
    const request = makeListenSubscriptionsRequest();
    const { signal } = this.#controller;
    const subscriptions = this.channel.serverStream(LogBrokerService.ListenSubscriptions, request, {
      signal,
    });
    for await (const { id: subscriptionId } of subscriptions) {
      const stream = this.channel.clientStream(LogBrokerService.PublishLogs, { signal });
      const context = makeLogContext({ nodeId, taskId, serviceId });
      const line = makeLogMessage({ context, data: new TextEncoder().encode(text) });
      await stream.send(makePublishLogsMessage({ subscriptionId, messages: [line] }));
      await stream.finish();
      return;
    }
  }
}

async function runEverywhere(manager: Machine, count: number): Promise<readonly Task[]> {
  const container = makeContainerSpec({ image: "none", command: ["sleep", "1000"] });
  const spec = makeServiceSpec({
    annotations: makeAnnotations({ name: "sleep" }),
    task: makeTaskSpec({ container }),
    global: makeGlobalService(),
  });
  await manager.control(ControlService.CreateService, makeCreateServiceRequest({ spec }));
  await until("the tasks run", async () => {
    const tasks = await manager.tasks();
    return tasks.filter(({ status }) => status?.state === TaskState.RUNNING).length === count;
  });
  return manager.tasks();
}

test.serial("worker certificate: authorizes calls only for its own node and tasks", async (t) => {
  t.timeout(120_000);
  const machines = await Machine.boot(t, 3);
  const [manager, other, own] = machines as [Machine, Machine, Machine];
  await manager.init();
  await other.join(manager, "worker");
  await own.join(manager, "worker");
  const tasks = await runEverywhere(manager, 3);
  const taskOf = ({ nodeId }: Machine): Task => tasks.find((task) => task.nodeId === nodeId)!;
  const [othersTask, ownTask] = [taskOf(other), taskOf(own)];
  const { nodeId } = own;
  const calls = new WorkerCalls(t, copyCredentials(own), manager.address);
  await own.stop();
  await calls.register("own");

  await t.throwsAsync(calls.report(othersTask.id), DENIED);
  await t.throwsAsync(calls.report(ownTask.id, "x".repeat(4 * 1024 * 1024)), {
    code: "resourceExhausted",
    message: /^The message is too large/,
  });
  await t.throwsAsync(calls.report(ownTask.id, "", "x".repeat(2_000_000)), {
    code: "invalidArgument",
    message: /^The status of task \w+ is too large/,
  });
  await calls.report(ownTask.id, "x".repeat(4_000_000));
  await until("its own task has failed", async () => {
    const { status } = (await manager.tasks()).find(({ id }) => id === ownTask.id)!;
    return status?.state === TaskState.FAILED && status.err.length <= 4096;
  });

  const lines: string[] = [];
  const reading = new AbortController();
  const request = makeSubscribeLogsRequest({
    selector: makeLogSelector({ serviceIds: [ownTask.serviceId] }),
    options: makeLogSubscriptionOptions({ follow: true }),
  });
  const read = async (): Promise<void> => {
    const { signal } = reading;
    const logs = manager.daemon
      .control()
      .serverStream(LogsService.SubscribeLogs, request, { signal });
    for await (const { messages } of logs) {
      lines.push(...messages.map(({ data }) => new TextDecoder().decode(data)));
    }
  };
  const ended = read().catch((error: unknown) => errorCodeOf(error));
  await t.throwsAsync(calls.publish(nodeId, othersTask, "forged"), DENIED);
  await calls.publish(nodeId, ownTask, "genuine");
  await until("the reader has the line", () => lines.includes("genuine"));
  t.false(lines.includes("forged"));
  reading.abort();
  await ended;

  const othersCalls = new WorkerCalls(t, copyCredentials(other), manager.address);
  const othersId = other.nodeId;
  await other.stop();
  await othersCalls.register("other", KEY);
  await t.throwsAsync(calls.register("own", KEY), {
    ...DENIED,
    message: new RegExp(`reports the WireGuard key of node ${othersId} \\(other\\)`),
  });
  t.is(wireGuardKeyOf(await manager.node(othersId)), KEY);
  t.is(wireGuardKeyOf(await manager.node(nodeId)), "");
});
