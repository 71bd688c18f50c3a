import { once } from "node:events";
import { connect, type Socket } from "node:net";
import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import type { GossipListener, GossipPort } from "../../../src/system/gossip-port.ts";
import { gossipSockets } from "../../../src/system/real/gossip-sockets.ts";
import { reservePort } from "../../support/addresses.ts";
import { replaceDelays } from "../../support/timers.ts";

const NEVER = new AbortController().signal;

async function open(listener: Partial<GossipListener>): Promise<[GossipPort, number]> {
  const port = await reservePort();
  const handlers = { packet: () => undefined, message: () => undefined, ...listener };
  return [await gossipSockets.open({ host: "127.0.0.1", port }, handlers), port];
}

function message(body: string): Uint8Array {
  const head = Buffer.alloc(5);
  head[0] = 10;
  head.writeUInt32BE(body.length, 1);
  return Buffer.concat([head, Buffer.from(body)]);
}

test("gossip sockets: deliver packets, stream messages and responses", async (t) => {
  const receivedPacket = new Promise<string>((resolve) => {
    void open({
      packet: (packet, { host }) => resolve(`${Buffer.from(packet).toString()} from ${host}`),
      message: (request) => message(`${Buffer.from(request.subarray(5)).toString()} yes`),
    }).then(async ([server, port]) => {
      const [client] = await open({});
      const to = { host: "127.0.0.1", port };
      client.send(to, Buffer.from("hello"));
      const response = await client.exchange(to, message("is it?"), NEVER);
      t.is(Buffer.from(response.subarray(5)).toString(), "is it? yes");
      await client.close();
      await server.close();
    });
  });

  t.is(await receivedPacket, "hello from 127.0.0.1");
});

test("gossip sockets: a packet sent just before closing is delivered", async (t) => {
  let onPacket = (): void => undefined;
  const received = new Promise<void>((resolve) => (onPacket = resolve));
  const [server, port] = await open({ packet: onPacket });
  const [client] = await open({});
  client.send({ host: "127.0.0.1", port }, Buffer.from("leaving"));
  await client.close();
  await t.notThrowsAsync(received);
  await server.close();
});

test("gossip sockets: a packet to port 0 is dropped", async (t) => {
  const [client] = await open({});
  t.notThrows(() => client.send({ host: "127.0.0.1", port: 0 }, Buffer.from("an answer")));
  await client.close();
});

test("gossip sockets: opening a port in use fails without leaking a socket", async (t) => {
  const [first, port] = await open({});
  const at = { host: "127.0.0.1", port };
  const listener = { packet: () => undefined, message: () => undefined };
  const error = await t.throwsAsync(gossipSockets.open(at, listener));
  t.true(error instanceof OperationalError);
  await first.close();
  const second = await gossipSockets.open(at, listener);
  await second.close();
});

test("gossip sockets: an exchange fails on a refused connection or a missing response", async (t) => {
  const [client] = await open({});
  await t.throwsAsync(client.exchange({ host: "127.0.0.1", port: 1 }, message("a"), NEVER), {
    message: /ECONNREFUSED/,
  });
  const [silent, port] = await open({ message: () => undefined });
  await t.throwsAsync(client.exchange({ host: "127.0.0.1", port }, message("a"), NEVER));
  await client.close();
  await silent.close();
});

test("gossip sockets: an invalid type or length in the header closes the connection", async (t) => {
  let count = 0;
  const message = (): undefined => {
    count++;
  };
  const [server, port] = await open({ message });
  for (const head of [
    [9, 0, 0, 0, 1, 1],
    [10, 255, 255, 255, 255, 1],
    [10, 0, 0, 0, 0, 1],
  ]) {
    const stream = connect({ host: "127.0.0.1", port });
    stream.on("error", () => undefined);
    stream.write(Uint8Array.from(head));
    await once(stream, "close");
  }

  t.is(count, 0);
  await server.close();
});

test("gossip sockets: accept messages of up to 20 MiB, at most two concurrently", async (t) => {
  const [server, port] = await open({ message: (request) => request });
  const to = { host: "127.0.0.1", port };
  const [client] = await open({});
  const body = "x".repeat(20 * 2 ** 20 - 1);
  t.is((await client.exchange(to, message(body), NEVER)).length, body.length + 5);

  const begin = async (): Promise<Socket> => {
    const stream = connect(to);
    stream.on("error", () => undefined);
    stream.resume();
    stream.write(message(body).subarray(0, 100));
    await once(stream, "connect");
    return stream;
  };
  const unfinished = [await begin(), await begin(), await begin()];
  // The third large message is rejected, but small messages are still accepted.
  await Promise.race(unfinished.map((stream) => once(stream, "close")));
  t.is((await client.exchange(to, message("small"), NEVER)).length, 10);
  for (const stream of unfinished) stream.destroy();
  await client.close();
  await server.close();
});

test.serial("gossip sockets: close does not wait for an incomplete message", async (t) => {
  // Without the stream timeout, only `close` can end the connection.
  replaceDelays(t, (ms) => (ms >= 1_000 ? 3_600_000 : ms));
  t.timeout(60_000, "close waited for the stream timeout");
  const [server, port] = await open({});
  const slow = connect({ host: "127.0.0.1", port });
  await once(slow, "connect");
  slow.on("error", () => undefined);
  slow.write(message("a message that goes on").subarray(0, 7));
  // A later exchange ensures that the partial message has arrived.
  const to = { host: "127.0.0.1", port };
  const [client] = await open({});
  await t.throwsAsync(client.exchange(to, message("answered by nobody"), NEVER));
  await server.close();
  await client.close();
  t.pass();
  slow.destroy();
});
