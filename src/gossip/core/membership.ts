import type { Prng } from "../../base/prng.ts";
import { Broadcasts } from "./broadcasts.ts";
import {
  encodeMessage,
  type FailureReport,
  type Alive,
  type Endpoint,
  type IndirectPing,
  type Message,
  type Ping,
} from "./messages.ts";
import type { MemberState, PushPull } from "./push-pull.ts";

export interface OutgoingPacket {
  readonly to: Endpoint;
  readonly messages: readonly Uint8Array[];
}

interface Member {
  alive: Alive;
  state: MemberState;
  changedMs: number;
}

/** An indirect ping in progress on behalf of another member. */
interface Relay {
  readonly requester: Endpoint;
  readonly sequence: number;
  readonly nack: boolean;
  readonly untilMs: number;
}

/**
 * Minimum, maximum and current version of the protocol, then of the delegate protocol. Source:
 * memberlist.
 */
const VERSIONS = Uint8Array.of(1, 5, 2, 0, 0, 0);
export const GOSSIP_MS = 200;
const GOSSIP_PEERS = 3;
const RELAY_MS = 500;
const MAX_RELAYS = 1024;
const MAX_MEMBERS = 10_000;
/** Dead members are kept this long, so that stale `alive` messages cannot add them again. */
const DEAD_RETENTION_MS = 60_000;
/** Payload limit: 1400 bytes minus the compound header, nonce, tag and version. */
const PACKET_BYTES = 1360;

/**
 * SWIM membership, compatible with hashicorp/memberlist. Responds to pings, rebroadcasts updates
 * and refutes reports of its own failure. It does not probe: engines probe each other, and a busy
 * manager would report false failures.
 */
export class Membership {
  readonly #prng: Prng;
  readonly #members = new Map<string, Member>();
  readonly #broadcasts = new Broadcasts();
  readonly #relays = new Map<number, Relay>();
  #self: Alive;
  #sequence = 0;
  #lastGossipMs = -Infinity;
  #packets: OutgoingPacket[] = [];
  #declaredDead = false;
  readonly #lost = new Set<string>();

  constructor(node: string, endpoint: Endpoint, prng: Prng) {
    this.#prng = prng;
    const [meta, versions] = [new Uint8Array(0), VERSIONS];
    this.#self = { kind: "alive", node, incarnation: 1, endpoint, meta, versions };
  }

  get node(): string {
    return this.#self.node;
  }

  /** Includes members that recently failed or left. */
  isMember(node: string): boolean {
    return node === this.node || this.#members.has(node);
  }

  /** Returns true if a peer has declared this member dead since the last call. */
  takeDeclaredDead(): boolean {
    const declaredDead = this.#declaredDead;
    this.#declaredDead = false;
    return declaredDead;
  }

