import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { setImmediate } from "node:timers/promises";
import test, { type ExecutionContext } from "ava";
import { Prng } from "../../../../src/base/prng.ts";
import { makeOverlayNetwork } from "../../../../src/model/generated/types.ts";
import type { Clock } from "../../../../src/system/clock.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { DnsForwarder } from "../../../../src/worker/network/dns/dns-forwarder.ts";
import { NameServer, type DnsClient } from "../../../../src/worker/network/dns/name-server.ts";
import { OverlayNames } from "../../../../src/worker/overlay/dns/overlay-names.ts";
import { planNetwork } from "../../../../src/worker/overlay/network-plan.ts";
import { SimEntropy } from "../../../simulator/entropy.ts";
import { reservePort } from "../../../support/addresses.ts";
import { parseAnswer, queryFor } from "../../../support/dns.ts";
import { testNeeding } from "../../../support/requirements.ts";

const NEVER = new AbortController().signal;
const [NXDOMAIN, SERVFAIL, REFUSED] = [3, 2, 5];
const silent = { debug() {}, info() {}, warn() {}, error() {}, child: () => silent };
const network = planNetwork(
  makeOverlayNetwork({
    id: "back",
    vxlanId: 1,
    subnets: ["127.0.0.0/8"],
    gateways: ["127.0.0.1/8"],
  }),
  "n1",
);

/** By default, no query times out. */
const forwarderTo = (port: number, after: Clock["after"] = () => () => undefined): DnsForwarder =>
  new DnsForwarder({
    clock: { ...realClock, after },
    entropy: new SimEntropy(new Prng(1)),
    resolvConf: "/dev/null",
    port,
  });

async function bind(t: ExecutionContext, port: number, address = "127.0.0.1"): Promise<Socket> {
  const socket = createSocket("udp4").bind(port, address);
  t.teardown(() => void socket.close());
  await once(socket, "listening");
  return socket;
}

const withCode = (query: Uint8Array, code: number): Uint8Array =>
  Uint8Array.from([...query.subarray(0, 2), 0x80, code, ...query.subarray(4)]);

testNeeding("127.0.0.2")(
  "DnsForwarder: asks the next nameserver after SERVFAIL or REFUSED, but not after NXDOMAIN",
  async (t) => {
    const port = await reservePort();
    const addressOf = (code: number): string => `127.0.0.${code + 1}`;
    for (const code of [0, SERVFAIL, NXDOMAIN, REFUSED]) {
      const socket = await bind(t, port, addressOf(code));
      socket.on("message", (query, from) =>
        socket.send(withCode(query, code), from.port, from.address),
      );
    }
    const ask = async (...codes: readonly number[]): Promise<number> =>
      parseAnswer(
        await forwarderTo(port).ask(queryFor("a.test", 1), codes.map(addressOf), "udp", NEVER),
      ).code;
    const closedPort = 9;
    t.is(await ask(SERVFAIL, REFUSED, closedPort, 0), 0);
    t.is(await ask(NXDOMAIN, 0), NXDOMAIN);
    t.is(await ask(SERVFAIL, REFUSED, closedPort), REFUSED, "the last response is passed on");
  },
);

async function serve(
  t: ExecutionContext,
  client: DnsClient,
  forwarder: DnsForwarder,
  ports: readonly number[],
  onQuery: () => unknown = () => undefined,
): Promise<NameServer> {
  const server = new NameServer({
    names: () => new OverlayNames("n1"),
    knownClient: () => undefined,
    canAnswer: () => false,
    asker: () => (onQuery(), Promise.resolve(client)),
    mayTell: () => Promise.resolve(),
    forwarder,
    clock: realClock,
    log: silent,
    ports,
  });
  t.teardown(() => server.close());
  t.deepEqual(await server.serve([network]), new Map());
  return server;
}

test("NameServer: listens on the next port if one is taken", async (t) => {
  const [taken, free] = [await bind(t, 0), await reservePort()];
  const client = { networkIds: [], nameservers: [] };
  const server = await serve(t, client, forwarderTo(1), [taken.address().port, free]);
  t.deepEqual(server.listeners, [{ bridge: "skb1", address: "127.0.0.1", port: free }]);
});

test("NameServer: queries that differ only in id, case and cookie share one upstream query", async (t) => {
  const [upstream, socket, port] = [await bind(t, 0), await bind(t, 0), await reservePort()];
  const forwarded: (() => void)[] = [];
  upstream.on("message", (query, from) =>
    forwarded.push(() => upstream.send(withCode(query, 0), from.port)),
  );
  let received = 0;
  const client = { networkIds: [], nameservers: ["127.0.0.1"] };
  await serve(t, client, forwarderTo(upstream.address().port), [port], () => received++);
  const answers = new Map<number, string>();
  socket.on("message", (answer) =>
    answers.set(parseAnswer(answer).id, answer.toString("latin1", 13, 16)),
  );
  const ask = (name: string, type: number, id: number): void => {
    const plain = queryFor(name, type, { id, udpSize: 1232 }).subarray(0, -2);
    socket.send(
      Uint8Array.from([...plain, 0, 12, 0, 10, 0, 8, ...new Uint8Array(8).fill(id)]),
      port,
    );
  };
  ask("abc.test", 1, 1);
  ask("aBC.test", 1, 2);
  ask("abc.test", 28, 3);
  while (received < 3 || forwarded.length < 2) await setImmediate();
  for (const answer of forwarded) answer();
  while (answers.size < 3) await setImmediate();
  t.is(forwarded.length, 2);
  t.deepEqual(Object.fromEntries(answers), { 1: "abc", 2: "aBC", 3: "abc" });
});

testNeeding("127.0.0.2")(
  "DnsForwarder: a third nameserver is asked before the engine gives up after 4 s",
  async (t) => {
    const port = await reservePort();
    const servers = ["127.0.0.1", "127.0.0.2", "127.0.0.3"];
    let timer = { ms: 0, fire: (): void => undefined };
    let waitedMs = 0;
    for (const address of servers) {
      const socket = await bind(t, port, address);
      socket.on("message", (query, from) => {
        if (address === servers[2]) return socket.send(withCode(query, 0), from.port, from.address);
        waitedMs += timer.ms;
        timer.fire();
      });
    }
    const after = (ms: number, fire: () => void) => ((timer = { ms, fire }), () => undefined);

    const answer = await forwarderTo(port, after).ask(queryFor("a.test", 1), servers, "udp", NEVER);

    t.is(parseAnswer(answer).code, 0);
    t.is(waitedMs, 3_000);
  },
);
