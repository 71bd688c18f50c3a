import { once } from "node:events";
import type { Settings } from "node:http2";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import test, { type ExecutionContext } from "ava";
import {
  makeHeartbeatResponse,
  makeVolumeChunk,
  makeVolumeReply,
} from "../../src/model/generated/types.ts";
import { newestClusterOnly } from "../../src/node/lifecycle/newest-cluster.ts";
import { grpcDialer } from "../../src/rpc/dialer.ts";
import { growthPercent } from "../../src/system/real/heap-room.ts";
import { quietPollMs, MIN_WINDOW_BYTES, windowFor } from "../../src/rpc/pace-window.ts";
import { splitAddress } from "../../src/rpc/server.ts";
import { BULK_WINDOW_BYTES, WINDOW_HEADER } from "../../src/rpc/windows.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { serve, type Channel, type Route } from "../../src/system/rpc.ts";
import { VolumeReplyCodec } from "../../src/wire/generated/codecs.ts";
import { DispatcherService, VolumeOrdersService } from "../../src/wire/generated/services.ts";
import { dial, framed, listen, never, rawSession, until, worker } from "./lab.ts";
import { heartbeat } from "./routes.ts";

const { Fetch, Reply } = VolumeOrdersService;
const CHUNK = makeVolumeChunk({ data: new Uint8Array(256 << 10).fill(7) });
const BURST_CHUNKS = 60;
/** Long enough for the window to shrink to its minimum. */
const QUIET_MS = 1500;

/** Routes that note the address of each call's connection. */
function notingRoutes(addresses: string[]): readonly Route[] {
  return [
    serve(DispatcherService.Heartbeat, async (_request, { remoteAddress }) => {
      addresses.push(remoteAddress);
      return makeHeartbeatResponse();
    }),
    serve(Fetch, async function* (_request, { remoteAddress }) {
      addresses.push(remoteAddress);
      yield CHUNK;
    }),
  ];
}

async function fetchedBytes(channel: Channel): Promise<number> {
  let bytes = 0;
  for await (const { data } of channel.serverStream(Fetch, { orderId: "" }, { signal: never }))
    bytes += data.length;
  return bytes;
}

async function* twoBursts(): AsyncGenerator<typeof CHUNK> {
  for (let count = 0; count < 2 * BURST_CHUNKS; count++) {
    if (count === BURST_CHUNKS) await realClock.sleep(QUIET_MS, never);
    yield CHUNK;
  }
}

/** Relays connections to `address`. Each direction takes `link.delayMs`, which may only grow. */
async function delayed(
  t: ExecutionContext,
  address: string,
  link: { readonly delayMs: number },
): Promise<string> {
  const relay = (from: Socket, to: Socket): void => {
    from.on("data", (data) => realClock.after(link.delayMs, () => void to.write(data)));
    from.on("error", () => undefined).on("close", () => to.destroy());
  };
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ ...splitAddress(address), noDelay: true });
    relay(near, far);
    relay(far, near);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test("bulk streams: they share a connection that carries no heartbeats, and close with the channel", async (t) => {
  const addresses: string[] = [];
  const channel = dial(t, worker, (await listen(t, { routes: notingRoutes(addresses) })).address);
  await heartbeat(channel);
  await fetchedBytes(channel);
  await fetchedBytes(channel);
  t.not(addresses[0], addresses[1]);
  t.is(addresses[1], addresses[2]);

  channel.close();
  await t.throwsAsync(fetchedBytes(channel), { message: "The channel was closed" });
});

test("bulk streams: an agent's bulk channel needs only one connection", async (t) => {
  const addresses: string[] = [];
  const { address } = await listen(t, { routes: notingRoutes(addresses) });
  const deps = {
    dialer: grpcDialer(() => worker),
    seenEpoch: () => 0,
    onEpoch: async () => undefined,
  };
  const channel = newestClusterOnly(deps).certified(address, { isBulk: true });
  t.teardown(() => channel.close());
  await heartbeat(channel);
  await fetchedBytes(channel);
  t.is(addresses[0], addresses[1]);
});

