import {
  NetworkdbGossipMessage_Type,
  makeNetworkdbBulkSyncMessage,
  makeNetworkdbCompoundMessage,
  makeNetworkdbCompoundMessage_SimpleMessage,
  makeNetworkdbGossipMessage,
  type NetworkdbBulkSyncMessage,
  type NetworkdbGossipMessage,
  type NetworkdbNetworkEvent,
  type NetworkdbTableEvent,
} from "../model/generated/types.ts";
import type { Clock } from "../system/clock.ts";
import { runConcurrently } from "../system/async/run-concurrently.ts";
import { Semaphore } from "../system/async/semaphore.ts";
import { WaitGroup } from "../system/async/wait-group.ts";
import { Wake } from "../system/async/wake.ts";
import {
  NetworkdbBulkSyncMessageCodec,
  NetworkdbCompoundMessageCodec,
  NetworkdbGossipMessageCodec,
  NetworkdbNetworkEventCodec,
  NetworkdbTableEventCodec,
} from "../wire/generated/codecs.ts";
import type { NetworkTable } from "./core/network-table.ts";
import { LocalTables, type TableEntry } from "./core/local-tables.ts";
import { isManagerName } from "./core/member-names.ts";

export interface PublishedState {
  /** Lower bound for Lamport times: `TIMES_PER_VERSION` times the version of the state. */
  readonly version: number;
  readonly networks: ReadonlyMap<string, readonly TableEntry[]>;
}

interface PublisherDeps {
  readonly clock: Clock;
  readonly node: string;
  readonly table: NetworkTable;
  readonly published: () => PublishedState;
  /** Broadcasts that this member joined or left a network. */
  readonly announce: (event: NetworkdbNetworkEvent) => void;
  /** Sends a message to one member. Resolves to false on failure. */
  readonly tell: (node: string, payload: Uint8Array, signal: AbortSignal) => Promise<boolean>;
}

interface Update {
  readonly networkId: string;
  readonly isAll: boolean;
  readonly events: readonly NetworkdbTableEvent[];
}

/** Changes within this delay are sent together. */
const BATCH_DELAY_MS = 200;
const RESYNC_INTERVAL_MS = 2_000;
/**
 * An engine that has joined a network is not asked for its tables for this long, because it may be
 * joining the next. It would stop awaiting the response to its own request, and stall for 30 s.
 */
const QUIET_MS = 2_000;
const MAX_CONCURRENT_SENDS = 32;
const TYPE = NetworkdbGossipMessage_Type;

/**
 * Publishes table entries to Docker Engines. Joins each network that has entries, sends its engines
 * a full sync followed by incremental updates, and responds to bulk sync requests.
 */
export class Publisher {
  readonly #deps: PublisherDeps;
  readonly #localTables: LocalTables;
  readonly #changed = new Wake();
  readonly #syncRequested = new Wake();
  /** Nodes that have received a full sync, by network id. */
  readonly #syncedNodes = new Map<string, Set<string>>();
  /** Network ids of pending bulk sync requests, by node. */
  readonly #syncRequests = new Map<string, readonly string[]>();
  /** Nodes with a send in progress, and whether they have missed updates meanwhile. */
  readonly #busyNodes = new Map<string, boolean>();
  readonly #sendLimit = new Semaphore(MAX_CONCURRENT_SENDS);
  readonly #sends = new WaitGroup();
  /** Other owners of the local entries. A leader of an earlier release has no manager's name. */
  readonly #otherOwners = new Set<string>();
  /** End of `QUIET_MS`, by node. */
  readonly #quietUntilMs = new Map<string, number>();

  constructor(deps: PublisherDeps) {
    this.#deps = deps;
    this.#localTables = new LocalTables(deps.node);
  }

  get isIdle(): boolean {
    return this.#localTables.networks().length === 0;
  }

  /** Call this when the entries or their recipients may have changed. */
  schedulePublish(): void {
    this.#changed.set();
  }

