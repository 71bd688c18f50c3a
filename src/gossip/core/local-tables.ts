import { deepEqual } from "../../base/object/deep-equal.ts";
import {
  NetworkdbTableEvent_Type,
  makeNetworkdbTableEvent,
  type NetworkdbTableEvent,
} from "../../model/generated/types.ts";

/** A row of a per-network NetworkDB table. */
export interface TableEntry {
  readonly table: string;
  readonly key: string;
  readonly value: Uint8Array;
}

interface LocalEntry {
  readonly entry: TableEntry;
  lamportTime: number;
  /** Set if the entry is a tombstone. */
  readonly deletedAtMs: number | undefined;
}

/** Tombstone lifetime, the same as in Docker. Source: moby networkdb, reapEntryInterval. */
const REAP_MS = 30 * 60_000;

/**
 * Table entries that this member publishes. In a conflict, the higher Lamport time wins regardless
 * of owner.
 */
export class LocalTables {
  readonly #node: string;
  readonly #networks = new Map<string, Map<string, LocalEntry>>();
  #clock = 0;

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
    const changed: LocalEntry[] = [];
    const put = (entry: TableEntry, deletedAtMs?: number): void => {
      this.#clock = Math.max(this.#clock, floor) + 1;
      const next = { entry, lamportTime: this.#clock, deletedAtMs };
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

  /** Returns true if the peer's event overwrites a local entry, which must then be republished. */
  receive({ nodeName, networkId, tableName, key, lTime }: NetworkdbTableEvent): boolean {
    this.witness(lTime);
    const local = this.#networks.get(networkId)?.get(`${tableName} ${key}`);
    if (!local || nodeName === this.#node || lTime < local.lamportTime) return false;
    local.lamportTime = ++this.#clock;
    return true;
  }

  #event(
    networkId: string,
    { entry, lamportTime, deletedAtMs }: LocalEntry,
    nowMs: number,
  ): NetworkdbTableEvent {
    const { CREATE, DELETE } = NetworkdbTableEvent_Type;
    const remainingMs = deletedAtMs === undefined ? 0 : deletedAtMs + REAP_MS - nowMs;
    return makeNetworkdbTableEvent({
      type: deletedAtMs === undefined ? CREATE : DELETE,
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

function keyOf({ table, key }: TableEntry): string {
  return `${table} ${key}`;
}
