import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { connect } from "node:net";
import { setImmediate } from "node:timers/promises";
import test from "ava";
import { Prng } from "../../../../src/base/prng.ts";
import {
  makeOverlayChange,
  makeOverlayNetwork,
  makeOverlayService,
} from "../../../../src/model/generated/types.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { DnsForwarder } from "../../../../src/worker/network/dns/dns-forwarder.ts";
import { NameServer } from "../../../../src/worker/network/dns/name-server.ts";
import { OverlayPlan } from "../../../../src/worker/overlay/overlay-plan.ts";
import { SimEntropy } from "../../../simulator/entropy.ts";
import { reservePort } from "../../../support/addresses.ts";
import { parseAnswer, queryFor, type ParsedAnswer } from "../../../support/dns.ts";
import { testNeeding } from "../../../support/requirements.ts";

/** No query times out. */
const clockWithoutTimers = { ...realClock, after: () => () => undefined };
const silent = { debug() {}, info() {}, warn() {}, error() {}, child: () => silent };

const plan = new OverlayPlan("n1");
plan.apply(
  makeOverlayChange({
    complete: true,
    networks: [
      makeOverlayNetwork({
        id: "back",
        name: "backend",
        vxlanId: 1,
        subnets: ["127.0.0.0/8"],
        gateways: ["127.0.0.1/8"],
      }),
    ],
    services: ["one", "two", "three"].map((name, at) =>
      makeOverlayService({
        networkId: "back",
        serviceId: name,
        name,
        virtualAddresses: [`10.0.1.${at + 1}/24`],
      }),
    ),
  }),
);

/** Starts a DNS server on loopback. Each call of `release` lets one response through. */
async function startServer(): Promise<{
  server: NameServer;
  port: number;
  waiting: () => number;
  release: () => void;
}> {
  const resolvers: (() => void)[] = [];
  const port = await reservePort();
  const server = new NameServer({
    names: () => plan.names,
    knownClient: () => undefined,
    canAnswer: () => false,
    asker: () => Promise.resolve({ networkIds: ["back"], nameservers: [] }),
    mayTell: () => new Promise((resolve) => void resolvers.push(resolve)),
    forwarder: new DnsForwarder({
      clock: realClock,
      entropy: new SimEntropy(new Prng(1)),
      resolvConf: "/dev/null",
    }),
    clock: realClock,
    log: silent,
    port,
  });
  const failed = await server.serve([...plan.networks.values()]);
  if (failed.size > 0) throw new Error([...failed.values()].join());
  return { server, port, waiting: () => resolvers.length, release: () => resolvers.shift()?.() };
}

const framed = (message: Uint8Array): Buffer =>
  Buffer.concat([Buffer.from([message.length >> 8, message.length & 0xff]), message]);

test("NameServer: answers TCP queries in order, across chunk boundaries", async (t) => {
  const { server, port, waiting, release } = await startServer();
  const socket = connect({ host: "127.0.0.1", port });
  const questions = ["one", "two", "three"].map((name, id) => framed(queryFor(name, 1, { id })));
  const bytes = Buffer.concat(questions);
  let responses = Buffer.alloc(0);
  socket.on("data", (chunk: Buffer) => (responses = Buffer.concat([responses, chunk])));
  socket.write(bytes.subarray(0, 1));
  await setImmediate();
  socket.write(bytes.subarray(1));
  for (const turn of [1, 2, 3]) {
    await until(() => waiting() === 1);
    t.is(waiting(), 1, `question ${turn} alone`);
    release();
  }
  await until(() => responses.length >= 2 && answersIn(responses).length === 3);
  t.deepEqual(answersIn(responses), [
    { id: 0, addresses: ["10.0.1.1"] },
    { id: 1, addresses: ["10.0.1.2"] },
    { id: 2, addresses: ["10.0.1.3"] },
  ]);
  socket.end();
  await once(socket, "close");
  await server.close();
});

test("NameServer: answers a TCP client that has closed its sending side", async (t) => {
  const { server, port, waiting, release } = await startServer();
  const socket = connect({ host: "127.0.0.1", port });
  const responses = socket.toArray();
  await new Promise<void>((sent) => socket.end(framed(queryFor("one", 1, { id: 7 })), sent));
  await until(() => waiting() === 1);
  // Lets the server read the end of the stream.
  for (let turn = 0; turn < 10; turn++) await setImmediate();
  release();
  t.deepEqual(answersIn(Buffer.concat(await responses)), [{ id: 7, addresses: ["10.0.1.1"] }]);
  await server.close();
});

