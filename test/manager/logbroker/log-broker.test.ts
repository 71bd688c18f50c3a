import test from "ava";
import {
  LogStream,
  NodeStatus_State,
  TaskState,
  makePublishLogsMessage,
} from "../../../src/model/generated/types.ts";
import { LogScene } from "./scene.ts";

async function twoNodeScene(): Promise<LogScene> {
  const scene = new LogScene();
  await scene.addService("s");
  for (const id of ["1", "2"]) {
    await scene.addNode(`n${id}`);
    await scene.putTask(`t${id}`, "s", `n${id}`);
  }
  return scene;
}

test("log broker: merges a service's logs from all nodes, then ends the stream", async (t) => {
  const scene = await twoNodeScene();
  const [agent1, agent2] = [scene.agent("n1"), scene.agent("n2")];
  const reader = scene.read({ serviceIds: ["s"] }, { tail: -3 });
  const request = await agent1.awaitRequest(1);

  t.deepEqual(request.selector?.serviceIds, ["s"]);
  t.is(request.options?.tail, -3);
  await agent1.answer(request.id, "t1", [[1, "a"]]);
  await agent2.answer((await agent2.awaitRequest(1)).id, "t2", [[2, "b"]]);
  await scene.sim.runUntil(() => reader.outcome !== undefined, 5_000, "the end");

  t.is(reader.outcome, "end");
  t.deepEqual(reader.texts, ["a", "b"]);
});

test("log broker: the final error lists unavailable nodes and unscheduled tasks", async (t) => {
  const scene = await twoNodeScene();
  await scene.putTask("t3", "s", "", TaskState.PENDING);
  const agent1 = scene.agent("n1");
  const reader = scene.read({ serviceIds: ["s"] });
  await agent1.answer((await agent1.awaitRequest(1)).id, "t1", [[1, "a"]]);
  await scene.sim.runUntil(() => reader.outcome !== undefined, 5_000, "the end");

  t.deepEqual(reader.texts, ["a"]);
  t.like(reader.outcome, {
    code: "unknown",
    message:
      "warning: incomplete log stream. some logs could not be retrieved for the following reasons: " +
      "task t3 has not been scheduled, node host-n2 (n2) is not available",
  });
});

test("log broker: does not wait for a dead node whose stream is still open", async (t) => {
  const scene = await twoNodeScene();
  const [agent1] = [scene.agent("n1"), scene.agent("n2")];
  await scene.addNode("n2", NodeStatus_State.DOWN);
  const reader = scene.read({ serviceIds: ["s"] });
  await agent1.answer((await agent1.awaitRequest(1)).id, "t1", [[1, "a"]]);
  await scene.sim.runUntil(() => reader.outcome !== undefined, 1_000, "the end");

  t.deepEqual(reader.texts, ["a"]);
  t.regex(String(reader.outcome), /node host-n2 \(n2\) is not available$/);
});

test("log broker: does not wait for a node that is down", async (t) => {
  const scene = await twoNodeScene();
  await scene.addNode("n1", NodeStatus_State.DOWN);
  await scene.addNode("n2", NodeStatus_State.DOWN);
  const before = scene.sim.nowMs;
  const reader = scene.read({ taskIds: ["t1"] });
  await scene.sim.runUntil(() => reader.outcome !== undefined, 5_000, "the end");

  t.regex(String(reader.outcome), /node host-n1 \(n1\) is not available$/);
  t.true(scene.sim.nowMs - before < 1_000);
});

test("log broker: a down node that is asked first does not hide the others' lines", async (t) => {
  const scene = await twoNodeScene();
  await scene.addNode("n1", NodeStatus_State.DOWN);
  const agent2 = scene.agent("n2");
  const reader = scene.read({ serviceIds: ["s"] });
  await agent2.answer((await agent2.awaitRequest(1)).id, "t2", [[1, "b"]]);
  await scene.sim.runUntil(() => reader.outcome !== undefined, 5_000, "the end");

  t.deepEqual(reader.texts, ["b"]);
});

test("log broker: an agent that connects shortly after the reader receives the request", async (t) => {
  const scene = await twoNodeScene();
  const reader = scene.read({ taskIds: ["t1"] });
  await scene.sim.advance(1_000);
  const agent1 = scene.agent("n1");
  await agent1.answer((await agent1.awaitRequest(1)).id, "t1", [[1, "a"]]);
  await scene.sim.runUntil(() => reader.outcome !== undefined, 5_000, "the end");

  t.is(reader.outcome, "end");
  t.deepEqual(reader.texts, ["a"]);
});

