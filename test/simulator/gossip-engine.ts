import { Membership } from "../../src/gossip/core/membership.ts";
import { MESSAGE, decodeMessage, encodeMessage } from "../../src/gossip/core/messages.ts";
import { NetworkTable } from "../../src/gossip/core/network-table.ts";
import { decodePacket, encodePacket } from "../../src/gossip/core/packets.ts";
import { decodePushPull, encodePushPull } from "../../src/gossip/core/push-pull.ts";
import { decodeUserMessage, encodeUserMessage } from "../../src/gossip/core/user-stream.ts";
import type { Envelope } from "../../src/gossip/envelope.ts";
import { decodeNetworkState, partsOf } from "../../src/gossip/networkdb-messages.ts";
import { wrap } from "../../src/gossip/publisher.ts";
import {
  NetworkdbGossipMessage_Type as TYPE,
  NetworkdbTableEvent_Type,
  makeNetworkdbBulkSyncMessage,
  makeNetworkdbTableEvent,
  type NetworkdbBulkSyncMessage,
  type NetworkdbTableEvent,
} from "../../src/model/generated/types.ts";
import type { GossipAddress, GossipListener, GossipPort } from "../../src/system/gossip-port.ts";
import {
  NetworkdbBulkSyncMessageCodec,
  NetworkdbCompoundMessageCodec,
  NetworkdbNetworkEventCodec,
  NetworkdbNetworkPushPullCodec,
  NetworkdbTableEventCodec,
} from "../../src/wire/generated/codecs.ts";
import type { SimProcess } from "./process.ts";

const TICK_MS = 200;
const PROBE_MS = 1_000;
/** The shortest time from a suspicion to the member's death. Source: memberlist. */
const SUSPICION_MS = 4_000;
/** Outlasts the retransmissions of a broadcast. */
const MUTED_MS = 3_000;

/**
 * A Docker Engine's side of the gossip, on one network. It has the rules by which an engine accepts
 * and drops entries, but no periodic sync, which would hide a loss after 30 s.
 * Source: moby libnetwork/networkdb.
 */
export class SimGossipEngine implements GossipListener {
  /** The latest event of each key. */
  readonly #rows = new Map<string, NetworkdbTableEvent>();
  readonly #members: Membership;
  readonly #table: NetworkTable;
  readonly #process: SimProcess;
  readonly #envelope: Envelope;
  readonly #networkId: string;
  readonly #suspectedAtMs = new Map<string, number>();
  #port: GossipPort | undefined;
  #mutedUntilMs = 0;

  constructor(process: SimProcess, at: GossipAddress, envelope: Envelope, networkId: string) {
    const name = Buffer.from(process.entropy.bytes(6)).toString("hex");
    this.#members = new Membership(name, at, process.entropy.prng());
    this.#table = new NetworkTable(name);
    this.#table.ownPresence(networkId, true);
    this.#process = process;
    this.#envelope = envelope;
    this.#networkId = networkId;
  }

  /** The entries that are not deleted, sorted by key. */
  get entries(): readonly NetworkdbTableEvent[] {
    const live = [...this.#rows.values()].filter(
      ({ type }) => type !== NetworkdbTableEvent_Type.DELETE,
    );
    return live.sort((left, right) => left.key.localeCompare(right.key));
  }

  get name(): string {
    return this.#members.node;
  }

  /** Adds an entry of this engine, which others get only through a sync. */
  create(key: string): void {
    const [type, networkId] = [NetworkdbTableEvent_Type.CREATE, this.#networkId];
    this.#tableEvent(
      makeNetworkdbTableEvent({ type, networkId, key, nodeName: this.name, lTime: 1 }),
    );
  }

  /** Runs until the process is killed. */
  async run(port: GossipPort): Promise<void> {
    const { clock } = this.#process;
    const { signal } = new AbortController();
    this.#port = port;
    for (let ms = 0; ; ms += TICK_MS) {
      if (ms % PROBE_MS === 0) await this.#probe(port, signal);
      this.#members.tick(clock.monotonicMs());
      this.#flush();
      await clock.sleep(TICK_MS, signal);
    }
  }

