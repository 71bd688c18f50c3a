import test from "ava";
import {
  AssignmentsMessage_Type,
  NodeRole,
  makeAssignmentsMessage,
  makeHeartbeatResponse,
  makeNodeDescription,
  makeSessionMessage,
} from "../../../src/model/generated/types.ts";
import type { AssignmentsMessage, NodeDescription } from "../../../src/model/generated/types.ts";
import { OperationalError, errorCodeOf } from "../../../src/base/errors.ts";
import { durationOf } from "../../../src/model/time.ts";
import { serve } from "../../../src/system/rpc.ts";
import type { Route } from "../../../src/system/rpc.ts";
import { Wake } from "../../../src/system/async/wake.ts";
import { DispatcherService, LogBrokerService } from "../../../src/wire/generated/services.ts";
import { AGENT_DEFAULTS } from "../../../src/worker/agent/agent-deps.ts";
import { LogPublisher } from "../../../src/worker/agent/log-publisher.ts";
import { DescriptionChanged, runSession } from "../../../src/worker/agent/session.ts";
import { identity } from "../../manager/dispatcher/scene.ts";
import { SimEngineHost } from "../../simulator/engine.ts";
import { SimNetwork } from "../../simulator/network.ts";
import { Simulation } from "../../simulator/simulation.ts";

const COMPLETE = AssignmentsMessage_Type.COMPLETE;
const INCREMENTAL = AssignmentsMessage_Type.INCREMENTAL;

const message = (type: AssignmentsMessage_Type, appliesTo: string, resultsIn: string) =>
  makeAssignmentsMessage({ type, appliesTo, resultsIn });

function hangUntilAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => signal.addEventListener("abort", () => resolve()));
}

/** A manager with scripted responses. */
class Manager {
  readonly sim = new Simulation(1);
  readonly network = new SimNetwork(this.sim);
  readonly process = this.sim.process("m1");
  readonly worker = this.sim.process("n1");
  /** Messages to send for each successive Assignments call. */
  assignments: AssignmentsMessage[][] = [[message(COMPLETE, "", "0")]];
  assignmentCalls = 0;
  onHeartbeat: () => Promise<void> = () => Promise.resolve();
  /** If undefined, the log broker is unimplemented, as on older managers. */
  logs: ((signal: AbortSignal) => Promise<void>) | undefined = hangUntilAborted;
  readonly received: string[] = [];
  /** Overrides the initial node description. */
  newDescription: NodeDescription | undefined;
  readonly redescribe = new Wake();
  readonly controller = new AbortController();

  open(): Promise<void> {
    const { logs } = this;
    const routes: Route[] = [
      serve(DispatcherService.Session, async function* (_request, { signal }) {
        yield makeSessionMessage({ sessionId: "s1" });
        await hangUntilAborted(signal);
      }),
      serve(DispatcherService.Heartbeat, async () => {
        await this.onHeartbeat();
        return makeHeartbeatResponse({ period: durationOf(1_000) });
      }),
      serve(DispatcherService.Assignments, (_request, { signal }) => this.#answer(signal)),
    ];
    if (logs !== undefined) {
      const listen = async function* (_request: unknown, { signal }: { signal: AbortSignal }) {
        await logs(signal);
        yield* [];
      };
      routes.push(serve(LogBrokerService.ListenSubscriptions, listen));
    }
    this.network.listen(this.process, "m1:2377", {
      routes,
      identity: () => identity("m1", NodeRole.MANAGER),
    });
    const { clock, log } = this.worker;
    const description = makeNodeDescription();
    const engine = new SimEngineHost(this.sim, "n1").connect(this.worker);
    const tasks = { tasks: [], onAssigned: () => () => undefined };
    const publisher = new LogPublisher({ engine, clock, log, tasks });
    const channel = this.network.dialer(this.worker, () => identity("n1")).certified("m1:2377");
    return runSession(
      {
        channel,
        clock,
        log,
        options: AGENT_DEFAULTS,
        sessionId: "",
        description,
        describe: async () => this.newDescription ?? description,
        described: this.redescribe,
        openTimeoutMs: 1_500,
        onMessage: () => undefined,
        onAssignments: ({ resultsIn }) => this.received.push(resultsIn),
        followNetworks: async () => undefined,
        answerPassages: async () => undefined,
        answerLogs: (signal) => publisher.run(channel, signal),
        report: (_sessionId, signal) => hangUntilAborted(signal),
      },
      this.controller.signal,
    );
  }

  async *#answer(signal: AbortSignal): AsyncGenerator<AssignmentsMessage> {
    yield* this.assignments[this.assignmentCalls++] ?? [];
    await hangUntilAborted(signal);
  }