test("log broker: following a service includes new tasks on other nodes", async (t) => {
  const scene = await twoNodeScene();
  await scene.addNode("n3");
  const agent3 = scene.agent("n3");
  const agents = [scene.agent("n1"), scene.agent("n2")];
  const reader = scene.read({ serviceIds: ["s"] }, { follow: true });
  for (const agent of agents) await agent.awaitRequest(1);
  t.is(agent3.requests.length, 0);
  await scene.putTask("t3", "s", "n3");
  const { id, options } = await agent3.awaitRequest(1);
  await scene.sim.finish(agent3.publish().send(agent3.lines(id, "t3", [[1, "new"]])));
  await scene.sim.runUntil(() => reader.texts.length === 1, 1_000, "the line");

  t.true(options?.follow);
  t.deepEqual(reader.texts, ["new"]);
  reader.stop();
  await scene.sim.runUntil(() => agent3.closed.length === 1, 1_000, "the close");
  t.deepEqual(agent3.closed, [id]);
});

test("log broker: a reconnected node resumes without duplicate lines", async (t) => {
  const scene = await twoNodeScene();
  const agent1 = scene.agent("n1");
  const reader = scene.read({ taskIds: ["t1"] }, { follow: true, tail: -11 });
  const first = await agent1.awaitRequest(1);
  await scene.sim.finish(
    agent1.publish().send(
      agent1.lines(first.id, "t1", [
        [1, "a"],
        [2, "b"],
      ]),
    ),
  );
  await scene.sim.runUntil(() => reader.texts.length === 2, 1_000, "two lines");
  agent1.disconnect();
  await scene.sim.advance(500);
  agent1.connect();
  const second = await agent1.awaitRequest(2);
  t.not(second.id, first.id);
  t.is(second.options?.tail, 0);
  t.deepEqual(second.options?.since, { seconds: 2, nanos: 0 });
  await scene.sim.finish(
    agent1.publish().send(
      agent1.lines(second.id, "t1", [
        [2, "b"],
        [2, "c"],
        [3, "d"],
      ]),
    ),
  );
  await scene.sim.runUntil(() => reader.texts.length === 4, 1_000, "four lines");

  t.deepEqual(reader.texts, ["a", "b", "c", "d"]);
});

test("log broker: without follow, a reconnected node is asked for the same tail", async (t) => {
  const scene = await twoNodeScene();
  const agent1 = scene.agent("n1");
  scene.read({ taskIds: ["t1"] }, { tail: -11 });
  await agent1.awaitRequest(1);
  agent1.disconnect();
  await scene.sim.advance(500);
  agent1.connect();

  t.like((await agent1.awaitRequest(2)).options, { since: undefined, tail: -11 });
});

test("log broker: follow mode warns about a disconnected node and resumes when it returns", async (t) => {
  const scene = await twoNodeScene();
  const agent1 = scene.agent("n1");
  const reader = scene.read({ taskIds: ["t1"] }, { follow: true });
  await agent1.awaitRequest(1);
  agent1.disconnect();
  await scene.sim.runUntil(() => reader.messages.length === 1, 5_000, "the notice");

  t.is(reader.messages[0]?.stream, LogStream.LOG_STREAM_UNKNOWN);
  t.is(reader.messages[0]?.context?.taskId, "");
  t.deepEqual(reader.texts, [
    "warning: incomplete log stream: node host-n1 (n1) disconnected unexpectedly\n",
  ]);
  agent1.connect();
  const { id } = await agent1.awaitRequest(2);
  await scene.sim.finish(agent1.publish().send(agent1.lines(id, "t1", [[1, "back"]])));
  await scene.sim.runUntil(() => reader.messages.length === 2, 1_000, "the line");
  t.is(reader.texts[1], "back");
});

test("log broker: following a task ends after it completes and its output is read", async (t) => {
  const scene = await twoNodeScene();
  const agent1 = scene.agent("n1");
  const reader = scene.read({ taskIds: ["t1"] }, { follow: true });
  const first = await agent1.awaitRequest(1);
  await scene.sim.finish(agent1.publish().send(agent1.lines(first.id, "t1", [[1, "a"]])));
  await scene.putTask("t1", "s", "n1", TaskState.COMPLETE);
  const second = await agent1.awaitRequest(2);
  t.false(second.options?.follow);
  t.deepEqual(agent1.closed, [first.id]);
  await agent1.answer(second.id, "t1", [
    [1, "a"],
    [2, "z"],
  ]);
  await scene.sim.runUntil(() => reader.outcome !== undefined, 1_000, "the end");

  t.is(reader.outcome, "end");
  t.deepEqual(reader.texts, ["a", "z"]);
});

