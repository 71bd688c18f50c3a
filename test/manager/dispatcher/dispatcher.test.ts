import test from "ava";
import { errorCodeOf } from "../../../src/base/errors.ts";
import {
  NodeStatus_State,
  TaskState,
  makeClusterSpec,
  makeDispatcherConfig,
  makeNodeDescription,
} from "../../../src/model/generated/types.ts";
import { durationOf } from "../../../src/model/time.ts";
import { Scene } from "./scene.ts";

test.serial("dispatcher: a non-leader rejects calls with unavailable", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  const agent = scene.worker("n1");

  const error = await t.throwsAsync(agent.register());

  t.is(errorCodeOf(error), "unavailable");
});

test.serial(
  "dispatcher: a node that registers is READY, with its description and address",
  async (t) => {
    const scene = await Scene.begin();
    await scene.addNode("n1");
    scene.lead();
    const agent = scene.worker("n1");

    await agent.register(makeNodeDescription({ hostname: "host-1" }));

    t.is(scene.stateOf("n1"), "READY");
    t.is(scene.node("n1").status?.addr, "n1");
    t.is(scene.node("n1").description?.hostname, "host-1");
    t.is(agent.messages[0]?.node?.id, "n1");
    t.is(agent.messages[0]?.managers[0]?.peer?.addr, "m1:2377");
  },
);

test.serial("dispatcher: registering an unknown node fails with notFound", async (t) => {
  const scene = await Scene.begin();
  scene.lead();

  const error = await t.throwsAsync(scene.worker("stranger").register());

  t.is(errorCodeOf(error), "notFound");
});

test.serial(
  "dispatcher: three missed heartbeats mark a node DOWN and end its session",
  async (t) => {
    const scene = await Scene.begin();
    await scene.addNode("n1");
    scene.lead();
    const agent = scene.worker("n1");
    await agent.register();
    await agent.heartbeat();

    await scene.sim.advance(2_900);
    t.is(scene.stateOf("n1"), "READY");
    await scene.sim.advance(200);

    t.is(scene.stateOf("n1"), "DOWN");
    t.is(errorCodeOf(agent.sessionOutcome), "notFound");
    t.is(errorCodeOf(await t.throwsAsync(agent.heartbeat())), "notFound");
  },
);

test.serial(
  "dispatcher: heartbeats at the cluster's configured period keep a node READY",
  async (t) => {
    const scene = await Scene.begin();
    await scene.addNode("n1");
    await scene.store.write((tx) => {
      const dispatcher = makeDispatcherConfig({ heartbeatPeriod: durationOf(5_000) });
      tx.update("cluster", { ...tx.clusters.all()[0]!, spec: makeClusterSpec({ dispatcher }) });
    });
    scene.lead();
    const agent = scene.worker("n1");
    await agent.register();

    const periods: number[] = [];
    for (let beats = 0; beats < 20; beats++) {
      const periodMs = await agent.heartbeat();
      periods.push(periodMs);
      await scene.sim.advance(periodMs);
    }

    t.is(scene.stateOf("n1"), "READY");
    t.true(periods.every((ms) => ms >= 4_500 && ms <= 5_500));
    t.true(new Set(periods).size > 10, "periods differ, so that agents spread out");
  },
);

test.serial(
  "dispatcher: a node whose connection breaks is DOWN after three heartbeats unless it reconnects",
  async (t) => {
    const scene = await Scene.begin();
    await scene.addNode("n1");
    await scene.addNode("n2");
    scene.lead();
    const [returningAgent, lostAgent] = [scene.worker("n1"), scene.worker("n2")];
    await returningAgent.register();
    await lostAgent.register();

    returningAgent.disconnect();
    lostAgent.disconnect();
    await scene.sim.advance(1_500); // Long enough for a daemon restart.
    t.is(scene.stateOf("n2"), "READY");
    const session = returningAgent.sessionId;
    await returningAgent.register();
    await scene.sim.advance(1_300);
    t.is(scene.stateOf("n2"), "READY");
    await scene.sim.advance(300);

    t.is(scene.stateOf("n2"), "DOWN");
    t.is(scene.stateOf("n1"), "READY");
    t.is(returningAgent.sessionId, session, "the session is resumed");
  },
);