  /** Waits for the session to end and returns its error code. */
  async outcome(session: Promise<void>, limitMs = 10_000): Promise<string> {
    const error = await this.sim.finish(
      session.then(
        () => undefined,
        (thrown: unknown) => thrown,
      ),
      limitMs,
    );
    return errorCodeOf(error);
  }
}

test.serial("session: a gap in the assignments reopens the stream", async (t) => {
  const manager = new Manager();
  manager.assignments = [
    [message(COMPLETE, "", "0"), message(INCREMENTAL, "0", "1"), message(INCREMENTAL, "5", "6")],
    [message(COMPLETE, "", "7"), message(INCREMENTAL, "7", "8")],
  ];
  const session = manager.open();
  await manager.sim.advance(1_000);

  t.deepEqual(manager.received, ["0", "1", "7", "8"]);
  manager.controller.abort();
  await manager.outcome(session);
});

test.serial("session: ends when a heartbeat times out", async (t) => {
  const manager = new Manager();
  const never = new AbortController().signal;
  const session = manager.open();
  await manager.sim.advance(3_000);
  manager.onHeartbeat = () => manager.process.clock.sleep(1e9, never);

  t.is(await manager.outcome(session, 3_000), "deadlineExceeded");
});

test.serial("session: ends when the manager rejects the session id", async (t) => {
  const manager = new Manager();
  const session = manager.open();
  await manager.sim.advance(1_000);
  manager.onHeartbeat = () =>
    Promise.reject(new OperationalError("invalidArgument", "session invalid"));

  t.is(await manager.outcome(session, 3_000), "invalidArgument");
});

test.serial("session: opening times out if the manager hangs", async (t) => {
  const manager = new Manager();
  manager.process.pause();

  t.is(await manager.outcome(manager.open(), 2_000), "deadlineExceeded");
  t.true(manager.sim.nowMs < 1_600);
});

test.serial("session: a new node description ends it with DescriptionChanged", async (t) => {
  const manager = new Manager();
  const session = manager.open();
  await manager.sim.advance(1_000);
  manager.redescribe.set(); // The description is unchanged.
  await manager.sim.advance(1_000);
  manager.newDescription = makeNodeDescription({ hostname: "another" });
  manager.redescribe.set();

  const error = await t.throwsAsync(manager.sim.finish(session), {
    instanceOf: DescriptionChanged,
  });
  t.is(error.description?.hostname, "another");
  t.true(manager.sim.nowMs < 3_000, "sooner than the next poll");
});

test.serial("session: stays open if the manager has no log broker", async (t) => {
  const manager = new Manager();
  manager.logs = undefined;
  const session = manager.open();
  await manager.sim.advance(60_000);
  t.deepEqual(manager.received, ["0"]);

  manager.controller.abort();
  await manager.outcome(session);
});

test.serial("session: ends when the log stream ends, and leaves no timers", async (t) => {
  const manager = new Manager();
  manager.logs = () => manager.process.clock.sleep(2_500, new AbortController().signal);

  t.is(await manager.outcome(manager.open()), "unavailable");
  await manager.sim.advance(50);
  t.is(manager.sim.pendingCount, 0);
});
