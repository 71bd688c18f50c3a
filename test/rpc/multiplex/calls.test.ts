import { getEventListeners } from "node:events";
import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import {
  makeHeartbeatResponse,
  makeSessionMessage,
  makeSessionRequest,
} from "../../../src/model/generated/types.ts";
import { forwardToLeader } from "../../../src/rpc/forward.ts";
import { CHUNK_BYTES, INITIAL_CREDIT } from "../../../src/rpc/multiplex/protocol.ts";
import { untilAborted } from "../../../src/system/async/deadline.ts";
import { serve, type CallContext, type Channel } from "../../../src/system/rpc.ts";
import { DispatcherService } from "../../../src/wire/generated/services.ts";
import { TurnCounter } from "../../support/turn-counter.ts";
import { listen, manager, never, until, worker } from "../lab.ts";
import { beat, heartbeat, openSession, session } from "../routes.ts";
import { dialMultiplexed } from "./lab.ts";

const { Heartbeat, Session } = DispatcherService;

async function readSession(channel: Channel, read: string[], sessionId = ""): Promise<void> {
  const request = makeSessionRequest({ sessionId });
  for await (const message of channel.serverStream(Session, request, { signal: never }))
    read.push(message.sessionId);
}

test("multiplex: calls share one stream, and concurrent ones get their own response", async (t) => {
  const metadata = new Set<object>();
  const echo = serve(Heartbeat, async ({ sessionId }, context) => {
    metadata.add(context.metadata);
    return makeHeartbeatResponse({ period: { seconds: Number(sessionId), nanos: 0 } });
  });
  const channel = dialMultiplexed(t, worker, (await listen(t, { routes: [echo] })).address);
  const numbers = Array.from({ length: 1000 }, (_, at) => at);

  const responses = await Promise.all(
    numbers.map((at) => channel.unary(Heartbeat, { sessionId: String(at) }, { signal: never })),
  );

  t.deepEqual(
    responses.map(({ period }) => period?.seconds),
    numbers,
  );
  t.is(metadata.size, 1, "each HTTP/2 stream has its own headers");
});

test("multiplex: requests and responses of any size arrive unchanged", async (t) => {
  const echo = serve(Session, async function* ({ sessionId }) {
    for (const each of [sessionId, sessionId.repeat(3), ""])
      yield makeSessionMessage({ sessionId: each });
  });
  const channel = dialMultiplexed(t, worker, (await listen(t, { routes: [echo] })).address);

  // The encoding adds three bytes.
  for (const length of [0, 1, ...[-4, -3, -2].map((more) => CHUNK_BYTES + more), 1 << 20]) {
    const text = Array.from({ length }, (_, at) => at % 7).join("");
    const read: string[] = [];
    await readSession(channel, read, text);
    t.true(read.join() === [text, text.repeat(3), ""].join(), `${length} bytes`);
  }
  await t.throwsAsync(readSession(channel, [], "x".repeat(5 << 20)), { message: /too large/ });
});

test("multiplex: a heartbeat overtakes a long message", async (t) => {
  const events: string[] = [];
  const long = serve(Session, async function* () {
    events.push("sending");
    yield makeSessionMessage({ sessionId: "x".repeat(32 << 20) });
  });
  const channel = dialMultiplexed(t, worker, (await listen(t, { routes: [long, beat] })).address);

  const reading = readSession(channel, []).then(() => events.push("long message"));
  await until(() => events.length > 0, "the message to be sent");
  await heartbeat(channel);
  events.push("heartbeat");
  await reading;

  t.deepEqual(events, ["sending", "heartbeat", "long message"]);
});

