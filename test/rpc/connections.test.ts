import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { constants } from "node:http2";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect as connectTcp } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect as connectTls, type TLSSocket } from "node:tls";
import { gzipSync } from "node:zlib";
import test, { type ExecutionContext } from "ava";
import { OperationalError, errorCodeOf } from "../../src/base/errors.ts";
import {
  NodeRole,
  makeGetRootCACertificateRequest,
  makeGetRootCACertificateResponse,
  makeHeartbeatRequest,
  makeHeartbeatResponse,
  makePublishLogsMessage,
  makePublishLogsResponse,
} from "../../src/model/generated/types.ts";
import { dialAnonymously } from "../../src/rpc/dialer.ts";
import type { Clock } from "../../src/system/clock.ts";
import type { Log } from "../../src/system/log.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { serve, type CallContext } from "../../src/system/rpc.ts";
import {
  CAService,
  DispatcherService,
  LogBrokerService,
} from "../../src/wire/generated/services.ts";
import { SILENT_LOG } from "../manager/support/test-store.ts";
import {
  certificates,
  credentials,
  dial,
  framed,
  listen,
  manager,
  never,
  rawCall,
  rawSession,
  root,
  until,
  worker,
} from "./lab.ts";
import { testNeeding } from "../support/requirements.ts";
import { beat, heartbeat, openSession, session } from "./routes.ts";

test("connections: are closed once the peer's certificate expires", async (t) => {
  let offsetMs = 0;
  const clock: Clock = { ...realClock, wallMs: () => Date.now() + offsetMs };
  const { address } = await listen(t, { routes: [beat, session], clock });
  const channel = dial(t, worker, address);
  const stream = await openSession(channel);

  offsetMs = 59 * 60_000;
  await heartbeat(channel);
  offsetMs = 61 * 60_000;

  await t.throwsAsync(heartbeat(channel), { instanceOf: OperationalError });
  t.is(errorCodeOf(await t.throwsAsync(stream.next() as Promise<unknown>)), "unavailable");
});

testNeeding("openssl")(
  "connections: a root change disconnects only peers that it does not verify",
  async (t) => {
    const next = await certificates.createRoot();
    const both = `${root.certificate}${next.certificate}`;
    const old = await credentials("old", NodeRole.WORKER, { trusts: both });
    const renewed = await credentials("new", NodeRole.WORKER, { trusts: both, signer: next });
    // Signed by the new root, which is cross-signed by the old one.
    const between = await credentials("between", NodeRole.WORKER, { trusts: both, signer: next });
    const crossed = { ...between, certificate: between.certificate + crossSign(t) };
    const { server, address } = await listen(t, {
      routes: [beat, session],
      credentials: { ...manager, root: both },
    });
    const channels = [old, renewed, crossed].map((from) => dial(t, from, address));
    const streams = await Promise.all(channels.map((channel) => openSession(channel)));
    const anonymous = dialAnonymously(address, both);
    t.teardown(() => anonymous.close());

    const asManager = await credentials("manager1", NodeRole.MANAGER, { signer: next });
    server.setCredentials({ ...asManager, root: both });
    for (const channel of channels) await heartbeat(channel);
    server.setCredentials({ ...asManager, root: next.certificate });

    const [oldStream, newStream, crossedStream] = streams;
    t.is(errorCodeOf(await t.throwsAsync(oldStream!.next() as Promise<unknown>)), "unavailable");
    await heartbeat(channels[1]!);
    await heartbeat(channels[2]!);
    const reconnected = await t.throwsAsync(heartbeat(channels[0]!), {
      instanceOf: OperationalError,
    });
    t.regex(reconnected.message, /not issued by this cluster's root/);
    for (const stream of [newStream, crossedStream]) await stream?.return?.();

    function crossSign(t: ExecutionContext): string {
      const folder = mkdtempSync(join(tmpdir(), "skein-rpc-"));
      t.teardown(() => rmSync(folder, { recursive: true, force: true }));
      const write = (name: string, text: string): string => {
        writeFileSync(join(folder, name), text);
        return join(folder, name);
      };
      const openssl = (...args: string[]): string =>
        execFileSync("openssl", args, { encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] });
      const request = openssl(
        "req",
        "-new",
        "-key",
        write("next.key", next.key),
        "-subj",
        "/CN=swarm-ca",
      );
      return openssl(
        ...["x509", "-req", "-days", "1", "-in", write("request", request), "-set_serial", "9"],
        ...["-extfile", write("extensions", "basicConstraints=critical,CA:TRUE\n")],
        ...["-CA", write("root", root.certificate), "-CAkey", write("root.key", root.key)],
      );
    }
  },
);