  /** Call this when `node` announces that it has joined a network. */
  noteJoin(node: string): void {
    this.#quietUntilMs.set(node, this.#deps.clock.monotonicMs() + QUIET_MS);
  }

  republishAll(): void {
    this.#syncedNodes.clear();
    this.#changed.set();
  }

  /** Sends the engine a full sync, to which it responds with its own tables. */
  republishTo(node: string): void {
    for (const nodes of this.#syncedNodes.values()) nodes.delete(node);
    this.#changed.set();
  }

  /** Returns the ids of the published networks, by engine. */
  recipients(): ReadonlyMap<string, readonly string[]> {
    const recipients = new Map<string, string[]>();
    for (const networkId of this.#localTables.networks()) {
      for (const node of this.enginesOn(networkId)) append(recipients, node, networkId);
    }
    return recipients;
  }

  enginesOn(networkId: string): readonly string[] {
    return this.#deps.table.nodesOn(networkId).filter((node) => !isManagerName(node));
  }

  /** True if engines may hold some of the local entries under the name of `node`. */
  mayOwnEntries(node: string): boolean {
    return isManagerName(node) || this.#otherOwners.has(node);
  }

  /** True if `events`, an engine's whole table, lack no change of the network's entries. */
  isCoveredBy(networkId: string, events: readonly NetworkdbTableEvent[]): boolean {
    return this.#localTables.isCoveredBy(networkId, events);
  }

  async run(signal: AbortSignal): Promise<void> {
    try {
      await runConcurrently(signal, [
        (inner) => this.#publish(inner),
        (inner) => this.#serveSyncRequests(inner),
      ]);
    } finally {
      await this.#sends.settled();
    }
  }

  /** Queues a response if the engine initiated the bulk sync. */
  bulkSync({ lTime, unsolicited, nodeName, networks }: NetworkdbBulkSyncMessage): void {
    this.#localTables.witness(lTime);
    if (!unsolicited) return;
    const pending = this.#syncRequests.get(nodeName) ?? [];
    this.#syncRequests.set(nodeName, [...new Set([...pending, ...networks])]);
    this.#syncRequested.set();
  }

  /** Republishes a network if the event shows that engines have a wrong or endangered entry. */
  tableEvent(event: NetworkdbTableEvent, isOwnerAlive: boolean): void {
    const tables = this.#localTables;
    if (isOwnerAlive && tables.has(event)) this.#otherOwners.add(event.nodeName);
    const nowMs = this.#deps.clock.monotonicMs();
    if (!tables.receive(event, isOwnerAlive) && !tables.deleteIfStale(event, nowMs)) return;
    this.#syncedNodes.delete(event.networkId);
    this.#changed.set();
  }

  async #publish(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    while (!signal.aborted) {
      // An unreachable engine must not delay the others, so the sends are not awaited.
      for (const [node, updates] of this.#takeUpdates()) {
        if (!this.#busyNodes.has(node)) this.#sends.start(this.#send(node, updates, signal));
        else this.#busyNodes.set(node, true);
      }
      await this.#changed.wait(signal, { clock, ms: RESYNC_INTERVAL_MS });
      await clock.sleep(BATCH_DELAY_MS, signal);
    }
  }