test("NameServer: closes a TCP connection after an invalid query", async (t) => {
  const { server, port } = await startServer();
  const socket = connect({ host: "127.0.0.1", port });
  socket.write(framed(Uint8Array.from([0])));
  await once(socket, "close");
  await server.close();
  t.is(socket.bytesRead, 0);
});

test("NameServer: handles UDP queries concurrently", async (t) => {
  const { server, port, waiting, release } = await startServer();
  const socket = createSocket("udp4");
  const responses: number[] = [];
  socket.on("message", (message) => responses.push(parseAnswer(message).id));
  for (const id of [1, 2]) {
    socket.send(queryFor("one", 1, { id }), port, "127.0.0.1");
    await until(() => waiting() === id);
  }
  t.deepEqual(responses, []);
  release();
  release();
  await until(() => responses.length === 2);
  t.deepEqual(responses.toSorted(), [1, 2]);
  socket.close();
  await server.close();
});

testNeeding("127.0.0.2")(
  "NameServer: a flood of external queries from one container does not block other containers",
  async (t) => {
    // The upstream server answers only the neighbour's query.
    const upstream = createSocket("udp4");
    upstream.bind(0, "127.0.0.1");
    await once(upstream, "listening");
    let flooding = 0;
    upstream.on("message", (message, from) => {
      if (Buffer.from(message).includes("neighbour")) upstream.send(asAnswer(message), from.port);
      else flooding++;
    });
    const port = await reservePort();
    const server = new NameServer({
      names: () => plan.names,
      knownClient: () => undefined,
      canAnswer: () => false,
      asker: () => Promise.resolve({ networkIds: ["back"], nameservers: ["127.0.0.1"] }),
      mayTell: () => Promise.resolve(),
      forwarder: new DnsForwarder({
        clock: clockWithoutTimers,
        entropy: new SimEntropy(new Prng(1)),
        resolvConf: "/dev/null",
        port: upstream.address().port,
      }),
      clock: realClock,
      log: silent,
      port,
    });
    await server.serve([...plan.networks.values()]);
    const flood = await clientAt("127.0.0.2", port);
    const neighbour = await clientAt("127.0.0.3", port);

    // Send one at a time, so that no socket buffer overflows. Each query is either forwarded or
    // refused.
    for (let id = 0; id < 1_100; id++) {
      const before = flooding + flood.answers.length;
      flood.ask(`x${id}.example.com`, id);
      await until(() => flooding + flood.answers.length > before);
    }
    neighbour.ask("neighbour.example.com", 1);
    await until(() => neighbour.answers.length === 1);
    flood.ask("one", 2_000);
    await until(() => flood.answers.at(-1)?.id === 2_000);

    t.is(flooding, 512);
    t.like(neighbour.answers[0], { id: 1, code: 0 });
    t.like(flood.answers[0], { id: 512, code: 2 });
    t.like(flood.answers.at(-1), { code: 0, addresses: ["10.0.1.1"] }, "the swarm's own names");
    for (const socket of [upstream, flood.socket, neighbour.socket]) socket.close();
    await server.close();
  },
);

function answersIn(responses: Buffer): { id: number; addresses: readonly string[] }[] {
  const found: { id: number; addresses: readonly string[] }[] = [];
  for (let at = 0; at + 2 <= responses.length;) {
    const end = at + 2 + responses.readUInt16BE(at);
    if (end > responses.length) break;
    const { id, addresses } = parseAnswer(responses.subarray(at + 2, end));
    found.push({ id, addresses });
    at = end;
  }
  return found;
}

/** Turns a query into an empty response. */
function asAnswer(query: Uint8Array): Uint8Array {
  const answer = Uint8Array.from(query);
  answer[2] = 0x80;
  return answer;
}

/** Creates a DNS client bound to `address`. */
async function clientAt(
  address: string,
  port: number,
): Promise<{
  socket: Socket;
  answers: ParsedAnswer[];
  ask: (name: string, id: number) => void;
}> {
  const socket = createSocket("udp4");
  const answers: ParsedAnswer[] = [];
  socket.on("message", (message) => answers.push(parseAnswer(message)));
  socket.bind(0, address);
  await once(socket, "listening");
  const ask = (name: string, id: number): void =>
    socket.send(queryFor(name, 1, { id }), port, "127.0.0.1");
  return { socket, answers, ask };
}

async function until(done: () => boolean): Promise<void> {
  while (!done()) await setImmediate();
}