test("connections: TLS sessions are never resumed", async (t) => {
  const { server, address } = await listen(t, { routes: [beat] });
  const [host, port] = address.split(":");
  const connect = (earlier?: Buffer): Promise<{ socket: TLSSocket; tickets: Buffer[] }> =>
    new Promise((resolve, reject) => {
      const tickets: Buffer[] = [];
      const socket = connectTls({
        host,
        port: Number(port),
        ca: root.certificate,
        servername: "swarm-manager",
        cert: worker.certificate,
        key: worker.key,
        ALPNProtocols: ["h2"],
        ...(earlier && { session: earlier }),
      });
      t.teardown(() => socket.destroy());
      socket.on("session", (ticket: Buffer) => tickets.push(ticket));
      socket.once("data", () => resolve({ socket, tickets }));
      socket.once("error", reject);
    });
  const isResumed = async (): Promise<boolean> => {
    const { socket, tickets } = await connect();
    const again = await connect(tickets[0] ?? socket.getSession());
    return again.socket.isSessionReused();
  };

  t.false(await isResumed());
  server.setCredentials(await credentials("manager1", NodeRole.MANAGER));
  t.false(await isResumed(), "after the server's certificate was renewed");
});

test("connections: anonymous peers have tighter size and stream limits than members", async (t) => {
  const certificate = new Uint8Array(20 * 1024 * 1024);
  const { address } = await listen(t, {
    routes: [
      beat,
      serve(CAService.GetRootCACertificate, async () =>
        makeGetRootCACertificateResponse({ certificate }),
      ),
    ],
  });
  const [anonymous, member] = [rawSession(t, address), rawSession(t, address, worker)];
  const path = CAService.GetRootCACertificate.path;
  const large = framed(Buffer.alloc(300 * 1024));

  t.is((await rawCall(anonymous, path, large)).status, "8");
  t.not((await rawCall(member, path, large)).status, "8");
  t.is(anonymous.remoteSettings.maxConcurrentStreams, 16);
  t.true((member.remoteSettings.maxConcurrentStreams ?? Infinity) > 1000);

  const response = await dial(t, worker, address).unary(
    CAService.GetRootCACertificate,
    makeGetRootCACertificateRequest(),
    { signal: never },
  );
  t.is(response.certificate.length, certificate.length);
});

test("connections: the server survives invalid TLS, HTTP/2 and gRPC", async (t) => {
  const { address } = await listen(t, { routes: [beat] });
  const [host, port] = address.split(":") as [string, string];
  const garbage = Buffer.from(Array.from({ length: 2000 }, (_, index) => (index * 37) & 0xff));
  const closed = (socket: NodeJS.EventEmitter): Promise<unknown> =>
    new Promise((resolve) => socket.on("error", () => undefined).once("close", resolve));

  for (const text of [garbage, Buffer.from("GET / HTTP/1.1\r\n\r\n")]) {
    const plain = connectTcp(Number(port), host, () => plain.write(text));
    await closed(plain.resume());
    const tls = connectTls(
      { host, port: Number(port), rejectUnauthorized: false, ALPNProtocols: ["h2"] },
      () => tls.write(text),
    );
    await closed(tls.resume());
  }
  const gone = connectTcp(Number(port), host, () => gone.resetAndDestroy());
  await closed(gone);
  const raw = rawSession(t, address, worker);
  const status = async (body: Buffer, headers = {}): Promise<string> =>
    (await rawCall(raw, DispatcherService.Heartbeat.path, body, headers)).status;
  t.not(await status(Buffer.alloc(0)), "0");
  t.not(await status(framed(Buffer.from("not gzip"), 1), { "grpc-encoding": "gzip" }), "0");
  t.not(await status(framed(Buffer.alloc(0), 1), { "grpc-encoding": "unheard-of" }), "0");
  const bomb = framed(gzipSync(Buffer.alloc(8 * 1024 * 1024)), 1);
  t.is(await status(bomb, { "grpc-encoding": "gzip" }), "8");

  await t.notThrowsAsync(heartbeat(dial(t, worker, address)));
});

