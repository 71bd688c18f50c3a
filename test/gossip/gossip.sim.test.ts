import test from "ava";
import * as fc from "fast-check";
import { encodeMessage } from "../../src/gossip/core/messages.ts";
import { decodePushPull, encodePushPull } from "../../src/gossip/core/push-pull.ts";
import { Envelope } from "../../src/gossip/envelope.ts";
import { Gossip } from "../../src/gossip/gossip.ts";
import {
  NetworkdbGossipMessage_Type,
  NetworkdbNetworkEvent_Type,
  makeNetworkdbGossipMessage,
  makeNetworkdbNetworkEvent,
} from "../../src/model/generated/types.ts";
import type { GossipAddress, GossipPort } from "../../src/system/gossip-port.ts";
import {
  NetworkdbGossipMessageCodec,
  NetworkdbNetworkEventCodec,
  NetworkdbNetworkPushPullCodec,
} from "../../src/wire/generated/codecs.ts";
import { SimGossipNetwork, simGossipCipher } from "../simulator/gossip-network.ts";
import type { SimProcess } from "../simulator/process.ts";
import { Simulation } from "../simulator/simulation.ts";
import { holds } from "../support/properties.ts";

const PORT = 7946;
const KEYS = [1, 2, 3, 4].map((each) => new Uint8Array(16).fill(each));

interface RunningMember {
  readonly gossip: Gossip;
  readonly process: SimProcess;
  readonly address: GossipAddress;
  readonly end: () => Promise<void>;
}

/** Runs gossip members on a simulated network. */
class GossipCluster {
  readonly sim: Simulation;
  readonly network: SimGossipNetwork;

  constructor(seed = 1) {
    this.sim = new Simulation(seed);
    this.network = new SimGossipNetwork(this.sim);
  }

  async start(
    number: number,
    peers: readonly number[],
    keys: readonly Uint8Array[] = KEYS.slice(0, 3),
  ): Promise<RunningMember> {
    const process = this.sim.process(`m${number}`);
    const address = addressOf(number);
    const gossip = new Gossip({
      clock: process.clock,
      entropy: process.entropy,
      log: process.log,
      address,
      envelope: new Envelope(simGossipCipher, () => keys),
      peers: () => peers.map(addressOf),
      published: () => ({ version: 0, networks: new Map() }),
    });
    const port = await this.network.of(process, address.host).open(address, gossip);
    const controller = new AbortController();
    const running = gossip.run(port, controller.signal);
    const end = async (): Promise<void> => {
      controller.abort();
      await this.sim.finish(running);
      await port.close();
    };
    return { gossip, process, address, end };
  }

  /** Opens a raw port that ignores incoming traffic. */
  openRawPort(number: number): Promise<GossipPort> {
    const process = this.sim.process(`x${number}`);
    const { host, port } = addressOf(number);
    const listener = { packet: () => undefined, message: () => undefined };
    return this.network.of(process, host).open({ host, port }, listener);
  }
}

function addressOf(number: number): GossipAddress {
  return { host: `10.0.0.${number}`, port: PORT };
}

function peerHosts({ gossip }: RunningMember): readonly string[] {
  return gossip
    .others()
    .map(({ host }) => host)
    .sort();
}

/** Encodes an engine's network join event as a packet. */
function joinPacket(nodeName: string, networkId: string, envelope: Envelope): Uint8Array {
  const event = makeNetworkdbNetworkEvent({
    type: NetworkdbNetworkEvent_Type.JOIN,
    lTime: 3,
    nodeName,
    networkId,
  });
  const type = NetworkdbGossipMessage_Type.NETWORK_EVENT;
  const data = NetworkdbNetworkEventCodec.encode(event);
  const payload = NetworkdbGossipMessageCodec.encode(makeNetworkdbGossipMessage({ type, data }));
  return envelope.sealPacket(encodeMessage({ kind: "user", payload }));
}

const ENVELOPE = new Envelope(simGossipCipher, () => KEYS.slice(0, 3));

/** Joins as member `name` with a push/pull, and returns the state in the response. */
function pullState(
  { gossip }: Pick<RunningMember, "gossip">,
  name: string,
  at: number,
): { readonly members: readonly string[]; readonly networks: readonly string[] } {
  const type = NetworkdbGossipMessage_Type.PUSH_PULL;
  const data = NetworkdbNetworkPushPullCodec.encode({ lTime: 1, networks: [], nodeName: name });
  const userState = NetworkdbGossipMessageCodec.encode(makeNetworkdbGossipMessage({ type, data }));
  const [meta, versions] = [new Uint8Array(0), Uint8Array.of(1, 5, 2, 0, 0, 0)];
  const self = { kind: "alive", node: name, incarnation: 1, endpoint: addressOf(at) } as const;
  const members = [{ ...self, meta, versions, state: "alive" } as const];
  const request = ENVELOPE.sealMessage(encodePushPull({ members, join: true, userState }));
  const response = gossip.message(request);
  if (!response) return { members: [], networks: [] };
  const remoteState = decodePushPull(ENVELOPE.openMessage(response));
  const body = NetworkdbGossipMessageCodec.decode(remoteState.userState);
  return {
    members: remoteState.members.filter(({ state }) => state === "alive").map(({ node }) => node),
    networks: NetworkdbNetworkPushPullCodec.decode(body.data).networks.map(
      ({ nodeName, networkId }) => `${nodeName} ${networkId}`,
    ),
  };
}