  /** Marks every peer dead and tells none, as a starved engine does whose packets are lost. */
  starve(): void {
    for (const { node } of this.#members.localState().slice(1)) this.#report("dead", node);
    this.#mutedUntilMs = this.#nowMs() + MUTED_MS;
  }

  packet(packet: Uint8Array, from: GossipAddress): void {
    for (const bytes of decodePacket(this.#envelope.openPacket(packet))) {
      const message = decodeMessage(bytes);
      if (message?.kind === "user") this.#userMessage(message.payload);
      else if (message) this.#members.receive(message, from, this.#nowMs());
    }
    this.#dropGoneOwners();
    this.#flush();
  }

  message(message: Uint8Array): Uint8Array | undefined {
    const plain = this.#envelope.openMessage(message);
    if (plain[0] === MESSAGE.user) {
      this.#userMessage(decodeUserMessage(plain));
      return undefined;
    }
    if (plain[0] === MESSAGE.ping) {
      const ping = decodeMessage(plain);
      return ping?.kind === "ping" && this.#members.isPingForSelf(ping) ? message : undefined;
    }
    // An engine answers before it merges.
    const state = NetworkdbNetworkPushPullCodec.encode(this.#table.localState());
    const userState = wrap(TYPE.PUSH_PULL, state);
    const response = encodePushPull({
      members: this.#members.localState(),
      join: false,
      userState,
    });
    const pushPull = decodePushPull(plain);
    this.#members.merge(pushPull, this.#nowMs());
    const networks = decodeNetworkState(pushPull.userState);
    this.#members.confirmAddress(networks.nodeName, this.#nowMs());
    this.#table.merge(networks, (node) => this.#isActive(node), this.#nowMs());
    this.#dropGoneOwners();
    return this.#envelope.sealMessage(response);
  }

  async #probe(port: GossipPort, signal: AbortSignal): Promise<void> {
    for (const { node, endpoint, state } of this.#members.localState().slice(1)) {
      if (state === "alive") {
        this.#suspectedAtMs.delete(node);
        const ping = this.#envelope.sealMessage(encodeMessage({ kind: "ping", sequence: 1, node }));
        await port.exchange(endpoint, ping, signal).catch(() => this.#report("suspect", node));
      } else if (state === "suspect") {
        const sinceMs = this.#suspectedAtMs.get(node) ?? this.#nowMs();
        this.#suspectedAtMs.set(node, sinceMs);
        if (this.#nowMs() - sinceMs >= SUSPICION_MS) this.#report("dead", node);
      }
    }
  }

  #report(kind: "suspect" | "dead", node: string): void {
    const member = this.#members.localState().find((each) => each.node === node);
    if (!member) return;
    const { incarnation, endpoint } = member;
    this.#members.receive({ kind, node, incarnation, from: this.name }, endpoint, this.#nowMs());
    this.#dropGoneOwners();
  }

  #userMessage(payload: Uint8Array): void {
    for (const { type, data } of partsOf(payload)) {
      if (type === TYPE.NETWORK_EVENT) {
        const event = NetworkdbNetworkEventCodec.decode(data);
        this.#table.networkEvent(event, this.#isActive(event.nodeName), this.#nowMs());
        this.#dropGoneOwners();
      } else if (type === TYPE.TABLE_EVENT) this.#tableEvent(NetworkdbTableEventCodec.decode(data));
      else if (type === TYPE.BULK_SYNC) this.#bulkSync(NetworkdbBulkSyncMessageCodec.decode(data));
    }
  }

  #tableEvent(event: NetworkdbTableEvent): void {
    if (event.networkId !== this.#networkId || !this.#isOnNetwork(event.nodeName)) return;
    if (event.lTime > (this.#rows.get(event.key)?.lTime ?? 0)) this.#rows.set(event.key, event);
  }

  #bulkSync({ payload, unsolicited, nodeName, networks }: NetworkdbBulkSyncMessage): void {
    this.#userMessage(payload);
    const to = this.#members.endpointOf(nodeName);
    if (!unsolicited || !to) return;
    const messages = [...this.#rows.values()].map((event) => ({
      payload: wrap(TYPE.TABLE_EVENT, NetworkdbTableEventCodec.encode(event)),
    }));
    const response = makeNetworkdbBulkSyncMessage({
      nodeName: this.name,
      networks,
      payload: wrap(TYPE.COMPOUND, NetworkdbCompoundMessageCodec.encode({ messages })),
    });
    const message = wrap(TYPE.BULK_SYNC, NetworkdbBulkSyncMessageCodec.encode(response));
    void this.#port
      ?.tell(
        to,
        this.#envelope.sealMessage(encodeUserMessage(message)),
        new AbortController().signal,
      )
      .catch(() => undefined);
  }

  #dropGoneOwners(): void {
    this.#table.prune((node) => node === this.name || this.#isActive(node), this.#nowMs());
    for (const [key, { nodeName }] of this.#rows) {
      if (!this.#isOnNetwork(nodeName)) this.#rows.delete(key);
    }
  }

  #isActive(node: string): boolean {
    return this.#members.endpointOf(node) !== undefined;
  }

  #isOnNetwork(node: string): boolean {
    return this.#table.presenceOf(node, this.#networkId) !== undefined;
  }

  #flush(): void {
    const packets = this.#members.takePackets();
    if (this.#nowMs() < this.#mutedUntilMs) return;
    for (const { to, messages } of packets)
      this.#port?.send(to, this.#envelope.sealPacket(encodePacket(messages)));
  }

  #nowMs(): number {
    return this.#process.clock.monotonicMs();
  }
}