test.serial("dispatcher: an event-loop stall extends the heartbeat deadline once", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  scene.lead();
  const agent = scene.worker("n1");
  await agent.register();

  scene.stallMs = 1_000;
  await scene.sim.advance(4_900);
  t.is(scene.stateOf("n1"), "READY");
  await scene.sim.advance(200);
  t.is(scene.stateOf("n1"), "DOWN", "the deadline is extended only once");
});

test.serial("dispatcher: pausing the manager does not mark nodes DOWN", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  scene.lead();
  const agent = scene.worker("n1");
  await agent.register();

  scene.manager.pause();
  await scene.sim.advance(10_000);
  scene.manager.resume();
  await scene.sim.advance(100);
  await agent.heartbeat();

  t.is(scene.stateOf("n1"), "READY");
});

test.serial("dispatcher: registering again replaces the session", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  scene.lead();
  const older = scene.worker("n1");
  await older.register();
  const newer = scene.worker("n1");

  await newer.register();

  t.not(newer.sessionId, older.sessionId);
  await scene.sim.advance(5);
  t.is(errorCodeOf(older.sessionOutcome), "aborted");
  t.is(errorCodeOf(await t.throwsAsync(older.heartbeat())), "invalidArgument");
  t.is(scene.stateOf("n1"), "READY");
});

test.serial("dispatcher: repeated registrations are rate-limited", async (t) => {
  const scene = await Scene.begin({ maxRegistrations: 3, registrationWindowMs: 8_000 });
  await scene.addNode("n1");
  scene.lead();
  for (let times = 0; times < 3; times++) await scene.worker("n1").register();

  const error = await t.throwsAsync(scene.worker("n1").register());
  await scene.sim.advance(8_000);

  t.is(errorCodeOf(error), "unavailable");
  await t.notThrowsAsync(scene.worker("n1").register());
});

test.serial("dispatcher: resuming a session does not write to the store", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  scene.lead();
  const agent = scene.worker("n1");
  await agent.register();
  const before = scene.store.commitCount;

  agent.disconnect();
  await agent.register();

  t.is(scene.store.commitCount, before);
});

test.serial(
  "dispatcher: a new leader marks only unregistered nodes UNKNOWN, then DOWN",
  async (t) => {
    const scene = await Scene.begin();
    for (const id of ["n1", "n2", "n3"]) await scene.addNode(id, NodeStatus_State.READY);
    await scene.addNode("dead", NodeStatus_State.DOWN);
    scene.lead();
    const agents = ["n1", "n2"].map((id) => scene.worker(id));
    for (const agent of agents) await agent.register();
    const states = (): string[] => ["n1", "n2", "n3", "dead"].map((id) => scene.stateOf(id));

    await scene.sim.advance(500);
    t.deepEqual(states(), ["READY", "READY", "READY", "DOWN"]);
    await scene.sim.advance(1_000);
    t.deepEqual(states(), ["READY", "READY", "UNKNOWN", "DOWN"]);
    for (let beats = 0; beats < 4; beats++) {
      for (const agent of agents) await agent.heartbeat();
      await scene.sim.advance(1_800);
    }
    t.deepEqual(states(), ["READY", "READY", "UNKNOWN", "DOWN"]);
    await scene.sim.advance(500);
    t.deepEqual(states(), ["READY", "READY", "DOWN", "DOWN"], "after nine seconds");
  },
);

test.serial(
  "dispatcher: a new leader marks an unreachable manager's node DOWN after three heartbeats",
  async (t) => {
    const scene = await Scene.begin();
    for (const id of ["old-leader", "worker"]) await scene.addNode(id, NodeStatus_State.READY);
    scene.lost.add("old-leader");
    scene.lead();

    await scene.sim.advance(2_900);
    t.not(scene.stateOf("old-leader"), "DOWN");
    await scene.sim.advance(200);
    t.is(scene.stateOf("old-leader"), "DOWN");
    t.is(scene.stateOf("worker"), "UNKNOWN");
  },
);

test.serial(
  "dispatcher: a manager that transferred its leadership has time to restart its daemon",
  async (t) => {
    const scene = await Scene.begin();
    await scene.addNode("old-leader", NodeStatus_State.READY);
    scene.lost.add("old-leader");
    scene.tookOver = true;
    scene.lead();

    await scene.sim.advance(15_500);
    t.is(scene.stateOf("old-leader"), "UNKNOWN");
    await scene.sim.advance(1_000);
    t.is(scene.stateOf("old-leader"), "DOWN");
  },
);

