import {
  makeOverlayChange,
  type OverlayChange,
  type OverlayCheck,
} from "../../model/generated/types.ts";
import { Wake } from "../../system/async/wake.ts";
import type { ReadTx } from "../store/store.ts";
import type { NetworkUsage, NetworkEntryKey, EntryKind } from "../assignment/network-usage.ts";
import {
  describeEndpoint,
  describeNetwork,
  describePeer,
  describeService,
} from "../assignment/describe-networks.ts";

/**
 * What one node has been told of the networks that it carries, and what it has not yet. Which
 * networks those are changes seldom: it is then told everything anew.
 */
export class Watcher {
  readonly nodeId: string;
  readonly wake = new Wake();
  /** The version up to which everything is in force on the node. */
  applied = -1;
  #networkIds: ReadonlySet<string> | undefined;
  #dirty = new Map<string, NetworkEntryKey>();
  #checks: OverlayCheck[] = [];

  constructor(nodeId: string) {
    this.nodeId = nodeId;
  }

  /** Whether the node was told of the network. */
  hasNetwork(networkId: string): boolean {
    return this.#networkIds?.has(networkId) === true;
  }

  /** Something of a network that the node may carry changed. */
  mark(entry: NetworkEntryKey): void {
    if (!this.hasNetwork(entry.networkId)) return;
    this.#dirty.set(`${entry.kind}/${entry.networkId}/${entry.id}`, entry);
    this.wake.set();
  }

  /** Has the node look at a network that it carries; false where it does not. */
  requestCheck(check: OverlayCheck): boolean {
    if (!this.hasNetwork(check.networkId)) return false;
    this.#checks.push(check);
    this.wake.set();
    return true;
  }

  /** What the node has to be told; undefined when nothing. Counts as told from now on. */
  take(tx: ReadTx, usage: NetworkUsage, version: number): OverlayChange | undefined {
    const networkIds = usage.activeNetworksOf(tx.nodes.get(this.nodeId));
    const before = this.#networkIds;
    const checks = this.#checks.splice(0);
    const dirty = [...this.#dirty.values()];
    this.#dirty.clear();
    this.#networkIds = networkIds;
    if (!before || !sameSet(before, networkIds)) {
      const all = [...networkIds].flatMap((id) => allEntriesOf(id, usage));
      return describeAll(tx, this.nodeId, all, { version, complete: true, checks });
    }
    if (dirty.length === 0 && checks.length === 0) return undefined;
    return describeAll(tx, this.nodeId, dirty, { version, complete: false, checks });
  }
}

function allEntriesOf(networkId: string, usage: NetworkUsage): readonly NetworkEntryKey[] {
  const { nodes, tasks, services } = usage.on(networkId);
  const entries = (kind: EntryKind, ids: Iterable<string>): readonly NetworkEntryKey[] =>
    [...ids].sort().map((id) => ({ networkId, kind, id }));
  return [
    ...entries("network", [networkId]),
    ...entries("peer", nodes),
    ...entries("endpoint", tasks),
    ...entries("service", services),
  ];
}

function describeAll(
  tx: ReadTx,
  nodeId: string,
  entries: readonly NetworkEntryKey[],
  head: Pick<OverlayChange, "version" | "complete" | "checks">,
): OverlayChange {
  const removed = (kind: EntryKind): string[] => (head.complete ? [] : removedIds[kind]);
  const removedIds: Record<EntryKind, string[]> = {
    network: [],
    peer: [],
    endpoint: [],
    service: [],
  };
  const collect = <T>(
    kind: EntryKind,
    describe: (networkId: string, id: string) => T | undefined,
  ): readonly T[] =>
    entries.flatMap((entry) => {
      if (entry.kind !== kind) return [];
      const found = describe(entry.networkId, entry.id);
      if (found !== undefined) return [found];
      removedIds[kind].push(
        kind === "network" ? entry.networkId : `${entry.networkId}/${entry.id}`,
      );
      return [];
    });
  return makeOverlayChange({
    ...head,
    networks: collect("network", (id) => describeNetwork(tx, id, nodeId)),
    peers: collect("peer", (id, peerId) =>
      peerId === nodeId ? undefined : describePeer(tx, id, peerId),
    ),
    endpoints: collect("endpoint", (id, taskId) => describeEndpoint(tx, id, taskId)),
    services: collect("service", (id, serviceId) => describeService(tx, id, serviceId)),
    removedNetworks: removed("network"),
    removedPeers: removed("peer"),
    removedEndpoints: removed("endpoint"),
    removedServices: removed("service"),
  });
}

function sameSet(left: ReadonlySet<string>, right: ReadonlySet<string>): boolean {
  return left.size === right.size && [...left].every((each) => right.has(each));
}