test("log broker: a slow reader applies backpressure to agents and loses no lines", async (t) => {
  const scene = await twoNodeScene();
  const agent1 = scene.agent("n1");
  const reader = scene.read({ taskIds: ["t1"] }, { follow: true });
  reader.paused = true;
  const { id } = await agent1.awaitRequest(1);
  const stream = agent1.publish();
  const total = 400;
  let sent = 0;
  const line = "x".repeat(16 * 1024);
  void (async () => {
    for (let at = 0; at < total; at++) {
      await stream.send(agent1.lines(id, "t1", [[at, line]]));
      sent++;
    }
  })();
  await scene.sim.advance(2_000);
  t.true(sent < total / 2, `${sent} messages were taken from the agent`);
  reader.paused = false;
  await scene.sim.runUntil(() => reader.messages.length === total, 60_000, "all of it");

  t.deepEqual(
    reader.messages.map(({ timestamp }) => timestamp?.seconds),
    Array.from({ length: total }, (_, at) => at),
  );
});

test("log broker: losing leadership fails readers and agents with unavailable", async (t) => {
  const scene = await twoNodeScene();
  const agent1 = scene.agent("n1");
  const reader = scene.read({ taskIds: ["t1"] }, { follow: true });
  await agent1.awaitRequest(1);
  scene.stepDown();
  await scene.sim.runUntil(
    () => reader.outcome !== undefined && agent1.outcome !== undefined,
    1_000,
    "both ends",
  );

  t.like(reader.outcome, { code: "unavailable" });
  t.like(agent1.outcome, { code: "unavailable" });
  const late = scene.read({ taskIds: ["t1"] });
  await scene.sim.runUntil(() => late.outcome !== undefined, 1_000, "the refusal");
  t.like(late.outcome, { code: "unavailable" });
});

test("log broker: rejects messages with a wrong subscription id or node id", async (t) => {
  const scene = await twoNodeScene();
  const [agent1, agent2] = [scene.agent("n1"), scene.agent("n2")];
  const reader = scene.read({ taskIds: ["t1"] }, { follow: true });
  const { id } = await agent1.awaitRequest(1);
  const attempts: readonly [unknown, string][] = [
    [agent2.lines(id, "t1", [[1, "x"]]), "unknown subscription ID"],
    [agent2.lines("", "t1", [[1, "x"]]), "missing subscription ID"],
    [agent2.lines("nonsense", "t1", [[1, "x"]]), "unknown subscription ID"],
  ];
  for (const [message, expected] of attempts) {
    const stream = agent2.publish();
    await scene.sim.finish(stream.send(message as never).catch(() => undefined));
    const error = await t.throwsAsync(scene.sim.finish(stream.finish()));
    t.is(error.message, expected);
  }
  const forged = agent1.publish();
  const { messages } = agent2.lines(id, "t1", [[1, "x"]]);
  await scene.sim.finish(forged.send(makePublishLogsMessage({ subscriptionId: id, messages })));
  const error = await t.throwsAsync(scene.sim.finish(forged.finish()));

  t.is(error.message, "invalid NodeID: expected=n1;received=n2");
  t.deepEqual(reader.texts, []);
});

test("log broker: rejects lines for another node's task or another service", async (t) => {
  const scene = await twoNodeScene();
  const agent = scene.agent("n1");
  const reader = scene.read({ serviceIds: ["s"] }, { follow: true });
  const { id } = await agent.awaitRequest(1);
  const ofService = (serviceId: string): unknown => {
    const { messages } = agent.lines(id, "t1", [[1, "forged"]]);
    const forged = messages.map((each) => ({ ...each, context: { ...each.context!, serviceId } }));
    return makePublishLogsMessage({ subscriptionId: id, messages: forged });
  };

  const refused = [
    [agent.lines(id, "t2", [[1, "forged"]]), /^Node n1 has no task t2 of service s/],
    [ofService("other"), /^Node n1 has no task t1 of service other/],
  ] as const;
  const [first] = refused;
  for (const [message, expected] of refused) {
    const { id: requestId } = message === first[0] ? { id } : await agent.awaitRequest(2);
    const stream = agent.publish();
    const sent = { ...(message as object), subscriptionId: requestId };
    await scene.sim.finish(stream.send(sent as never));
    const error = await t.throwsAsync(scene.sim.finish(stream.finish()));
    t.regex(error.message, expected);
    agent.disconnect();
    agent.connect();
  }
  t.deepEqual(reader.texts, []);
});

test("log broker: rejects an empty selector and unknown ids", async (t) => {
  const scene = await twoNodeScene();
  const cases = [
    [{}, "invalidArgument", /must not be empty/],
    [{ serviceIds: ["nope"] }, "notFound", /^service nope not found$/],
    [{ taskIds: ["nope"] }, "notFound", /^task nope not found$/],
    [{ nodeIds: ["nope"] }, "notFound", /^node nope not found$/],
  ] as const;
  for (const [selector, code, message] of cases) {
    const reader = scene.read(selector);
    await scene.sim.runUntil(() => reader.outcome !== undefined, 1_000, "the refusal");
    t.like(reader.outcome, { code });
    t.regex((reader.outcome as Error).message, message);
  }
});