test("connections: malformed stream messages yield INVALID_ARGUMENT", async (t) => {
  const routes = [
    session,
    serve(LogBrokerService.PublishLogs, async (messages) => {
      for await (const _message of messages);
      return makePublishLogsResponse();
    }),
  ];
  const { address } = await listen(t, { routes });
  const raw = rawSession(t, address, worker);
  const malformed = framed(Buffer.from([0x0a, 0xff, 0xff, 0xff, 0x7f]));

  for (const { method } of routes) {
    const { status, message } = await rawCall(raw, method.path, malformed);
    t.is(status, "3", method.path);
    t.regex(message, /^Malformed /);
  }
  const fine = framed(LogBrokerService.PublishLogs.request.encode(makePublishLogsMessage()));
  const path = LogBrokerService.PublishLogs.path;
  t.is((await rawCall(raw, path, Buffer.concat([fine, malformed]))).status, "3");
  t.is((await rawCall(raw, path, Buffer.concat([fine, fine]))).status, "0");
});

test("connections: the client's deadline aborts the handler", async (t) => {
  const seen: CallContext[] = [];
  const slow = serve(DispatcherService.Heartbeat, async (_request, context) => {
    seen.push(context);
    await realClock.sleep(600_000, context.signal);
    return makeHeartbeatResponse();
  });
  const { address } = await listen(t, { routes: [slow] });
  const body = framed(DispatcherService.Heartbeat.request.encode(makeHeartbeatRequest()));

  const { status } = await rawCall(rawSession(t, address, worker), slow.method.path, body, {
    "grpc-timeout": "100m",
  });

  t.is(status, "4");
  await until(() => seen[0]?.signal.aborted === true, "the handler's signal");
});

/** Returns a clock whose timers of this length end only when the test calls them. */
function holdingTimers(heldMs: number): { clock: Clock; waits: (() => void)[] } {
  const waits: (() => void)[] = [];
  const after: Clock["after"] = (ms, wake) =>
    ms === heldMs ? (waits.push(wake), () => undefined) : realClock.after(ms, wake);
  return { clock: { ...realClock, after }, waits };
}

test("stopping: ends streams, drains unary calls and aborts stuck ones", async (t) => {
  let letFinish: () => void = () => undefined;
  const mayFinish = new Promise<void>((resolve) => (letFinish = resolve));
  const stuck: CallContext[] = [];
  const routes = [
    session,
    serve(DispatcherService.Heartbeat, async ({ sessionId }, context) => {
      if (sessionId === "stuck") {
        stuck.push(context);
        await realClock.sleep(600_000, context.signal);
      } else await mayFinish;
      return makeHeartbeatResponse({ period: { seconds: 7, nanos: 0 } });
    }),
  ];
  const { clock, waits: graceTimers } = holdingTimers(1000);
  const { server, address } = await listen(t, { routes, clock });
  const channel = dial(t, worker, address);
  const stream = await openSession(channel);
  const call = (sessionId: string): Promise<unknown> =>
    channel.unary(DispatcherService.Heartbeat, makeHeartbeatRequest({ sessionId }), {
      signal: never,
    });
  const finishing = call("finishes");
  const aborted = t.throwsAsync(call("stuck"), { instanceOf: OperationalError });
  await until(() => stuck.length === 1, "the calls");

  const closed = server.close();

  const error = await t.throwsAsync(stream.next() as Promise<unknown>);
  t.is(errorCodeOf(error), "unavailable");
  t.is(error?.message, "The manager is stopping");
  letFinish();
  t.like(await finishing, { period: { seconds: 7 } });
  t.false(stuck[0]?.signal.aborted);
  graceTimers[0]?.();
  t.is(errorCodeOf(await aborted), "unavailable");
  await closed;
  t.true(stuck[0]?.signal.aborted);
  const again = await listen(t, { routes: [beat] }, address);
  await t.notThrowsAsync(heartbeat(dial(t, worker, again.address)));
});

