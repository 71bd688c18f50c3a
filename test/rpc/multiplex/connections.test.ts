import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { pipeline } from "node:stream";
import { promisify } from "node:util";
import grpc from "@grpc/grpc-js";
import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import {
  NodeRole,
  makeCallStart,
  makeHeartbeatResponse,
  makeSessionMessage,
  type RequestFrame,
} from "../../../src/model/generated/types.ts";
import { MULTIPLEX_PATH, REQUESTS, RESPONSES } from "../../../src/rpc/multiplex/protocol.ts";
import { Wake } from "../../../src/system/async/wake.ts";
import type { Clock } from "../../../src/system/clock.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { serve } from "../../../src/system/rpc.ts";
import { SessionMessageCodec } from "../../../src/wire/generated/codecs.ts";
import { ControlService, DispatcherService } from "../../../src/wire/generated/services.ts";
import { asBuffer } from "../../../src/wire/runtime.ts";
import { certificates, credentials, framed, listen, manager, never } from "../lab.ts";
import { rawCall, rawSession, root, until, worker } from "../lab.ts";
import { beat, heartbeat, openSession, session } from "../routes.ts";
import { dialMultiplexed } from "./lab.ts";

const { Heartbeat, Session } = DispatcherService;
const DENIED = { code: "permissionDenied" };

const startOf = (callId: number, path: string): RequestFrame => ({
  callId,
  call: makeCallStart({ path }),
});
const bodyOf = (...frames: RequestFrame[]): Buffer => framed(REQUESTS.encode({ frames }));

test("multiplex: against a manager without the service, each call runs once on its own", async (t) => {
  const server = new grpc.Server();
  let beatCount = 0;
  const onBeat: grpc.handleUnaryCall<Buffer, Buffer> = (_call, respond) => {
    beatCount++;
    respond(null, Buffer.alloc(0));
  };
  const onSession: grpc.handleServerStreamingCall<Buffer, Uint8Array> = (call) =>
    call.write(SessionMessageCodec.encode(makeSessionMessage()));
  server.register(Heartbeat.path, onBeat, asBuffer, asBuffer, "unary");
  server.register(Session.path, onSession, asBuffer, asBuffer, "serverStream");
  const pair = {
    private_key: Buffer.from(manager.key),
    cert_chain: Buffer.from(manager.certificate),
  };
  const tls = grpc.ServerCredentials.createSsl(Buffer.from(root.certificate), [pair], true);
  const port = await promisify(server.bindAsync.bind(server))("127.0.0.1:0", tls);
  t.teardown(() => server.forceShutdown());
  const channel = dialMultiplexed(t, worker, `127.0.0.1:${port}`);

  await Promise.all([heartbeat(channel), openSession(channel), heartbeat(channel)]);
  await heartbeat(channel);

  t.is(beatCount, 3);
});

test("multiplex: authorizes each call, and ends the streams of a removed node", async (t) => {
  let isRemoved = false;
  const { server, address } = await listen(t, {
    routes: [beat, session],
    isRemoved: () => isRemoved,
  });
  const channel = dialMultiplexed(t, worker, address);
  const stream = await openSession(channel);
  const metadata = { forwarded_cert: "true" };
  const forwarded = channel.unary(Heartbeat, { sessionId: "" }, { signal: never, metadata });
  await t.throwsAsync(forwarded, { message: /only a manager may forward/ });

  isRemoved = true;
  server.recheckCalls();

  t.like(await t.throwsAsync(stream.next()), { ...DENIED, reason: "nodeRemoved" });
  await t.throwsAsync(heartbeat(channel), { ...DENIED, message: new RegExp(MULTIPLEX_PATH) });
});

test("multiplex: certificates of another cluster or root are refused with the cause", async (t) => {
  const { address } = await listen(t, { routes: [beat] });
  const foreign = await credentials("w2", NodeRole.WORKER, { organization: "other" });
  const signer = await certificates.createRoot();
  const unsigned = await credentials("w3", NodeRole.WORKER, { signer });

  await t.throwsAsync(heartbeat(dialMultiplexed(t, foreign, address)), {
    message: /belongs to another cluster/,
  });
  await t.throwsAsync(heartbeat(dialMultiplexed(t, unsigned, address)), {
    message: /not issued by this cluster's root/,
  });
});

test("multiplex: a worker cannot reach a method for managers", async (t) => {
  const list = serve(ControlService.ListNodes, async () => ({ nodes: [] }));
  const { address } = await listen(t, { routes: [list] });
  const headers = { ":method": "POST", "content-type": "application/grpc" };
  const stream = rawSession(t, address, worker).request({ ":path": MULTIPLEX_PATH, ...headers });
  stream.on("error", () => undefined).write(bodyOf(startOf(1, list.method.path)));

  let received = Buffer.alloc(0);
  stream.on("data", (chunk: Buffer) => (received = Buffer.concat([received, chunk])));
  await until(() => received.length > 5, "the response");

  const [frame] = RESPONSES.decode(received.subarray(5)).frames;
  t.is(frame?.status?.code, grpc.status.PERMISSION_DENIED);
});