  async #send(node: string, updates: readonly Update[], signal: AbortSignal): Promise<void> {
    const sendOne = async ({ networkId, events, isAll }: Update): Promise<void> => {
      const message = this.#message([networkId], events, isAll && !this.#quietUntilMs.has(node));
      if (await this.#deps.tell(node, message, signal)) return;
      this.#syncedNodes.get(networkId)?.delete(node);
    };
    this.#busyNodes.set(node, false);
    try {
      await this.#sendLimit.run(signal, async () => {
        for (const update of updates) await sendOne(update);
      });
    } catch (error) {
      if (!signal.aborted) throw error;
    }
    if (this.#busyNodes.get(node) === true) this.republishTo(node);
    this.#busyNodes.delete(node);
  }

  /** Applies the desired entries and returns the updates for each engine. */
  #takeUpdates(): ReadonlyMap<string, readonly Update[]> {
    const { table, published, announce, clock } = this.#deps;
    const { version, networks } = published();
    const nowMs = clock.monotonicMs();
    for (const [node, untilMs] of this.#quietUntilMs)
      if (untilMs <= nowMs) this.#quietUntilMs.delete(node);
    const joinedNetworks = new Set(this.#localTables.networks());
    for (const networkId of joinedNetworks) {
      if (networks.has(networkId)) continue;
      this.#localTables.leave(networkId);
      this.#syncedNodes.delete(networkId);
      announce(table.ownPresence(networkId, false));
    }
    const updates = new Map<string, Update[]>();
    for (const [networkId, desired] of networks) {
      if (!joinedNetworks.has(networkId)) announce(table.ownPresence(networkId, true));
      const changes = this.#localTables.change(networkId, desired, version, nowMs);
      const before = this.#syncedNodes.get(networkId) ?? new Set();
      const nodes = this.enginesOn(networkId);
      this.#syncedNodes.set(networkId, new Set(nodes));
      for (const node of nodes) {
        const isAll = !before.has(node);
        const events = isAll ? this.#localTables.all(networkId, nowMs) : changes;
        if (isAll || events.length > 0) append(updates, node, { networkId, isAll, events });
      }
    }
    return updates;
  }

  async #serveSyncRequests(signal: AbortSignal): Promise<void> {
    const { clock, tell } = this.#deps;
    while (!signal.aborted) {
      await this.#syncRequested.wait(signal);
      const waiting = [...this.#syncRequests];
      this.#syncRequests.clear();
      await Promise.all(
        waiting.map(([node, networkIds]) => {
          const nowMs = clock.monotonicMs();
          const events = networkIds.flatMap((networkId) => this.#localTables.all(networkId, nowMs));
          return tell(node, this.#message(networkIds, events, false), signal);
        }),
      );
    }
  }

  /** Encodes this member's join events followed by a bulk sync of `events`. */
  #message(
    networkIds: readonly string[],
    events: readonly NetworkdbTableEvent[],
    unsolicited: boolean,
  ): Uint8Array {
    const { node, table } = this.#deps;
    const presences = networkIds.flatMap((networkId) => {
      const event = table.presenceOf(node, networkId);
      return event ? [wrap(TYPE.NETWORK_EVENT, NetworkdbNetworkEventCodec.encode(event))] : [];
    });
    const bulk = makeNetworkdbBulkSyncMessage({
      // From Engine 29.6 on, only a later time than the request's counts as its response.
      lTime: this.#localTables.clock + 1,
      unsolicited,
      nodeName: node,
      networks: networkIds,
      payload: compound(
        events.map((event) => wrap(TYPE.TABLE_EVENT, NetworkdbTableEventCodec.encode(event))),
      ),
    });
    return compound([
      ...presences,
      wrap(TYPE.BULK_SYNC, NetworkdbBulkSyncMessageCodec.encode(bulk)),
    ]);
  }
}

function append<T>(lists: Map<string, T[]>, key: string, item: T): void {
  const list = lists.get(key);
  if (list) list.push(item);
  else lists.set(key, [item]);
}

/** Wraps `data` in a NetworkDB `GossipMessage`. */
export function wrap(type: NetworkdbGossipMessage["type"], data: Uint8Array): Uint8Array {
  return NetworkdbGossipMessageCodec.encode(makeNetworkdbGossipMessage({ type, data }));
}

function compound(parts: readonly Uint8Array[]): Uint8Array {
  const messages = parts.map((payload) => makeNetworkdbCompoundMessage_SimpleMessage({ payload }));
  const all = makeNetworkdbCompoundMessage({ messages });
  return wrap(TYPE.COMPOUND, NetworkdbCompoundMessageCodec.encode(all));
}
