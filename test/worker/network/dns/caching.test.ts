import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import test, { type ExecutionContext } from "ava";
import { Prng } from "../../../../src/base/prng.ts";
import {
  makeOverlayChange,
  makeOverlayNetwork,
  makeOverlayService,
} from "../../../../src/model/generated/types.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { DnsForwarder } from "../../../../src/worker/network/dns/dns-forwarder.ts";
import { NameServer, type DnsClient } from "../../../../src/worker/network/dns/name-server.ts";
import { OverlayPlan } from "../../../../src/worker/overlay/overlay-plan.ts";
import { SimEntropy } from "../../../simulator/entropy.ts";
import { reservePort } from "../../../support/addresses.ts";
import { addressRecord, parseAnswer, queryFor, responseTo } from "../../../support/dns.ts";
import { temporaryFolder } from "../../../node/state-backup/support.ts";
import { HAS_LOOPBACK_NETWORK } from "../../../support/platform.ts";
import { testNeeding } from "../../../support/requirements.ts";

const silent = { debug() {}, info() {}, warn() {}, error() {}, child: () => silent };
const clientOf = (containerId: string): DnsClient => ({
  networkIds: ["back"],
  nameservers: [],
  container: { containerId, pid: 0 },
});

async function bind(t: ExecutionContext, port: number, address: string): Promise<Socket> {
  const socket = createSocket("udp4").bind(port, address);
  t.teardown(() => void socket.close());
  await once(socket, "listening");
  return socket;
}

/** Starts a DNS server whose nameservers answer the nth query that they get with 192.0.2.n. */
async function start(t: ExecutionContext) {
  const state = { nowMs: 0, client: clientOf("c1"), hasRules: true, waits: 0, forwarded: 0 };
  const [port, upstreamPort] = [await reservePort(), await reservePort()];
  for (const address of ["127.0.0.1", ...(HAS_LOOPBACK_NETWORK ? ["127.0.0.2"] : [])]) {
    const upstream = await bind(t, upstreamPort, address);
    upstream.on("message", (query, from) => {
      const answers = [addressRecord(++state.forwarded, 20)];
      upstream.send(responseTo(query, { answers }), from.port, from.address);
    });
  }
  const resolvConf = join(temporaryFolder(t), "resolv.conf");
  await writeFile(resolvConf, "nameserver 127.0.0.1\n");
  const plan = new OverlayPlan("n1");
  const back = { id: "back", vxlanId: 1, subnets: ["127.0.0.0/8"], gateways: ["127.0.0.1/8"] };
  plan.apply(makeOverlayChange({ complete: true, networks: [makeOverlayNetwork(back)] }));
  const clock = { ...realClock, monotonicMs: () => state.nowMs, after: () => () => undefined };
  const entropy = new SimEntropy(new Prng(1));
  const server = new NameServer({
    names: () => plan.names,
    knownClient: () => state.client,
    canAnswer: () => state.hasRules,
    asker: () => Promise.resolve(state.client),
    mayTell: () => (state.waits++, Promise.resolve()),
    forwarder: new DnsForwarder({ clock, entropy, resolvConf, port: upstreamPort }),
    clock,
    log: silent,
    port,
  });
  t.teardown(() => server.close());
  await server.serve([...plan.networks.values()]);
  const socket = await bind(t, 0, "127.0.0.1");
  const ask = async (name: string, id = 1, type = 1) => {
    socket.send(queryFor(name, type, { id }), port);
    const [answer] = (await once(socket, "message")) as [Buffer];
    return { ...parseAnswer(answer), label: answer.toString("latin1", 13, 16) };
  };
  const addService = (name: string): void => {
    const service = { networkId: "back", serviceId: name, name, virtualAddresses: ["10.0.1.1/24"] };
    plan.apply(makeOverlayChange({ services: [makeOverlayService(service)] }));
  };
  return { state, server, resolvConf, ask, addService };
}

test("NameServer: waits for a known name only while its rules are missing", async (t) => {
  const { state, ask, addService } = await start(t);
  addService("web");
  t.like(await ask("web"), { addresses: ["10.0.1.1"] });
  t.is(state.waits, 0);
  state.hasRules = false;
  t.like(await ask("web"), { addresses: ["10.0.1.1"] });
  t.is(state.waits, 1);
});

test("NameServer: answers a repeated outside name from the cache until its TTL ends", async (t) => {
  const { state, server, ask } = await start(t);
  await ask("abc.test");
  state.nowMs = 8_000;
  t.like(await ask("aBC.test", 7), { id: 7, label: "aBC", addresses: ["192.0.2.1"], ttls: [12] });
  state.nowMs = 20_000;
  t.like(await ask("abc.test"), { addresses: ["192.0.2.2"], ttls: [20] });
  t.like(server.cacheStats(), { hits: 1, misses: 2 });
  t.true(server.cacheStats().bytes > 0);
  state.nowMs = 40_000;
  t.is(server.cacheStats().bytes, 0);
});

test("NameServer: a cached answer serves no other container, and no internal or unknown one", async (t) => {
  const { state, ask } = await start(t);
  await ask("abc.test");
  state.client = clientOf("c2");
  t.like(await ask("abc.test"), { addresses: ["192.0.2.2"] });
  state.client = { ...clientOf("c1"), isInternal: true };
  t.like(await ask("abc.test"), { code: 2, addresses: [] });
  state.client = { networkIds: ["back"], nameservers: [] };
  t.like(await ask("abc.test"), { addresses: ["192.0.2.3"] });
  t.like(await ask("abc.test"), { addresses: ["192.0.2.4"] });
  state.client = clientOf("c1");
  t.like(await ask("abc.test"), { addresses: ["192.0.2.1"] });
});

testNeeding("127.0.0.2")(
  "NameServer: new nameservers of the host and new services override cached answers",
  async (t) => {
    const { state, resolvConf, ask, addService } = await start(t);
    await ask("web");
    await writeFile(resolvConf, "nameserver 127.0.0.2\n");
    state.nowMs = 5_000;
    t.like(await ask("web"), { addresses: ["192.0.2.2"] });
    addService("web");
    t.like(await ask("web"), { addresses: ["10.0.1.1"] });
  },
);

test("NameServer: forwards no reverse lookup of an address on the client's overlays", async (t) => {
  const { state, ask } = await start(t);
  t.like(await ask("9.0.0.127.in-addr.arpa", 1, 12), { code: 3 });
  t.is(state.forwarded, 0);
  await ask("9.0.0.10.in-addr.arpa", 1, 12);
  t.is(state.forwarded, 1);
});