test("bulk streams: a server starts with a small window, however much the client asks for", async (t) => {
  const session = rawSession(t, (await listen(t, { routes: [] })).address, worker);
  await once(session, "remoteSettings");
  session
    .request({ ":method": "POST", ":path": Reply.path, [WINDOW_HEADER]: String(2 ** 40) })
    .on("error", () => undefined);
  const [settings] = (await once(session, "remoteSettings")) as [Settings];
  t.is(settings.initialWindowSize, MIN_WINDOW_BYTES);
});

test("bulk streams: both directions continue after a pause has shrunk the window", async (t) => {
  let receivedBytes = 0;
  const receive = serve(Reply, async (replies) => {
    for await (const { chunk } of replies) receivedBytes += chunk?.data.length ?? 0;
    return {};
  });
  const { address } = await listen(t, { routes: [serve(Fetch, twoBursts), receive] });
  const channel = dial(t, worker, address);
  const totalBytes = 2 * BURST_CHUNKS * CHUNK.data.length;
  t.is(await fetchedBytes(channel), totalBytes);

  const stream = channel.clientStream(Reply, { signal: never });
  for await (const chunk of twoBursts()) await stream.send(makeVolumeReply({ chunk }));
  await stream.finish();
  t.is(receivedBytes, totalBytes);
});

test("bulk streams: the window grows to its limit on a path that has become longer, and shrinks after the transfer", async (t) => {
  const receive = serve(Reply, async (replies) => {
    for await (const _ of replies);
    return {};
  });
  const link = { delayMs: 0 };
  const limit = 3 * MIN_WINDOW_BYTES;
  const { address } = await listen(t, { routes: [receive] });
  const session = rawSession(t, await delayed(t, address, link), worker);
  const windows: number[] = [];
  session.on("remoteSettings", ({ initialWindowSize: bytes = 0 }: Settings) => windows.push(bytes));
  const stream = session.request({
    ":method": "POST",
    ":path": Reply.path,
    "content-type": "application/grpc",
    [WINDOW_HEADER]: String(limit),
  });
  stream.on("error", () => undefined);
  await until(() => windows.includes(MIN_WINDOW_BYTES), "the first window");
  await new Promise((resolve) => session.ping(resolve));

  link.delayMs = 100;
  const message = framed(VolumeReplyCodec.encode(makeVolumeReply({ chunk: CHUNK })));
  const send = (): void => {
    if (!windows.includes(limit) && !stream.destroyed) stream.write(message, send);
  };
  send();

  await until(() => windows.includes(limit), "the widest window");
  await until(() => windows.at(-1) === MIN_WINDOW_BYTES, "the narrow window");
  t.is(Math.max(...windows), limit);
});

test("windowFor: reaches its limit on a fast path, and queues at most a quarter of a second on a slow one", (t) => {
  const at = (bytesPerMs: number, lastPingMs = 80): number =>
    windowFor({ bytesPerMs: [bytesPerMs], fastestPingMs: 80, lastPingMs }, BULK_WINDOW_BYTES);
  t.is(at(0), MIN_WINDOW_BYTES);
  t.is(at(18_000), BULK_WINDOW_BYTES);
  t.true(at(2500) / 2500 - 80 < 250);
  t.true(at(2500, 300) < at(2500));
});

test("growthPercent: only a transfer beside a small heap changes V8's limit", (t) => {
  t.is(growthPercent(40 << 20, 32 << 20), 200);
  t.is(growthPercent(1 << 20, 32 << 20), 0);
  t.is(growthPercent(40 << 20, 500 << 20), 0);
});

test("quietPollMs: connections that opened at different times check at the same instant", (t) => {
  for (const nowMs of [800, 999, 1000, 1003, 1200]) t.is(nowMs + quietPollMs(nowMs), 1500);
});
