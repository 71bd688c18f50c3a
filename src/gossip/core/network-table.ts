import {
  NetworkdbNetworkEvent_Type,
  NetworkdbNodeEvent_Type,
  makeNetworkdbNetworkEntry,
  makeNetworkdbNetworkEvent,
  makeNetworkdbNetworkPushPull,
  makeNetworkdbNodeEvent,
  type NetworkdbNetworkEvent,
  type NetworkdbNetworkPushPull,
  type NetworkdbNodeEvent,
} from "../../model/generated/types.ts";

interface Presence {
  lamportTime: number;
  /** Time at which the leave event arrived. Undefined while the node is on the network. */
  leftAtMs: number | undefined;
}

const MAX_NETWORKS_PER_NODE = 4096;
/** A leave is advertised this long, so that all peers learn of it. */
const TOMBSTONE_TTL_MS = 30 * 60_000;

/**
 * Tracks which engines are on which networks, so that a new engine can find its sync peers. In a
 * conflict, the event with the higher Lamport time wins. Source: moby libnetwork/networkdb.
 */
export class NetworkTable {
  readonly #self: string;
  readonly #nodeTimes = new Map<string, number>();
  readonly #networks = new Map<string, Map<string, Presence>>();
  #clock = 1;

  /** Incoming events about `self` are ignored. */
  constructor(self: string) {
    this.#self = self;
  }

  /** Applies a node event. Returns true if it is new and should be rebroadcast. */
  nodeEvent({ nodeName, lTime, type }: NetworkdbNodeEvent, isMember: boolean): boolean {
    this.#witness(lTime);
    if (!isMember || nodeName === this.#self || (this.#nodeTimes.get(nodeName) ?? 0) >= lTime)
      return false;
    this.#nodeTimes.set(nodeName, lTime);
    if (type === NetworkdbNodeEvent_Type.LEAVE) this.#networks.delete(nodeName);
    return true;
  }

  /** Applies a network event. Returns true if it is new and should be rebroadcast. */
  networkEvent(
    { nodeName, networkId, lTime, type }: NetworkdbNetworkEvent,
    isMember: boolean,
    nowMs: number,
  ): boolean {
    this.#witness(lTime);
    if (nodeName === this.#self) return false;
    const leaves = type === NetworkdbNetworkEvent_Type.LEAVE;
    const presences = this.#networks.get(nodeName) ?? new Map<string, Presence>();
    const existing = presences.get(networkId);
    if (existing ? existing.lamportTime >= lTime : leaves || !isMember) return false;
    if (!existing && presences.size >= MAX_NETWORKS_PER_NODE) return false;
    presences.set(networkId, { lamportTime: lTime, leftAtMs: leaves ? nowMs : undefined });
    this.#networks.set(nodeName, presences);
    return true;
  }

  /** Merges a peer's full state. */
  merge(
    { nodeName, lTime, networks }: NetworkdbNetworkPushPull,
    isMember: (node: string) => boolean,
    nowMs: number,
  ): void {
    const { JOIN } = NetworkdbNodeEvent_Type;
    this.nodeEvent(makeNetworkdbNodeEvent({ type: JOIN, lTime, nodeName }), isMember(nodeName));
    for (const { leaving, ...entry } of networks) {
      const type = leaving ? NetworkdbNetworkEvent_Type.LEAVE : NetworkdbNetworkEvent_Type.JOIN;
      const event = makeNetworkdbNetworkEvent({ type, ...entry });
      this.networkEvent(event, isMember(entry.nodeName), nowMs);
    }
  }

  /**
   * Returns events that correct a peer's record of this member's networks, which may be those of an
   * earlier process. Call it after `merge`, so that the events are newer than that record.
   */
  corrections({ networks }: NetworkdbNetworkPushPull): readonly NetworkdbNetworkEvent[] {
    return networks.flatMap(({ nodeName, networkId, leaving }) => {
      if (nodeName !== this.#self) return [];
      const isJoined = this.presenceOf(nodeName, networkId) !== undefined;
      return isJoined === leaving ? this.ownPresence(networkId, isJoined) : [];
    });
  }

  /** Returns the full table for a push/pull. */
  localState(): NetworkdbNetworkPushPull {
    const networks = [...this.#networks].flatMap(([node, presences]) =>
      [...presences].map(([networkId, { lamportTime, leftAtMs }]) =>
        makeNetworkdbNetworkEntry({
          networkId,
          lTime: lamportTime,
          nodeName: node,
          leaving: leftAtMs !== undefined,
        }),
      ),
    );
    const nodeName = this.#self;
    return makeNetworkdbNetworkPushPull({ lTime: this.#clock, nodeName, networks });
  }

  /** Creates this member's leave event, which supersedes all earlier events about it. */
  ownLeave(): NetworkdbNodeEvent {
    const lTime = ++this.#clock;
    const nodeName = this.#self;
    return makeNetworkdbNodeEvent({ type: NetworkdbNodeEvent_Type.LEAVE, lTime, nodeName });
  }

  /** Records that this member joins or leaves a network. Returns the event to broadcast. */
  ownPresence(networkId: string, joins: boolean): NetworkdbNetworkEvent {
    const { JOIN, LEAVE } = NetworkdbNetworkEvent_Type;
    const [nodeName, lTime] = [this.#self, ++this.#clock];
    const presences = this.#networks.get(nodeName) ?? new Map<string, Presence>();
    this.#networks.set(nodeName, presences);
    if (joins) presences.set(networkId, { lamportTime: lTime, leftAtMs: undefined });
    else presences.delete(networkId);
    const type = joins ? JOIN : LEAVE;
    return makeNetworkdbNetworkEvent({ type, lTime, nodeName, networkId });
  }

  /** Returns the node's latest join event, or undefined if it is not on the network. */
  presenceOf(nodeName: string, networkId: string): NetworkdbNetworkEvent | undefined {
    const presence = this.#networks.get(nodeName)?.get(networkId);
    if (!presence || presence.leftAtMs !== undefined) return undefined;
    const [type, lTime] = [NetworkdbNetworkEvent_Type.JOIN, presence.lamportTime];
    return makeNetworkdbNetworkEvent({ type, lTime, nodeName, networkId });
  }

  /** Excludes this member. */
  nodesOn(networkId: string): readonly string[] {
    return [...this.#networks.keys()].filter(
      (node) => node !== this.#self && this.presenceOf(node, networkId) !== undefined,
    );
  }

  /** Removes former members and expired tombstones. */
  prune(isMember: (node: string) => boolean, nowMs: number): void {
    for (const node of this.#nodeTimes.keys()) if (!isMember(node)) this.#nodeTimes.delete(node);
    for (const [node, presences] of this.#networks) {
      if (!isMember(node)) this.#networks.delete(node);
      for (const [networkId, { leftAtMs }] of presences) {
        if (leftAtMs !== undefined && nowMs - leftAtMs >= TOMBSTONE_TTL_MS)
          presences.delete(networkId);
      }
    }
  }

  /** Source: L. Lamport, Time, Clocks, and the Ordering of Events, 1978. */
  #witness(time: number): void {
    if (time >= this.#clock) this.#clock = time + 1;
  }
}
