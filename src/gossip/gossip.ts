import type { Prng } from "../base/prng.ts";
import { textBefore } from "../base/text.ts";
import { formatIp, parseIpAddress } from "../model/ip-address.ts";
import {
  NetworkdbGossipMessage_Type,
  type NetworkdbBulkSyncMessage,
  type NetworkdbGossipMessage,
  type NetworkdbNetworkEvent,
  type NetworkdbTableEvent,
} from "../model/generated/types.ts";
import { withDeadline } from "../system/async/deadline.ts";
import type { GossipAddress, GossipListener, GossipPort } from "../system/gossip-port.ts";
import { runConcurrently } from "../system/async/run-concurrently.ts";
import { WaitGroup } from "../system/async/wait-group.ts";
import { Wake } from "../system/async/wake.ts";
import type { Context } from "../system/context.ts";
import {
  NetworkdbBulkSyncMessageCodec,
  NetworkdbNetworkEventCodec,
  NetworkdbNetworkPushPullCodec,
  NetworkdbNodeEventCodec,
} from "../wire/generated/codecs.ts";
import { isManagerName, managerName } from "./core/member-names.ts";
import { Membership } from "./core/membership.ts";
import { MESSAGE, decodeMessage, encodeMessage } from "./core/messages.ts";
import { NetworkTable } from "./core/network-table.ts";
import { decodePacket, encodePacket } from "./core/packets.ts";
import { decodePushPull, encodePushPull, streamMessage } from "./core/push-pull.ts";
import { SyncChecks } from "./core/sync-checks.ts";
import { decodeUserMessage, encodeUserMessage } from "./core/user-stream.ts";
import type { Envelope } from "./envelope.ts";
import { decodeNetworkState, partsOf, tableEventsOf } from "./networkdb-messages.ts";
import { Publisher, wrap, type PublishedState } from "./publisher.ts";

export interface GossipDeps extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly envelope: Envelope;
  /** Address advertised to peers. */
  readonly address: GossipAddress;
  /** Candidate peers. Addresses that are not in the member list yet are contacted. */
  readonly peers: () => readonly GossipAddress[];
  /** Table entries to publish to the engines. */
  readonly published: () => PublishedState;
  /** True if engines need none of the entries once this member stops. */
  readonly isDispensable?: () => boolean;
}

const EXCHANGE_TIMEOUT_MS = 5_000;
/** Interval between attempts to join unknown peers. */
const DISCOVERY_INTERVAL_MS = 2_000;
const MAX_CONCURRENT_JOINS = 4;
/** Anti-entropy interval: the full state is exchanged with one random peer. */
const PUSH_PULL_INTERVAL_MS = 30_000;
const TYPE = NetworkdbGossipMessage_Type;
const CHECK_INTERVAL_MS = 250;
/** An engine's table events are forwarded to this many others. Source: moby networkdb, gossip. */
const RELAY_FANOUT = 3;

/**
 * Joins the gossip cluster of the Docker Engines, so that they can discover each other through it.
 */
export class Gossip implements GossipListener {
  readonly #deps: GossipDeps;
  readonly #prng: Prng;
  readonly #members: Membership;
  readonly #table: NetworkTable;
  readonly #publisher: Publisher;
  readonly #checks = new SyncChecks();
  readonly #wake = new Wake();
  #port: GossipPort | undefined;
  /** The gossip loop must be woken for work that is due before this time. */
  #nextTickMs = 0;