test.serial("dispatcher: tasks of a node that is down for a day are ORPHANED", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1", NodeStatus_State.DOWN);
  await scene.addTask("t1", "n1", TaskState.RUNNING);
  await scene.addTask("t2", "n1", TaskState.FAILED);
  await scene.addTask("t3", "n1", TaskState.PENDING);
  scene.lead();

  await scene.sim.advance(23 * 3_600_000);
  t.is(scene.task("t1").status?.state, TaskState.RUNNING);
  await scene.sim.advance(2 * 3_600_000);

  t.is(scene.task("t1").status?.state, TaskState.ORPHANED);
  t.is(scene.task("t2").status?.state, TaskState.FAILED);
  t.is(scene.task("t3").status?.state, TaskState.PENDING);
});

test.serial("dispatcher: a service's task is not orphaned while it is still wanted", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1", NodeStatus_State.DOWN);
  for (const desiredState of [TaskState.RUNNING, TaskState.SHUTDOWN]) {
    const task = await scene.addTask(`t${desiredState}`, "n1", TaskState.RUNNING);
    await scene.store.write((tx) => tx.update("task", { ...task, serviceId: "db", desiredState }));
  }
  scene.lead();

  await scene.sim.advance(25 * 3_600_000);

  t.is(scene.task(`t${TaskState.RUNNING}`).status?.state, TaskState.RUNNING);
  t.is(scene.task(`t${TaskState.SHUTDOWN}`).status?.state, TaskState.ORPHANED);
});

test.serial("dispatcher: the log names a down node's hostname and the cause", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  scene.lead();
  const lines: unknown[] = [];
  scene.sim.logBook.onLine(({ message, fields }) => message === "node down" && lines.push(fields));
  const agent = scene.worker("n1");
  await agent.register(makeNodeDescription({ hostname: "db-host" }));

  agent.disconnect();
  await scene.sim.advance(3_100);

  t.like(lines, [
    { hostname: "db-host", reason: "its connection closed and it did not reconnect" },
  ]);
});

test.serial(
  "dispatcher: losing leadership ends every stream with unavailable and leaves no timer",
  async (t) => {
    const scene = await Scene.begin();
    await scene.addNode("n1");
    scene.lead();
    const agent = scene.worker("n1");
    await agent.register();
    agent.listen();
    await scene.sim.advance(20);

    await scene.stepDown();
    await scene.sim.advance(20);

    t.is(errorCodeOf(agent.sessionOutcome), "unavailable");
    t.is(errorCodeOf(agent.assignmentsOutcome), "unavailable");
    t.is(scene.sim.pendingCount, 0);
  },
);

test.serial("dispatcher: a removed node's session ends", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1");
  scene.lead();
  const agent = scene.worker("n1");
  await agent.register();

  await scene.store.write((tx) => tx.remove("node", "n1"));
  await scene.sim.advance(20);

  t.is(errorCodeOf(agent.sessionOutcome), "notFound");
});

test.serial("dispatcher: a leader that cannot commit opens no session", async (t) => {
  const scene = await Scene.begin();
  await scene.addNode("n1", NodeStatus_State.READY);
  scene.lead();
  scene.store.commitPoint = () => scene.manager.clock.sleep(1e9, new AbortController().signal);
  const agent = scene.worker("n1");

  const error = await t.throwsAsync(agent.register());

  t.regex(error.message, /waiting for a session/);
  t.is(agent.messages.length, 0);
});

test.serial(
  "dispatcher: a heartbeat period of 5 ms does not mark a healthy node down",
  async (t) => {
    const scene = await Scene.begin();
    await scene.addNode("n1");
    await scene.store.write((tx) => {
      const dispatcher = makeDispatcherConfig({ heartbeatPeriod: durationOf(5) });
      tx.update("cluster", { ...tx.clusters.all()[0]!, spec: makeClusterSpec({ dispatcher }) });
    });
    scene.lead();
    const agent = scene.worker("n1");
    await agent.register();

    await scene.sim.advance((await agent.heartbeat()) + 200);

    t.is(scene.stateOf("n1"), "READY");
  },
);
