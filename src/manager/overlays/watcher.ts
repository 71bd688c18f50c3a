import {
  makeOverlayChange,
  type OverlayChange,
  type OverlayCheck,
} from "../../model/generated/types.ts";
import { Wake } from "../../system/async/wake.ts";
import type { ReadTx } from "../store/store.ts";
import type { NetworkUsage, NetworkEntryKey, EntryKind } from "../assignment/network-usage.ts";
import { describeNetwork } from "../assignment/describe-networks.ts";
import type { Descriptions } from "./descriptions.ts";

/** Ids of some entries of one network. */
type EntryIds = Readonly<Record<EntryKind, Set<string>>>;

/** Tracks unsent overlay changes for one node. Only its first message has the full state. */
export class Watcher {
  readonly nodeId: string;
  readonly wake = new Wake();
  /** Ends the node's stream. */
  readonly controller = new AbortController();
  /** The highest version that the node has applied. */
  applied = -1;
  #networkIds: ReadonlySet<string> | undefined;
  /** By network. */
  #dirty = new Map<string, EntryIds>();
  #checks: OverlayCheck[] = [];

  constructor(nodeId: string) {
    this.nodeId = nodeId;
  }

  /** The networks that have been sent to the node. */
  get networkIds(): ReadonlySet<string> {
    return this.#networkIds ?? new Set();
  }

  hasNetwork(networkId: string): boolean {
    return this.#networkIds?.has(networkId) === true;
  }

  /** Marks an entry as changed, if the node has its network. */
  mark({ networkId, kind, id }: NetworkEntryKey): void {
    if (!this.hasNetwork(networkId)) return;
    const ids = this.#dirtyOn(networkId);
    // The node's own addresses are in the network's entry.
    if (kind === "peer" && id === this.nodeId) ids.network.add(networkId);
    else ids[kind].add(id);
    this.wake.set();
  }

  /** Queues a check. Returns false if the node does not have the network. */
  requestCheck(check: OverlayCheck): boolean {
    if (!check.listeners && !this.hasNetwork(check.networkId)) return false;
    this.#checks.push(check);
    this.wake.set();
    return true;
  }

  /** Estimates the number of entries in the next message. */
  countUnsent(tx: ReadTx, usage: NetworkUsage): number {
    let count = 0;
    for (const { peer, endpoint, service } of this.#dirty.values())
      count += peer.size + endpoint.size + service.size;
    for (const networkId of this.#joinedOrLeft(usage.activeNetworksOf(tx.nodes.get(this.nodeId)))) {
      const { nodes, tasks, services } = usage.on(networkId);
      count += nodes.size + tasks.size + services.size;
    }
    return count;
  }

  /** Returns and clears the unsent changes, or undefined if there are none. */
  take(
    tx: ReadTx,
    usage: NetworkUsage,
    version: number,
    descriptions: Descriptions,
  ): OverlayChange | undefined {
    const networkIds = usage.activeNetworksOf(tx.nodes.get(this.nodeId));
    for (const networkId of this.#joinedOrLeft(networkIds)) this.#markAll(networkId, usage);
    const [complete, dirty] = [this.#networkIds === undefined, this.#dirty];
    this.#networkIds = networkIds;
    this.#dirty = new Map();
    if (!complete && dirty.size === 0 && this.#checks.length === 0) return undefined;
    const collect = <T>(kind: EntryKind, describe: (networkId: string, id: string) => T) =>
      partition(dirty, kind, (networkId, id) =>
        networkIds.has(networkId) ? describe(networkId, id) : undefined,
      );
    const networks = collect("network", (id) => describeNetwork(tx, id, this.nodeId));
    const peers = collect("peer", (on, id) => descriptions.get(tx, "peer", on, id));
    const endpoints = collect("endpoint", (on, id) => descriptions.get(tx, "endpoint", on, id));
    const services = collect("service", (on, id) => descriptions.get(tx, "service", on, id));
    return makeOverlayChange({
      version,
      complete,
      checks: this.#checks.splice(0),
      hasRestrictedPorts: true,
      networks: networks.present,
      peers: peers.present,
      endpoints: endpoints.present,
      services: services.present,
      ...(!complete && {
        removedNetworks: networks.removedKeys,
        removedPeers: peers.removedKeys,
        removedEndpoints: endpoints.removedKeys,
        removedServices: services.removedKeys,
      }),
    });
  }

  #joinedOrLeft(networkIds: ReadonlySet<string>): readonly string[] {
    const joined = [...networkIds].filter((id) => !this.hasNetwork(id));
    return joined.concat([...this.networkIds].filter((id) => !networkIds.has(id)));
  }

  /** A node keeps a removed network's entries unless the message names each of them. */
  #markAll(networkId: string, usage: NetworkUsage): void {
    const { nodes, tasks, services } = usage.on(networkId);
    const ids = this.#dirtyOn(networkId);
    ids.network.add(networkId);
    for (const id of nodes) if (id !== this.nodeId) ids.peer.add(id);
    for (const id of tasks) ids.endpoint.add(id);
    for (const id of services) ids.service.add(id);
  }

  #dirtyOn(networkId: string): EntryIds {
    let ids = this.#dirty.get(networkId);
    if (!ids) {
      ids = { network: new Set(), peer: new Set(), endpoint: new Set(), service: new Set() };
      this.#dirty.set(networkId, ids);
    }
    return ids;
  }
}

function partition<T>(
  dirty: ReadonlyMap<string, EntryIds>,
  kind: EntryKind,
  describe: (networkId: string, id: string) => T | undefined,
): { readonly present: readonly NonNullable<T>[]; readonly removedKeys: readonly string[] } {
  const [present, removedKeys]: [NonNullable<T>[], string[]] = [[], []];
  for (const [networkId, ids] of dirty) {
    for (const id of ids[kind]) {
      const entry = describe(networkId, id);
      if (entry) present.push(entry);
      else removedKeys.push(kind === "network" ? id : `${networkId}/${id}`);
    }
  }
  return { present, removedKeys };
}