  constructor(deps: GossipDeps) {
    this.#deps = deps;
    this.#prng = deps.entropy.prng();
    const node = managerName(deps.address.host);
    this.#members = new Membership(node, deps.address, this.#prng);
    this.#table = new NetworkTable(node);
    this.#publisher = new Publisher({
      clock: deps.clock,
      node,
      table: this.#table,
      published: deps.published,
      announce: (event) => this.#announce(event),
      tell: (to, payload, signal) => this.#sendReliable(to, payload, signal),
    });
  }

  /** Returns the addresses of all alive or suspect peers. */
  others(): readonly GossipAddress[] {
    return this.#members.others();
  }

  /** Call this when the result of `published` may have changed. */
  schedulePublish(): void {
    this.#publisher.schedulePublish();
  }

  /**
   * Gossips until `signal` aborts. Announces its leave only if no entry is needed: engines
   * would drop its entries immediately, before another manager can claim them.
   */
  async run(port: GossipPort, signal: AbortSignal): Promise<void> {
    this.#port = port;
    try {
      await runConcurrently(signal, [
        (inner) => this.#gossipLoop(inner),
        (inner) => this.#pushPullLoop(inner),
        (inner) => this.#checkLoop(inner),
        (inner) => this.#publisher.run(inner),
      ]);
    } finally {
      if (this.#publisher.isIdle || this.#deps.isDispensable?.() === true) {
        const leave = NetworkdbNodeEventCodec.encode(this.#table.ownLeave());
        this.#members.leave([userMessage(TYPE.NODE_EVENT, leave)]);
      } else this.#members.suspectSelf(isManagerName);
      this.#flush();
      this.#port = undefined;
    }
  }

  packet(packet: Uint8Array, from: GossipAddress): void {
    this.#dropOnError(from, () => {
      const sender = { host: normalizeHost(from.host), port: from.port };
      for (const bytes of decodePacket(this.#deps.envelope.openPacket(packet))) {
        const message = decodeMessage(bytes);
        if (message?.kind === "user") this.#relay(this.#userMessage(message.payload), bytes);
        else if (message) this.#members.receive(message, sender, this.#nowMs());
      }
      this.#republishAfterLosses();
      this.#flush();
    });
  }

  message(message: Uint8Array): Uint8Array | undefined {
    return this.#dropOnError(undefined, () => {
      const { envelope } = this.#deps;
      const plain = streamMessage(envelope.openMessage(message));
      if (plain[0] === MESSAGE.ping) {
        const ping = decodeMessage(plain);
        if (ping?.kind !== "ping" || !this.#members.isPingForSelf(ping)) return undefined;
        return envelope.sealMessage(encodeMessage({ kind: "ack", sequence: ping.sequence }));
      }
      if (plain[0] === MESSAGE.user) {
        this.#userMessage(decodeUserMessage(plain));
        return undefined;
      }
      this.#merge(plain);
      return this.#encodeLocalState(false);
    });
  }

  /** Invalid input from the network must only produce a debug log line. */
  #dropOnError<T>(from: GossipAddress | undefined, work: () => T): T | undefined {
    try {
      return work();
    } catch (error) {
      this.#deps.log.debug("dropped an invalid gossip message", { address: from?.host, error });
      return undefined;
    } finally {
      if (this.#members.dueMs() < this.#nextTickMs) this.#wake.set();
    }
  }

  #nowMs(): number {
    return this.#deps.clock.monotonicMs();
  }

  async #gossipLoop(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    while (!signal.aborted) {
      this.#members.tick(this.#nowMs());
      this.#flush();
      this.#nextTickMs = Math.min(this.#members.dueMs(), this.#nowMs() + PUSH_PULL_INTERVAL_MS);
      const waitMs = Math.max(1, this.#nextTickMs - this.#nowMs());
      await this.#wake.wait(signal, { clock, ms: waitMs });
    }
  }

  /** Joins unknown peers, and periodically exchanges state with a known one. */
  async #pushPullLoop(signal: AbortSignal): Promise<void> {
    const { clock, peers } = this.#deps;
    let nextPushPullMs = this.#nowMs() + PUSH_PULL_INTERVAL_MS;
    while (!signal.aborted) {
      const others = this.#members.others();
      const knownHosts = new Set(others.map(({ host }) => host));
      const unknownPeers = peers().filter(({ host }) => !knownHosts.has(normalizeHost(host)));
      const targets = this.#prng.shuffle(unknownPeers).slice(0, MAX_CONCURRENT_JOINS);
      if (this.#nowMs() >= nextPushPullMs && others.length > 0) {
        nextPushPullMs = this.#nowMs() + PUSH_PULL_INTERVAL_MS;
        targets.push(this.#prng.pick(others));
      }
      await Promise.all(targets.map((peer) => this.#pushPull(peer, signal)));
      this.#table.prune((node) => this.#members.isMember(node), this.#nowMs());
      await clock.sleep(DISCOVERY_INTERVAL_MS, signal);
    }
  }

  /** Repeats the sync of engines that lack entries. The push/pull first makes this member known. */
  async #checkLoop(signal: AbortSignal): Promise<void> {
    const syncs = new WaitGroup();
    const sync = async (node: string): Promise<void> => {
      const peer = this.#members.endpointOf(node);
      if (peer && (await this.#pushPull(peer, signal))) this.#publisher.republishTo(node);
    };
    while (!signal.aborted) {
      const due = this.#checks.takeDue(this.#publisher.recipients(), this.#nowMs());
      for (const node of due) syncs.start(sync(node));
      await this.#deps.clock.sleep(CHECK_INTERVAL_MS, signal);
    }
    await syncs.settled();
  }

  /** Resolves to false on failure. */
  async #pushPull(peer: GossipAddress, signal: AbortSignal): Promise<boolean> {
    const { clock, envelope, log } = this.#deps;
    const port = this.#port;
    if (!port) return false;
    try {
      const response = await withDeadline(clock, EXCHANGE_TIMEOUT_MS, signal, (deadlineSignal) =>
        port.exchange(peer, this.#encodeLocalState(true), deadlineSignal),
      );
      this.#merge(streamMessage(envelope.openMessage(response)));
      this.#wake.set();
      return true;
    } catch (error) {
      log.debug("gossip push/pull failed", { address: peer.host, error });
      return false;
    }
  }

  #encodeLocalState(join: boolean): Uint8Array {
    const networks = this.#table.localState();
    const data = NetworkdbNetworkPushPullCodec.encode(networks);
    const userState = wrap(TYPE.PUSH_PULL, data);
    const pushPull = { members: this.#members.localState(), join, userState };
    return this.#deps.envelope.sealMessage(encodePushPull(pushPull));
  }

  #merge(plain: Uint8Array): void {
    const pushPull = decodePushPull(plain);
    const networks = decodeNetworkState(pushPull.userState);
    const nowMs = this.#nowMs();
    this.#members.merge(pushPull, nowMs);
    this.#members.confirmAddress(networks.nodeName, nowMs);
    this.#table.merge(networks, (node) => this.#isPeer(node), nowMs);
    for (const event of this.#table.corrections(networks)) this.#announce(event);
    this.#republishAfterLosses();
    this.#publisher.schedulePublish();
  }

  /**
   * Engines drop the entries of a member that they mark dead, a few seconds after they suspect it.
   * Their responses to a full sync show which entries this manager must claim before then.
   */
  #republishAfterLosses(): void {
    const lostOwner = this.#members.takeLost().some((node) => this.#publisher.mayOwnEntries(node));
    if (this.#members.takeDeclaredDead() || lostOwner) this.#republishAll();
  }

  #republishAll(): void {
    this.#checks.distrustAll();
    this.#publisher.republishAll();
  }

  #announce(event: NetworkdbNetworkEvent): void {
    const message = userMessage(TYPE.NETWORK_EVENT, NetworkdbNetworkEventCodec.encode(event));
    this.#members.broadcast(`network ${event.nodeName} ${event.networkId}`, message);
    this.#wake.set();
  }

  async #sendReliable(node: string, payload: Uint8Array, signal: AbortSignal): Promise<boolean> {
    const { clock, envelope, log } = this.#deps;
    const [to, port] = [this.#members.endpointOf(node), this.#port];
    if (!to || !port) return false;
    try {
      const message = envelope.sealMessage(encodeUserMessage(payload));
      await withDeadline(clock, EXCHANGE_TIMEOUT_MS, signal, (deadlineSignal) =>
        port.tell(to, message, deadlineSignal),
      );
      return true;
    } catch (error) {
      log.debug("sending gossip to an engine failed", { address: to.host, error });
      return false;
    }
  }

  /** Handles a NetworkDB message. Returns its table events, except those of a bulk sync. */
  #userMessage(payload: Uint8Array): readonly NetworkdbTableEvent[] {
    const parts = partsOf(payload);
    for (const { type, data } of parts) {
      if (type === TYPE.NODE_EVENT) this.#nodeEvent(data);
      else if (type === TYPE.NETWORK_EVENT) this.#networkEvent(data);
      else if (type === TYPE.BULK_SYNC) this.#bulkSync(NetworkdbBulkSyncMessageCodec.decode(data));
    }
    return this.#tableEvents(parts);
  }

  #nodeEvent(data: Uint8Array): void {
    const event = NetworkdbNodeEventCodec.decode(data);
    if (this.#table.nodeEvent(event, this.#isPeer(event.nodeName)))
      this.#members.broadcast(`node ${event.nodeName}`, userMessage(TYPE.NODE_EVENT, data));
  }

  #networkEvent(data: Uint8Array): void {
    const event = NetworkdbNetworkEventCodec.decode(data);
    const { nodeName, networkId } = event;
    if (!this.#table.networkEvent(event, this.#isPeer(nodeName), this.#nowMs())) return;
    this.#announce(event);
    const hasLeft = this.#table.presenceOf(nodeName, networkId) === undefined;
    if (!hasLeft) this.#publisher.noteJoin(nodeName);
    else if (this.#publisher.mayOwnEntries(nodeName)) this.#republishAll();
    this.#publisher.schedulePublish();
  }

  #bulkSync(bulk: NetworkdbBulkSyncMessage): void {
    if (this.#isPeer(bulk.nodeName)) this.#publisher.bulkSync(bulk);
    const events = this.#tableEvents(partsOf(bulk.payload));
    for (const id of bulk.networks)
      this.#checks.onTable(bulk.nodeName, id, this.#publisher.isCoveredBy(id, events));
  }

  #tableEvents(parts: readonly NetworkdbGossipMessage[]): readonly NetworkdbTableEvent[] {
    const events = tableEventsOf(parts);
    for (const event of events)
      this.#publisher.tableEvent(event, this.#members.isAlive(event.nodeName));
    return events;
  }

  /**
   * Forwards the events of engines. An engine sends each to a few random members of the network, so
   * without this, managers would absorb some. Engines repeat only new events, which ends the loop.
   */
  #relay(events: readonly NetworkdbTableEvent[], message: Uint8Array): void {
    const event = events.find(({ nodeName }) => !isManagerName(nodeName));
    if (!event) return;
    const engines = this.#prng.shuffle(this.#publisher.enginesOn(event.networkId));
    const packet = this.#deps.envelope.sealPacket(encodePacket([message]));
    for (const node of engines.slice(0, RELAY_FANOUT)) {
      const to = this.#members.endpointOf(node);
      if (to) this.#port?.send(to, packet);
    }
  }

  #isPeer(node: string): boolean {
    return node !== this.#members.node && this.#members.isMember(node);
  }

  #flush(): void {
    for (const { to, messages } of this.#members.takePackets()) {
      this.#port?.send(to, this.#deps.envelope.sealPacket(encodePacket(messages)));
    }
  }
}

function userMessage(type: NetworkdbGossipMessage["type"], data: Uint8Array): Uint8Array {
  return encodeMessage({ kind: "user", payload: wrap(type, data) });
}

/** Dual-stack sockets report IPv4 addresses in IPv4-mapped form. */
function normalizeHost(host: string): string {
  const address = parseIpAddress(textBefore(host, "%"));
  return address ? formatIp(address) : host;
}