test("multiplex: a slow reader blocks only its own stream", async (t) => {
  let sentCount = 0;
  const endless = serve(Session, async function* () {
    for (;;) yield makeSessionMessage({ sessionId: String(++sentCount) });
  });
  const channel = dialMultiplexed(
    t,
    worker,
    (await listen(t, { routes: [endless, beat] })).address,
  );

  const stream = await openSession(channel);
  await until(() => sentCount >= INITIAL_CREDIT, "the credit to be used");
  for (let at = 0; at < 20; at++) await heartbeat(channel);
  t.is(sentCount, INITIAL_CREDIT);

  for (let at = 2; at < 100; at++) t.like((await stream.next()).value, { sessionId: String(at) });
});

test("multiplex: an error follows earlier messages, and a bug hides its details", async (t) => {
  const routes = [
    serve(Session, async function* () {
      yield makeSessionMessage({ sessionId: "s1" });
      throw new OperationalError("notFound", "gone", { reason: "unknownNode" });
    }),
    serve(Heartbeat, () => Promise.reject(new TypeError("a secret"))),
  ];
  const channel = dialMultiplexed(t, worker, (await listen(t, { routes })).address);
  const read: string[] = [];

  const error = await t.throwsAsync(readSession(channel, read));

  t.like(error, { code: "notFound", message: "gone", reason: "unknownNode" });
  t.deepEqual(read, ["s1"]);
  await t.throwsAsync(heartbeat(channel), { code: "internal", message: /^Internal error; see/ });
});

test("multiplex: a method works once its route is added", async (t) => {
  const { server, address } = await listen(t, { routes: [] });
  const channel = dialMultiplexed(t, worker, address);
  await t.throwsAsync(heartbeat(channel), { code: "unimplemented" });

  server.addRoutes([beat]);

  await t.notThrowsAsync(heartbeat(channel));
});

test("multiplex: an abort, an early return or a closed channel aborts the handler", async (t) => {
  let endedCount = 0;
  const waiting = serve(Session, async function* (_request, { signal }) {
    yield makeSessionMessage();
    await untilAborted(signal);
    endedCount++;
  });
  const channel = dialMultiplexed(t, worker, (await listen(t, { routes: [waiting] })).address);
  const controller = new AbortController();
  const aborted = await openSession(channel, controller.signal);
  const [left, open] = [await openSession(channel), await openSession(channel)];

  controller.abort();
  await t.throwsAsync(aborted.next(), { code: "cancelled" });
  await until(() => endedCount === 1, "the aborted handler");
  t.deepEqual(getEventListeners(controller.signal, "abort"), []);
  await left.return?.();
  await until(() => endedCount === 2, "the abandoned handler");
  channel.close();
  await t.throwsAsync(open.next(), { message: "The channel was closed" });
  await until(() => endedCount === 3, "the last handler");
});

test("multiplex: a follower forwards calls for their caller, and their cancellation", async (t) => {
  const contexts: CallContext[] = [];
  const waiting = serve(Session, async function* (_request, context) {
    contexts.push(context);
    yield makeSessionMessage();
    await untilAborted(context.signal);
  });
  const leader = dialMultiplexed(t, manager, (await listen(t, { routes: [waiting] })).address);
  const follower = await listen(t, { routes: forwardToLeader([session], () => leader) });

  const stream = await openSession(dialMultiplexed(t, worker, follower.address));
  t.like(contexts[0], { caller: { nodeId: "worker1" }, forwardedBy: "manager1" });

  await stream.return?.();
  await until(() => contexts[0]?.signal.aborted === true, "the leader's handler to be aborted");
});

test.serial("multiplex: a burst of calls is served over several turns", async (t) => {
  const served = new TurnCounter();
  const counting = serve(Heartbeat, async () => {
    served.add();
    return makeHeartbeatResponse();
  });
  const { address } = await listen(t, { routes: [counting] });
  const channels = Array.from({ length: 20 }, () => dialMultiplexed(t, worker, address));
  await Promise.all(channels.map((channel) => heartbeat(channel)));

  await Promise.all(channels.flatMap((each) => Array.from({ length: 100 }, () => heartbeat(each))));

  t.true(served.maxPerTurn <= (3 * 2000) / 8, String(served.maxPerTurn));
});
