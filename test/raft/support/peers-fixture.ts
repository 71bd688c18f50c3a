import { NodeRole } from "../../../src/model/generated/types.ts";
import type { Message, SnapshotRequest } from "../../../src/raft/core/messages.ts";
import { Peers } from "../../../src/raft/peers/peers.ts";
import { raftRoutes, type Mailbox } from "../../../src/raft/peers/raft-service.ts";
import { CHUNK_BYTES, type SnapshotData } from "../../../src/raft/disk/snapshot-store.ts";
import type { Member } from "../../../src/raft/state-machine.ts";
import type { Clock } from "../../../src/system/clock.ts";
import type { Channel, Dialer } from "../../../src/system/rpc.ts";
import { SimNetwork } from "../../simulator/network.ts";
import type { SimProcess } from "../../simulator/process.ts";
import { Simulation } from "../../simulator/simulation.ts";

export const member = (raftId: bigint, address = `m${raftId}:2377`): Member => ({
  raftId,
  nodeId: `n${raftId}`,
  address,
});
export const heartbeat = (to: bigint): Message => ({
  type: "heartbeatRequest",
  from: 1n,
  to,
  term: 2,
  commitIndex: 0,
  context: new Uint8Array(0),
});
export const vote = (to: bigint): Message => ({
  type: "voteRequest",
  from: 1n,
  to,
  term: 2,
  last: { term: 1, index: 1 },
  transfer: false,
});
export const append = (to: bigint, index: number): Message => ({
  type: "appendRequest",
  from: 1n,
  to,
  term: 2,
  previous: { term: index === 0 ? 0 : 2, index },
  entries: [{ term: 2, index: index + 1, type: "normal", data: new Uint8Array(100) }],
  commitIndex: 0,
});
export const snapshot = (to: bigint): SnapshotRequest => ({
  type: "snapshotRequest",
  from: 1n,
  to,
  term: 2,
  snapshot: { term: 1, index: 9, conf: { voters: [1n, to] }, data: new Uint8Array(0) },
});

/** Builds snapshot data of `count` chunks. */
export const dataOf = (count: number): SnapshotData => ({
  stored: { place: 1, count, bytes: count * CHUNK_BYTES },
  async *[Symbol.asyncIterator]() {
    for (let at = 0; at < count; at++) yield new Uint8Array(CHUNK_BYTES).fill(at);
  },
});

/** The transport of member 1 on a simulated network, with recording receivers. */
export class PeersFixture {
  readonly sim = new Simulation(1);
  readonly network = new SimNetwork(this.sim);
  readonly reports: string[] = [];
  readonly messages: Message[] = [];
  /** Method name of each call. */
  readonly calls: string[] = [];
  /** Number of frames sent on streams. */
  frames = 0;
  dials = 0;
  readonly peers: Peers;
  readonly clock: Clock;

  constructor() {
    const process = this.sim.process("m1");
    this.clock = process.clock;
    const dialer = this.network.dialer(process, () => identityOf(1n));
    const counting: Dialer = {
      ...dialer,
      certified: (address) => {
        this.dials++;
        return this.#counting(dialer.certified(address));
      },
    };
    this.peers = new Peers({
      self: 1n,
      dialer: counting,
      clock: process.clock,
      log: process.log,
      prng: process.entropy.prng(),
      maxMessageBytes: 1000,
      reports: {
        unreachable: (raftId) => this.reports.push(`unreachable ${raftId}`),
        snapshot: (raftId, outcome) => this.reports.push(`snapshot ${raftId} ${outcome}`),
        removed: () => this.reports.push("removed"),
        formerManagers: () => undefined,
      },
    });
  }

  #counting(channel: Channel): Channel {
    return {
      serverStream: (method, request, options) => channel.serverStream(method, request, options),
      unary: (method, request, options) => {
        this.calls.push(method.path.slice(method.path.lastIndexOf("/") + 1));
        return channel.unary(method, request, options);
      },
      clientStream: (method, options) => {
        this.calls.push(method.path.slice(method.path.lastIndexOf("/") + 1));
        const stream = channel.clientStream(method, options);
        return {
          send: (request) => {
            this.frames++;
            return stream.send(request);
          },
          finish: () => stream.finish(),
        };
      },
      close: () => channel.close(),
    };
  }

  /** Sends heartbeats until the connection uses streams, then clears the recordings. */
  async upgradeToStreams(to: bigint): Promise<void> {
    this.peers.setMembers([member(to)]);
    for (let count = 0; count < 3; count++) {
      this.peers.send(heartbeat(to));
      await this.sim.advance(50);
    }
    this.messages.length = 0;
    this.calls.length = 0;
  }

  /** Starts a receiver that records messages. A "docker" receiver serves only Swarm's methods. */
  listen(
    raftId: bigint,
    fields: Partial<Mailbox> & { readonly kind?: "docker" } = {},
    host = `m${raftId}`,
  ): SimProcess {
    const process = this.sim.process(host);
    const mailbox: Mailbox = {
      raftId,
      step: (message) => this.messages.push(message),
      checkEpoch: () => "same",
      stage: async (data) => {
        let [count, bytes, last] = [0, 0, 0];
        for await (const chunk of data) {
          count++;
          bytes += chunk.length;
          last = chunk[0] ?? 0;
        }
        return { place: last + 1, count, bytes };
      },
      isRemoved: () => false,
      memberOf: () => undefined,
      formerManagers: [],
      isMembershipDurable: true,
      follows: () => false,
      ...fields,
    };
    const routes = raftRoutes(mailbox, () => undefined).filter(
      ({ method }) => fields.kind !== "docker" || !method.path.startsWith("/skein."),
    );
    this.network.listen(process, `${host}:2377`, {
      routes,
      identity: () => identityOf(raftId),
    });
    return process;
  }

  types(): string[] {
    return this.messages.map(({ type }) => type);
  }
}

export function identityOf(raftId: bigint): {
  nodeId: string;
  role: NodeRole;
  organization: string;
} {
  return { nodeId: `n${raftId}`, role: NodeRole.MANAGER, organization: "swarm" };
}
