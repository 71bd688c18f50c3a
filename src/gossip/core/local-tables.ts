import { deepEqual } from "../../base/object/deep-equal.ts";
import {
  NetworkdbTableEvent_Type,
  makeNetworkdbTableEvent,
  type NetworkdbTableEvent,
} from "../../model/generated/types.ts";
import { isManagerName } from "./member-names.ts";

/** A row of a per-network NetworkDB table. */
export interface TableEntry {
  readonly table: string;
  readonly key: string;
  readonly value: Uint8Array;
  /** Sent as an update. Older engines treat every created endpoint as enabled. */
  readonly isUpdate?: boolean;
}

interface LocalEntry {
  readonly entry: TableEntry;
  lamportTime: number;
  /** Set if the entry is a tombstone. */
  readonly deletedAtMs: number | undefined;
}

const { CREATE, UPDATE, DELETE } = NetworkdbTableEvent_Type;

/** Tombstone lifetime, the same as in Docker. Source: moby networkdb, reapEntryInterval. */
const REAP_MS = 30 * 60_000;

/** Number of Lamport times that belong to one version of the cluster's state. */
export const TIMES_PER_VERSION = 2 ** 16;

/**
 * Table entries that this member publishes. In a conflict, the higher Lamport time wins regardless
 * of owner. All managers publish the same keys, with times that follow the version of their state,
 * so a manager that lags behind overwrites nothing newer.
 */
export class LocalTables {
  readonly #node: string;
  readonly #networks = new Map<string, Map<string, LocalEntry>>();
  /** Highest time that was sent or received. */
  #clock = 0;
  /** First time of the current version. */
  #floor = 0;
  #lastChangeTime = 0;

  constructor(node: string) {
    this.#node = node;
  }

  get clock(): number {
    return this.#clock;
  }

  networks(): readonly string[] {
    return [...this.#networks.keys()];
  }

  /** Replaces a network's entries. Returns the change events, with Lamport times above `floor`. */
  change(
    networkId: string,
    desired: readonly TableEntry[],
    floor: number,
    nowMs: number,
  ): readonly NetworkdbTableEvent[] {
    const local = this.#networks.get(networkId) ?? new Map<string, LocalEntry>();
    this.#networks.set(networkId, local);
    this.#floor = floor;
    const changed: LocalEntry[] = [];
    const put = (entry: TableEntry, deletedAtMs?: number): void => {
      this.#lastChangeTime = Math.max(this.#lastChangeTime, floor) + 1;
      const previousTime = local.get(keyOf(entry))?.lamportTime ?? 0;
      const lamportTime = Math.max(this.#lastChangeTime, previousTime + 1);
      const next = { entry, lamportTime, deletedAtMs };
      this.witness(lamportTime);
      local.set(keyOf(entry), next);
      changed.push(next);
    };
    for (const entry of desired) {
      const existing = local.get(keyOf(entry));
      const isPublished =
        existing && existing.deletedAtMs === undefined && deepEqual(existing.entry, entry);
      if (isPublished !== true) put(entry);
    }
    const keys = new Set(desired.map(keyOf));
    for (const [key, { entry, deletedAtMs }] of local) {
      if (deletedAtMs === undefined && !keys.has(key)) put(entry, nowMs);
      else if (deletedAtMs !== undefined && nowMs - deletedAtMs >= REAP_MS) local.delete(key);
    }
    return changed.map((each) => this.#event(networkId, each, nowMs));
  }

  /** Returns an event for every entry of the network, including tombstones. */
  all(networkId: string, nowMs: number): readonly NetworkdbTableEvent[] {
    const local = [...(this.#networks.get(networkId)?.values() ?? [])];
    return local.map((each) => this.#event(networkId, each, nowMs));
  }

  /** Drops the network's entries without leaving tombstones. */
  leave(networkId: string): void {
    this.#networks.delete(networkId);
  }

  /** Source: L. Lamport, Time, Clocks, and the Ordering of Events, 1978. */
  witness(time: number): void {
    this.#clock = Math.max(this.#clock, time);
  }

  has({ networkId, tableName, key }: NetworkdbTableEvent): boolean {
    return this.#networks.get(networkId)?.has(keyOf({ table: tableName, key })) === true;
  }

  /**
   * Returns true if a local entry must be republished to override the peer's event: the event is
   * outdated, or engines are about to drop it with its owner.
   */
  receive(event: NetworkdbTableEvent, isOwnerAlive: boolean): boolean {
    const { nodeName, networkId, tableName, key, lTime } = event;
    this.witness(lTime);
    const local = this.#networks.get(networkId)?.get(keyOf({ table: tableName, key }));
    if (!local || lTime < local.lamportTime) return false;
    const mustOverride = agree(local, event)
      ? local.deletedAtMs === undefined && !isOwnerAlive && nodeName !== this.#node
      : lTime < this.#floor + TIMES_PER_VERSION;
    if (!mustOverride) return false;
    local.lamportTime = lTime + 1;
    this.witness(local.lamportTime);
    return true;
  }

  /**
   * Adds a tombstone for a manager's entry that the current version no longer has, such as one from
   * before a restart. Returns true if it did.
   */
  deleteIfStale(event: NetworkdbTableEvent, nowMs: number): boolean {
    const { type, nodeName, networkId, tableName, key, value, lTime } = event;
    const local = this.#networks.get(networkId);
    if (!local || type === DELETE || !isManagerName(nodeName)) return false;
    if (lTime >= this.#floor || this.has(event)) return false;
    const entry = { table: tableName, key, value };
    local.set(keyOf(entry), { entry, lamportTime: this.#floor, deletedAtMs: nowMs });
    return true;
  }

  /** True if `events`, an engine's whole table, lack no change of the network's entries. */
  isCoveredBy(networkId: string, events: readonly NetworkdbTableEvent[]): boolean {
    const remote = new Map(
      events
        .filter((event) => event.networkId === networkId)
        .map((event) => [keyOf({ table: event.tableName, key: event.key }), event]),
    );
    return [...(this.#networks.get(networkId) ?? [])].every(([key, local]) => {
      const event = remote.get(key);
      return event ? event.lTime >= local.lamportTime : local.deletedAtMs !== undefined;
    });
  }

  #event(
    networkId: string,
    { entry, lamportTime, deletedAtMs }: LocalEntry,
    nowMs: number,
  ): NetworkdbTableEvent {
    const liveType = entry.isUpdate === true ? UPDATE : CREATE;
    const remainingMs = deletedAtMs === undefined ? 0 : deletedAtMs + REAP_MS - nowMs;
    return makeNetworkdbTableEvent({
      type: deletedAtMs === undefined ? liveType : DELETE,
      lTime: lamportTime,
      nodeName: this.#node,
      networkId,
      tableName: entry.table,
      key: entry.key,
      value: entry.value,
      residualReapTime: Math.max(0, Math.ceil(remainingMs / 1000)),
    });
  }
}

function agree({ entry, deletedAtMs }: LocalEntry, { type, value }: NetworkdbTableEvent): boolean {
  if (deletedAtMs !== undefined) return type === DELETE;
  return type !== DELETE && deepEqual(entry.value, value);
}

function keyOf({ table, key }: Pick<TableEntry, "table" | "key">): string {
  return `${table} ${key}`;
}
