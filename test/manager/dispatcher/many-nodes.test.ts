import { getEventListeners } from "node:events";
import { setImmediate } from "node:timers/promises";
import test from "ava";
import { createDispatcher } from "../../../src/manager/dispatcher/dispatcher.ts";
import { steerToLeader } from "../../../src/manager/dispatcher/steer-to-leader.ts";
import { createLogBroker } from "../../../src/manager/logbroker/log-broker.ts";
import { createOverlays } from "../../../src/manager/overlays/overlays.ts";
import { createPassages } from "../../../src/manager/passages/passages.ts";
import {
  TaskState,
  makeAssignmentsRequest,
  makeCluster,
  makeHeartbeatRequest,
  makeNode,
  makeRootCA,
  makeTask,
  makeTaskStatus,
} from "../../../src/model/generated/types.ts";
import { localChannel } from "../../../src/node/manager/local-channel.ts";
import { STREAMS_PER_TURN } from "../../../src/system/async/pacing.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { realEntropy } from "../../../src/system/real/entropy.ts";
import type { Route, ServerStreamMethod } from "../../../src/system/rpc.ts";
import {
  DispatcherService,
  LogBrokerService,
  OverlaysService,
  PassagesService,
} from "../../../src/wire/generated/services.ts";
import { TurnCounter } from "../../support/turn-counter.ts";
import { SILENT_LOG, testStore } from "../support/test-store.ts";
import { identity } from "./scene.ts";

const NODE_IDS = Array.from({ length: 300 }, (_, at) => `n${at}`);
/** The counter's turns need not be aligned with the batches. */
const MAX_PER_TURN = 3 * STREAMS_PER_TURN;

/** The leader's streaming services on the real event loop. */
class Leader implements Disposable {
  readonly store = testStore().store;
  readonly leadership = new AbortController();
  routes: readonly Route[] = [];

  async start(): Promise<this> {
    await this.store.update((tx) => NODE_IDS.forEach((id) => tx.create("node", makeNode({ id }))));
    const deps = { store: this.store, clock: realClock, entropy: realEntropy, log: SILENT_LOG };
    const peers = { nodeId: "m1", managers: () => [], stallMs: () => 0, isLost: () => false };
    const contact = { lastContactMs: () => undefined, wasInterrupted: () => false };
    const election = { leaderlessMs: () => 0, tookOver: () => false };
    const dispatcher = createDispatcher(
      { ...deps, ...peers, ...contact, ...election },
      { heartbeatPeriodMs: 600_000 },
    );
    const [logs, overlays, passages] = [
      createLogBroker(deps),
      createOverlays(deps),
      createPassages(deps),
    ];
    for (const service of [dispatcher, logs, overlays, passages])
      void service.run(this.leadership.signal);
    this.routes = [
      dispatcher.routes,
      logs.agentRoutes,
      overlays.routes,
      passages.agentRoutes,
    ].flat();
    return this;
  }

  /** Opens one stream for each node. */
  open<Request, Response>(
    method: ServerStreamMethod<Request, Response>,
    requests: readonly Request[] = [],
  ): AsyncGenerator<Response, void>[] {
    return NODE_IDS.map((id, at) => {
      const request = requests[at] ?? method.request.decode(new Uint8Array());
      const stream = localChannel(this.routes, identity(id)).serverStream(
        method,
        request,
        new AbortController(),
      );
      return stream as AsyncGenerator<Response, void>;
    });
  }

  [Symbol.dispose](): void {
    this.leadership.abort();
  }
}

async function maxPerTurn(events: readonly Promise<unknown>[]): Promise<number> {
  const counter = new TurnCounter();
  await Promise.allSettled(events.map((event) => event.finally(() => counter.add())));
  return counter.maxPerTurn;
}

test.serial("dispatcher: a change for all sessions is sent over several turns", async (t) => {
  using leader = await new Leader().start();
  const sessions = leader.open(DispatcherService.Session);
  const opened = await Promise.all(sessions.map((stream) => stream.next()));
  const requests = opened.map(({ value }) =>
    makeAssignmentsRequest({ sessionId: value!.sessionId }),
  );
  const assignments = leader.open(DispatcherService.Assignments, requests);
  await Promise.all(assignments.map((stream) => stream.next()));
  const counts = [sessions, assignments].map((all) =>
    maxPerTurn(all.map((stream) => stream.next())),
  );

  await leader.store.update((tx) => {
    tx.create(
      "cluster",
      makeCluster({ id: "c", rootCa: makeRootCA({ caCert: Uint8Array.of(1) }) }),
    );
    const status = makeTaskStatus({ state: TaskState.ASSIGNED });
    for (const id of NODE_IDS) tx.create("task", makeTask({ id, nodeId: id, status }));
  });

  for (const count of await Promise.all(counts)) t.true(count <= MAX_PER_TURN, String(count));
});

for (const method of [
  DispatcherService.Session,
  LogBrokerService.ListenSubscriptions,
  OverlaysService.Watch,
  PassagesService.Listen,
]) {
  test.serial(`${method.path}: a deposed leader ends all streams over several turns`, async (t) => {
    using leader = await new Leader().start();
    const streams = leader.open<unknown, unknown>(method);
    if (method === DispatcherService.Session || method === OverlaysService.Watch)
      await Promise.all(streams.map((stream) => stream.next()));
    const count = maxPerTurn(streams.map((stream) => stream.next()));
    await setImmediate();
    t.true(getEventListeners(leader.leadership.signal, "abort").length < 10);

    leader.leadership.abort();

    t.true((await count) <= MAX_PER_TURN, String(await count));
  });
}

test.serial(
  "steerToLeader: delays only probes, and only while many sessions are forwarded",
  async (t) => {
    using leader = await new Leader().start();
    let delayCount = 0;
    const clock = {
      ...realClock,
      sleep: async () => {
        delayCount++;
      },
    };
    leader.routes = steerToLeader(leader.routes, clock, () => true);
    const channel = localChannel(leader.routes, identity("n0"));
    const delaysAfter = async (sessionId: string): Promise<number> => {
      const call = channel.unary(
        DispatcherService.Heartbeat,
        makeHeartbeatRequest({ sessionId }),
        new AbortController(),
      );
      await t.throwsAsync(call, { message: /not registered|session invalid/ });
      return delayCount;
    };

    t.is(await delaysAfter(""), 0);
    const sessions = leader.open(DispatcherService.Session);
    await Promise.all(sessions.map((stream) => stream.next()));
    t.is(await delaysAfter("old"), 0);
    t.is(await delaysAfter(""), 1);
    await Promise.all(sessions.map((stream) => stream.return()));
    t.is(await delaysAfter(""), 1);
  },
);