test("multiplex: a malformed frame, a repeated call id or too many frames end only that stream", async (t) => {
  const { address } = await listen(t, { routes: [beat, session] });
  const raw = rawSession(t, address, worker);

  const malformed = await rawCall(raw, MULTIPLEX_PATH, framed(Uint8Array.of(0x0a, 0x7f)));
  const twice = bodyOf(startOf(1, Session.path), startOf(1, Session.path));

  t.regex(malformed.message, /^Malformed RequestFrames/);
  t.is((await rawCall(raw, MULTIPLEX_PATH, twice)).message, "The call id 1 is already in use");
  const many = bodyOf(...Array.from({ length: 1025 }, (_, at) => startOf(at, Heartbeat.path)));
  t.regex((await rawCall(raw, MULTIPLEX_PATH, many)).message, /1025 frames, and at most 1024/);
  t.is((await rawCall(raw, Heartbeat.path, framed(new Uint8Array()))).status, "0");
});

test("multiplex: the connection is closed once the certificate expires", async (t) => {
  let offsetMs = 0;
  const clock = { ...realClock, wallMs: () => Date.now() + offsetMs };
  const { address } = await listen(t, { routes: [beat, session], clock });
  const channel = dialMultiplexed(t, worker, address);
  const stream = await openSession(channel);

  offsetMs = 61 * 60_000;

  await t.throwsAsync(heartbeat(channel), { instanceOf: OperationalError });
  await t.throwsAsync(stream.next(), { code: "unavailable" });
});

test("multiplex: new calls use a renewed certificate, and open streams continue", async (t) => {
  const callers: (string | undefined)[] = [];
  const recording = serve(Heartbeat, async (_request, { caller }) => {
    callers.push(caller?.nodeId);
    return makeHeartbeatResponse();
  });
  const next = new Wake();
  const twice = serve(Session, async function* () {
    yield makeSessionMessage();
    await next.wait();
    yield makeSessionMessage({ sessionId: "second" });
  });
  const { address } = await listen(t, { routes: [recording, twice] });
  let current = await credentials("before", NodeRole.WORKER);
  const channel = dialMultiplexed(t, () => current, address);
  await heartbeat(channel);
  const stream = await openSession(channel);

  current = await credentials("after", NodeRole.WORKER);
  await heartbeat(channel);
  next.set();

  t.deepEqual(callers, ["before", "after"]);
  t.like((await stream.next()).value, { sessionId: "second" });
});

test("multiplex: a stopping server ends streams and drains unary calls", async (t) => {
  const respond = new Wake();
  let isCalled = false;
  const slow = serve(Heartbeat, async () => {
    isCalled = true;
    await respond.wait();
    return makeHeartbeatResponse();
  });
  // The grace period never ends.
  const after: Clock["after"] = (ms, wake) => (ms > 0 ? () => undefined : realClock.after(0, wake));
  const { server, address } = await listen(t, {
    routes: [slow, session],
    clock: { ...realClock, after },
  });
  const channel = dialMultiplexed(t, worker, address);
  const stream = await openSession(channel);
  const pending = heartbeat(channel);
  await until(() => isCalled, "the call to arrive");

  const closed = server.close();
  await t.throwsAsync(stream.next(), { message: "The manager is stopping" });
  respond.set();

  await t.notThrowsAsync(pending);
  await closed;
});

test("multiplex: a stuck unary call is aborted before the server has closed", async (t) => {
  const signals: AbortSignal[] = [];
  const stuck = serve(Heartbeat, async (_request, { signal }) => {
    signals.push(signal);
    await realClock.sleep(600_000, signal);
    return makeHeartbeatResponse();
  });
  const { server, address } = await listen(t, { routes: [stuck] });
  const failed = t.throwsAsync(heartbeat(dialMultiplexed(t, worker, address)));
  await until(() => signals.length === 1, "the call to arrive");

  await server.close();

  t.true(signals[0]?.aborted);
  await failed;
});

test("multiplex: a channel names an unreachable peer, and recovers when it returns", async (t) => {
  const { server, address } = await listen(t, { routes: [beat] });
  const channel = dialMultiplexed(t, worker, address);
  await heartbeat(channel);
  await server.close();
  await heartbeat(channel).catch(() => undefined); // May still use the ending stream.
  await t.throwsAsync(heartbeat(channel), { message: new RegExp(`^Cannot reach ${address}`) });

  await listen(t, { routes: [beat] }, address);

  while (!(await heartbeat(channel).catch(() => false))) await realClock.sleep(20, never);
});

test("multiplex: a call that is cancelled while connecting never reaches its handler", async (t) => {
  const sessionIds: string[] = [];
  const recording = serve(Heartbeat, async ({ sessionId }) => {
    sessionIds.push(sessionId);
    return makeHeartbeatResponse();
  });
  const { server } = await listen(t, { routes: [recording] });
  const proxy = createServer().listen(0, "127.0.0.1");
  t.teardown(() => void proxy.close());
  await once(proxy, "listening");
  const channel = dialMultiplexed(t, worker, `127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  const controller = new AbortController();
  const abandoned = channel.unary(Heartbeat, { sessionId: "abandoned" }, controller);
  const [client] = (await once(proxy, "connection")) as [Socket];

  controller.abort();
  await t.throwsAsync(abandoned, { code: "cancelled" });
  pipeline(client, connect(server.port, "127.0.0.1"), client, () => undefined);
  await channel.unary(Heartbeat, { sessionId: "wanted" }, { signal: never });

  t.deepEqual(sessionIds, ["wanted"]);
});