test("stopping: a connection without a handshake does not block shutdown", async (t) => {
  const handshakeErrors: unknown[] = [];
  const log: Log = {
    ...SILENT_LOG,
    debug: (_, fields) => handshakeErrors.push((fields?.error as NodeJS.ErrnoException).code),
  };
  const graceTimers: (() => void)[] = [];
  const clock: Clock = {
    ...realClock,
    after: (ms, wake) => {
      if (ms === 1000) graceTimers.push(wake);
      return realClock.after(ms, wake);
    },
  };
  const { server, address } = await listen(t, { routes: [beat], clock, log });
  const [host, port] = address.split(":") as [string, string];
  const silent = connectTcp(Number(port), host);
  t.teardown(() => silent.destroy());
  await new Promise((resolve) => silent.once("connect", resolve));
  await heartbeat(dial(t, worker, address));

  const closed = server.close();
  t.is(graceTimers.length, 1);
  graceTimers[0]?.();
  await Promise.all([closed, once(silent.resume(), "close")]);

  t.false(handshakeErrors.includes("ERR_TLS_HANDSHAKE_TIMEOUT"));
});

test("connections: are closed after a failed handshake or if no data follows the handshake", async (t) => {
  const { clock, waits } = holdingTimers(15_000);
  const { address } = await listen(t, { routes: [beat], clock });
  const [host, port] = address.split(":") as [string, string];
  const closed = (socket: NodeJS.EventEmitter): Promise<unknown> =>
    new Promise((resolve) => socket.on("error", () => undefined).once("close", resolve));

  const plain = connectTcp(Number(port), host);
  plain.write("no TLS at all, and more than a record's head");
  await closed(plain.resume());

  const busy = dial(t, worker, address);
  await heartbeat(busy);
  const silent = connectTls({ host, port: Number(port), rejectUnauthorized: false });
  await until(() => waits.length === 2, "both connections");
  for (const wake of waits) wake();
  await closed(silent.resume());
  await t.notThrowsAsync(heartbeat(busy));
});

test("connections: the limit of 256 per address applies only to anonymous peers", async (t) => {
  const { address } = await listen(t, { routes: [beat] });
  const [host, port] = address.split(":") as [string, string];
  let closedCount = 0;
  const sockets = Array.from({ length: 260 }, () =>
    connectTcp(Number(port), host)
      .on("error", () => undefined)
      .on("close", () => closedCount++)
      .resume(),
  );
  t.teardown(() => sockets.forEach((socket) => socket.destroy()));
  await until(() => closedCount === 4, "the connections beyond the limit to close");

  // Members count against the limit only until their handshake completes.
  for (const socket of sockets.filter(({ destroyed }) => !destroyed).slice(0, 2)) socket.destroy();
  await until(() => closedCount === 6, "room for a handshake");
  for (let count = 0; count < 5; count++) {
    await t.notThrowsAsync(heartbeat(dial(t, worker, address)));
  }
});

test("connections: the server survives calls cancelled before dispatch", async (t) => {
  const { address } = await listen(t, { routes: [beat] });
  for (let session = 0; session < 10; session++) {
    const raw = rawSession(t, address);
    await new Promise((ready) => raw.once("remoteSettings", ready));
    const calls = Array.from({ length: 60 }, () => {
      const call = raw.request({
        ":method": "POST",
        ":path": "/unknown",
        te: "trailers",
        "content-type": "application/grpc",
      });
      call.on("error", () => undefined).write(Buffer.alloc(5));
      return call;
    });
    await realClock.sleep(20, never);
    for (const call of calls) call.close(constants.NGHTTP2_CANCEL);
    await Promise.all(
      calls.map(async (call) => {
        if (!call.closed) await once(call, "close");
      }),
    );
    raw.destroy();
  }
  await t.notThrowsAsync(heartbeat(dial(t, worker, address)));
});