test.serial("gossip: members discover each other through a common peer", async (t) => {
  const cluster = new GossipCluster();
  const first = await cluster.start(1, []);
  const second = await cluster.start(2, [1]);
  const third = await cluster.start(3, [1]);
  await cluster.sim.advance(5_000);

  t.deepEqual(peerHosts(first), ["10.0.0.2", "10.0.0.3"]);
  t.deepEqual(peerHosts(second), ["10.0.0.1", "10.0.0.3"]);
  t.deepEqual(peerHosts(third), ["10.0.0.1", "10.0.0.2"]);
  for (const each of [first, second, third]) await each.end();
});

test.serial("gossip: network membership spreads to existing and later members", async (t) => {
  for (const loss of [0, 0.3]) {
    const cluster = new GossipCluster(7);
    cluster.network.loss = loss;
    const first = await cluster.start(1, []);
    const second = await cluster.start(2, [1]);
    await cluster.sim.advance(5_000);
    t.deepEqual(pullState(first, "engine", 9).networks, []);
    await cluster.sim.advance(3_000);
    first.gossip.packet(joinPacket("engine", "back", ENVELOPE), addressOf(9));
    first.gossip.packet(joinPacket("nobody", "back", ENVELOPE), addressOf(9));
    await cluster.sim.advance(40_000);

    t.deepEqual(pullState(second, "later", 8).networks, ["engine back"]);
    for (const each of [first, second]) await each.end();
  }
});

test.serial("gossip: a member that leaves is removed immediately", async (t) => {
  const cluster = new GossipCluster();
  const first = await cluster.start(1, [2]);
  const second = await cluster.start(2, [1]);
  await cluster.sim.advance(5_000);
  await second.end();
  await cluster.sim.advance(100);

  t.deepEqual(peerHosts(first), []);
  await first.end();
});

test.serial("gossip: a restarted member replaces its old entry", async (t) => {
  const cluster = new GossipCluster();
  const first = await cluster.start(1, [2]);
  const second = await cluster.start(2, [1]);
  const third = await cluster.start(3, [1]);
  await cluster.sim.advance(5_000);
  second.process.kill();
  const restarted = await cluster.start(2, [1]);
  await cluster.sim.advance(5_000);

  t.deepEqual(peerHosts(first), ["10.0.0.2", "10.0.0.3"]);
  t.deepEqual(peerHosts(third), ["10.0.0.1", "10.0.0.2"]);
  t.is(pullState(first, "engine", 9).members.length, 4);
  for (const each of [first, third, restarted]) await each.end();
});

test.serial("gossip: members communicate during a rolling key rotation", async (t) => {
  const cluster = new GossipCluster();
  const older = await cluster.start(1, [2], KEYS.slice(0, 3));
  const newer = await cluster.start(2, [1], KEYS.slice(1, 4));
  await cluster.sim.advance(5_000);

  t.deepEqual(peerHosts(older), ["10.0.0.2"]);
  t.deepEqual(peerHosts(newer), ["10.0.0.1"]);
  for (const each of [older, newer]) await each.end();
});

test.serial("gossip: a peer without a valid key cannot join or read the member list", async (t) => {
  const cluster = new GossipCluster();
  const member = await cluster.start(1, []);
  const outsider = await cluster.start(2, [1], [new Uint8Array(16).fill(9)]);
  const port = await cluster.openRawPort(3);
  port.send(addressOf(1), joinPacket("engine", "back", ENVELOPE).fill(0, 0, 4));
  await cluster.sim.advance(5_000);

  t.deepEqual(peerHosts(member), []);
  t.deepEqual(peerHosts(outsider), []);
  const lines = cluster.sim.logBook.lines.filter(({ level }) => level !== "debug");
  t.deepEqual(
    lines.map(({ message }) => message).filter((message) => message.includes("gossip")),
    [],
  );
  for (const each of [member, outsider]) await each.end();
});

test.serial("gossip: random input neither throws nor changes the member list", async (t) => {
  const cluster = new GossipCluster();
  const { gossip, end } = await cluster.start(1, []);
  pullState({ gossip }, "engine", 9);
  const arbitrary = fc.oneof(
    fc.uint8Array({ maxLength: 100 }),
    fc
      .tuple(fc.nat(13), fc.uint8Array({ maxLength: 60 }))
      .map(([type, rest]) => Uint8Array.of(type, ...rest)),
  );
  await holds(
    t,
    fc.property(arbitrary, (bytes) => {
      gossip.packet(bytes, addressOf(8));
      gossip.packet(ENVELOPE.sealPacket(bytes), addressOf(8));
      gossip.message(bytes);
      gossip.message(ENVELOPE.sealMessage(bytes));
    }),
    1000,
  );

  t.deepEqual(gossip.others(), [addressOf(9)]);
  await end();
});