  /** Returns the peers that became suspect, died or left since the last call. */
  takeLost(): readonly string[] {
    const lost = [...this.#lost];
    this.#lost.clear();
    return lost;
  }

  /** False for a suspect peer too. */
  isAlive(node: string): boolean {
    return node === this.node || this.#members.get(node)?.state === "alive";
  }

  /** Returns the endpoints of all alive or suspect peers. */
  others(): readonly Endpoint[] {
    return this.#active().map(({ alive }) => alive.endpoint);
  }

  /** Returns undefined if the member is unknown, dead or has left. */
  endpointOf(node: string): Endpoint | undefined {
    return this.#isGone(node) ? undefined : this.#members.get(node)?.alive.endpoint;
  }

  /** Handles a membership message. User messages are ignored. */
  receive(message: Message, from: Endpoint, nowMs: number): void {
    switch (message.kind) {
      case "ping":
        if (this.isPingForSelf(message))
          this.#send(from, { kind: "ack", sequence: message.sequence });
        return;
      case "indirectPing":
        this.#relay(message, from, nowMs);
        return;
      case "ack":
      case "nack": {
        const relay = this.#relays.get(message.sequence);
        if (!relay || message.kind === "nack") return;
        this.#relays.delete(message.sequence);
        this.#send(relay.requester, { kind: "ack", sequence: relay.sequence });
        return;
      }
      case "alive":
        this.#onAlive(message, nowMs);
        return;
      case "suspect":
      case "dead":
        this.#onSuspectOrDead(message, nowMs);
        return;
      case "user":
        return;
    }
  }

  /** A ping may be addressed to a previous process at this address, which had a different name. */
  isPingForSelf({ node }: Ping): boolean {
    return node === "" || node === this.node;
  }

  /** Merges a peer's full state. */
  merge({ members }: PushPull, nowMs: number): void {
    for (const { state, ...alive } of members) {
      const { node, incarnation } = alive;
      if (node === this.node && state === "dead") this.#declaredDead = true;
      if (state === "alive") this.#onAlive(alive, nowMs);
      else if (state === "left") {
        this.#onSuspectOrDead({ kind: "dead", node, incarnation, from: node }, nowMs);
      }
      // Downgrade `dead` to `suspect`, so that the member can refute a false report.
      else this.#onSuspectOrDead({ kind: "suspect", node, incarnation, from: this.node }, nowMs);
    }
  }

  /**
   * Called after direct contact with `node`. Other members at its address are stale and declared
   * dead.
   */
  confirmAddress(node: string, nowMs: number): void {
    const peer = this.#members.get(node)?.alive;
    if (!peer) return;
    for (const { alive } of this.#active()) {
      if (alive.node !== node && isSameEndpoint(alive.endpoint, peer.endpoint))
        this.#declareDead(alive, nowMs);
    }
  }

  /** Returns the member list for a push/pull. */
  localState(): PushPull["members"] {
    const others = [...this.#members.values()].map(({ alive, state }) => ({ ...alive, state }));
    return [{ ...this.#self, state: "alive" }, ...others];
  }

  /** Queues a message for all members, replacing a queued message with the same key. */
  broadcast(about: string, message: Uint8Array): void {
    if (this.#members.size > 0) this.#broadcasts.add(about, message);
  }

  /** Sends `messages` and a leave message directly to every active peer. */
  leave(messages: readonly Uint8Array[]): void {
    const { node, incarnation } = this.#self;
    const leaveMessage = encodeMessage({ kind: "dead", node, incarnation, from: node });
    for (const { alive } of this.#active()) {
      this.#packets.push({ to: alive.endpoint, messages: [...messages, leaveMessage] });
    }
  }

  /** Tells the chosen peers that this member is about to fall silent. Its entries stay for now. */
  suspectSelf(isRecipient: (node: string) => boolean): void {
    const { node, incarnation } = this.#self;
    for (const { alive } of this.#active()) {
      if (isRecipient(alive.node))
        this.#send(alive.endpoint, { kind: "suspect", node, incarnation, from: node });
    }
  }

  /** Expires indirect pings and dead members, and sends queued broadcasts. */
  tick(nowMs: number): void {
    for (const [sequence, relay] of this.#relays) {
      if (relay.untilMs > nowMs) continue;
      this.#relays.delete(sequence);
      if (relay.nack) this.#send(relay.requester, { kind: "nack", sequence: relay.sequence });
    }
    for (const [node, { changedMs }] of this.#members) {
      if (this.#isGone(node) && nowMs - changedMs >= DEAD_RETENTION_MS) this.#members.delete(node);
    }
    if (this.#broadcasts.isEmpty || nowMs - this.#lastGossipMs < GOSSIP_MS) return;
    this.#lastGossipMs = nowMs;
    for (const { alive } of this.#prng.shuffle(this.#active()).slice(0, GOSSIP_PEERS)) {
      const messages = this.#broadcasts.take(PACKET_BYTES, this.#members.size + 1);
      if (messages.length > 0) this.#packets.push({ to: alive.endpoint, messages });
    }
  }

  /** Returns the time of the next `tick`, or Infinity if nothing is pending. */
  dueMs(): number {
    const gossip = this.#broadcasts.isEmpty ? Infinity : this.#lastGossipMs + GOSSIP_MS;
    return Math.min(gossip, ...[...this.#relays.values()].map(({ untilMs }) => untilMs));
  }

  takePackets(): readonly OutgoingPacket[] {
    const packets = this.#packets;
    this.#packets = [];
    return packets;
  }

  #active(): readonly Member[] {
    return [...this.#members.values()].filter(
      ({ state }) => state === "alive" || state === "suspect",
    );
  }

  #isGone(node: string): boolean {
    const state = this.#members.get(node)?.state;
    return state === "dead" || state === "left";
  }

  /** Piggybacks as many queued broadcasts as fit in the packet. */
  #send(to: Endpoint, message: Message): void {
    const bytes = encodeMessage(message);
    const piggybacked = this.#broadcasts.take(PACKET_BYTES - bytes.length, this.#members.size + 1);
    this.#packets.push({ to, messages: [bytes, ...piggybacked] });
  }

  #relay({ sequence, target, node, nack }: IndirectPing, requester: Endpoint, nowMs: number): void {
    if (this.#relays.size >= MAX_RELAYS) return;
    this.#sequence = (this.#sequence + 1) >>> 0;
    this.#relays.set(this.#sequence, { requester, sequence, nack, untilMs: nowMs + RELAY_MS });
    this.#send(target, { kind: "ping", sequence: this.#sequence, node });
  }

  #onAlive(alive: Alive, nowMs: number): void {
    const { node, incarnation, endpoint } = alive;
    if (node === this.node) {
      if (incarnation > this.#self.incarnation) this.#refute(incarnation);
      return;
    }
    if (isSameEndpoint(endpoint, this.#self.endpoint)) {
      this.#declareDead(alive, nowMs);
      return;
    }
    const member = this.#members.get(node);
    if (member && incarnation <= member.alive.incarnation) return;
    if (member && !this.#isGone(node) && !isSameEndpoint(endpoint, member.alive.endpoint)) return;
    if (!member && this.#members.size >= MAX_MEMBERS) return;
    this.#members.set(node, { alive, state: "alive", changedMs: nowMs });
    this.broadcast(node, encodeMessage(alive));
  }

  #onSuspectOrDead(report: FailureReport, nowMs: number): void {
    const { kind, node, incarnation, from } = report;
    if (node === this.node) {
      if (kind === "dead") this.#declaredDead = true;
      if (incarnation >= this.#self.incarnation) this.#refute(incarnation);
      return;
    }
    const member = this.#members.get(node);
    if (!member || incarnation < member.alive.incarnation || this.#isGone(node)) return;
    if (kind === "suspect" && member.state !== "alive") return;
    member.alive = { ...member.alive, incarnation };
    member.state = kind === "suspect" ? "suspect" : from === node ? "left" : "dead";
    member.changedMs = nowMs;
    this.#lost.add(node);
    this.broadcast(node, encodeMessage(report));
  }

  /** Used for a member whose address now belongs to a newer process. */
  #declareDead({ node, incarnation }: Alive, nowMs: number): void {
    const message: FailureReport = { kind: "dead", node, incarnation, from: this.node };
    if (this.#members.has(node)) this.#onSuspectOrDead(message, nowMs);
    else this.broadcast(node, encodeMessage(message));
  }

  /** Overrides a false report by broadcasting `alive` with a higher incarnation. */
  #refute(incarnation: number): void {
    this.#self = { ...this.#self, incarnation: Math.min(incarnation + 1, 0xffff_ffff) };
    this.broadcast(this.node, encodeMessage(this.#self));
  }
}

function isSameEndpoint(left: Endpoint, right: Endpoint): boolean {
  return left.host === right.host && left.port === right.port;
}
