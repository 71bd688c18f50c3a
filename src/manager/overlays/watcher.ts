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
import { withCondition, withLastResort } from "./last-resorts.ts";

/**
 * Tracks unsent overlay changes for one node. When the node's set of networks changes, which is
 * rare, the full state is resent.
 */
export class Watcher {
  readonly nodeId: string;
  readonly wake = new Wake();
  /** Ends the node's stream. */
  readonly controller = new AbortController();
  /** The highest version that the node has applied. */
  applied = -1;
  #networkIds: ReadonlySet<string> | undefined;
  #dirty = new Map<string, NetworkEntryKey>();
  #checks: OverlayCheck[] = [];

  constructor(nodeId: string) {
    this.nodeId = nodeId;
  }

  get networkIds(): Iterable<string> {
    return this.#networkIds ?? [];
  }

  /** True if the network has been sent to the node. */
  hasNetwork(networkId: string): boolean {
    return this.#networkIds?.has(networkId) === true;
  }

  /** Marks an entry as changed, if the node has its network. */
  mark(entry: NetworkEntryKey): void {
    if (!this.hasNetwork(entry.networkId)) return;
    this.#dirty.set(`${entry.kind}/${entry.networkId}/${entry.id}`, entry);
    this.wake.set();
  }

  /** Queues a check. Returns false if the node does not have the network. */
  requestCheck(check: OverlayCheck): boolean {
    if (!check.listeners && !this.hasNetwork(check.networkId)) return false;
    this.#checks.push(check);
    this.wake.set();
    return true;
  }

  /** Returns and clears the unsent changes, or undefined if there are none. */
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
    networks: collect("network", (id) => describeNetwork(tx, id, nodeId)),
    peers: collect("peer", (id, peerId) =>
      peerId === nodeId ? undefined : withCondition(tx, describePeer(tx, id, peerId)),
    ),
    endpoints: collect("endpoint", (id, taskId) =>
      withLastResort(tx, describeEndpoint(tx, id, taskId)),
    ),
    services: collect("service", (id, serviceId) => describeService(tx, id, serviceId)),
    removedNetworks: removed("network"),
    removedPeers: removed("peer"),
    removedEndpoints: removed("endpoint"),
    removedServices: removed("service"),
    hasRestrictedPorts: true,
    ...head,
  });
}

function sameSet(left: ReadonlySet<string>, right: ReadonlySet<string>): boolean {
  return left.size === right.size && [...left].every((each) => right.has(each));
}
