import { assert } from "../../base/assert.ts";
import { Counter } from "../../base/object/counter.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import { err, type Result } from "../../base/result.ts";
import type { Network, Node, Service, Task } from "../../model/generated/types.ts";
import {
  attachmentChanges,
  heldBy,
  heldByNode,
  heldByService,
  heldByTask,
  isIngress,
  type HeldAddresses,
} from "./attachments.ts";
import { NetworkPool } from "./network-pool.ts";
import { NodeUse } from "./node-use.ts";
import { PortCursor } from "./ports.ts";

/** The objects that the allocator is rebuilt from. `ReadTx` satisfies this interface. */
export interface ClusterObjects {
  readonly networks: { all(): readonly Network[] };
  readonly nodes: { all(): readonly Node[] };
  readonly services: { all(): readonly Service[] };
  readonly tasks: { all(): readonly Task[] };
}

/** Looks up the owner of an address. */
export interface OwnerLookup {
  readonly nodes: { get(id: string): Node | undefined };
  readonly services: { get(id: string): Service | undefined };
  readonly tasks: { get(id: string): Task | undefined };
}

/** An object before and after a commit. */
export interface ObjectChange<T> {
  readonly before: T | undefined;
  readonly after: T | undefined;
}

/** Above this many uncommitted addresses, a pool is checked for leaks from failed transactions. */
const MAX_UNCOMMITTED = 1024;

/**
 * Tracks address ownership incrementally from commits. A new leader rebuilds it from the store and
 * keeps all existing allocations. An address allocated in a transaction counts as taken
 * immediately, and is reclaimed later if the transaction does not commit.
 */
export class AddressAllocator {
  readonly ports = new PortCursor();
  readonly #pools = new Map<string, NetworkPool>();
  readonly #nodeNetworks = new NodeUse();
  readonly #attachedNodes = new Counter();
  #nodeCount = 0;
  #ingressId: string | undefined;

  constructor(cluster: ClusterObjects) {
    for (const after of cluster.networks.all()) this.onNetworkChange({ before: undefined, after });
    for (const after of cluster.nodes.all()) this.onNodeChange({ before: undefined, after });
    for (const after of cluster.services.all()) this.onServiceChange({ before: undefined, after });
    for (const after of cluster.tasks.all()) this.onTaskChange({ before: undefined, after });
  }

  /** Id of the ingress network. */
  get ingressId(): string | undefined {
    return this.#ingressId;
  }

  /** True if the network has an address pool. */
  has(networkId: string): boolean {
    return this.#pools.has(networkId);
  }

  isTaken(networkId: string, address: string): boolean {
    return this.#pools.get(networkId)?.isTaken(address) === true;
  }

  freeCount(networkId: string): number {
    return this.#pools.get(networkId)?.freeCount ?? 0;
  }

  scarcestFreeCount(networkId: string): number {
    return this.#pools.get(networkId)?.scarcestFreeCount ?? 0;
  }

  /** Networks on which the node's tasks have addresses. */
  networksUsedOn(nodeId: string): ReadonlySet<string> {
    return this.#nodeNetworks.networksOf(nodeId);
  }

  /**
   * Allocates a task's addresses, leaving a reserve for nodes that are not attached to the network
   * yet.
   */
  allocateForTask(
    { id, wanted = [] }: { readonly id: string; readonly wanted?: readonly string[] },
    networkId: string,
    owners: OwnerLookup,
  ): Result<readonly string[], string> {
    const reserveCount = this.#nodeCount - this.#attachedNodes.get(networkId);
    const owner = `task/${id}`;
    return this.#allocate(networkId, owners, (pool) =>
      wanted.length > 0
        ? pool.allocateExact(owner, wanted)
        : pool.allocate(owner, Math.max(0, reserveCount)),
    );
  }

  allocateFor(
    kind: "service" | "node",
    id: string,
    networkId: string,
    owners: OwnerLookup,
    fixed: readonly string[] = [],
  ): Result<readonly string[], string> {
    const owner = `${kind}/${id}`;
    return this.#allocate(networkId, owners, (pool) => pool.allocateExact(owner, fixed, true));
  }

  /** Returns those of `addresses` that belong to the network, in CIDR notation. */
  addressesOn(networkId: string, addresses: readonly string[]): readonly string[] {
    return addresses.flatMap((each) => this.#pools.get(networkId)?.inSubnet(each) ?? []);
  }

  /** Releases addresses that were allocated but will not be committed. */
  release(networkId: string, addresses: readonly string[]): void {
    this.#pools.get(networkId)?.release(addresses);
  }

  onNetworkChange({ before, after }: ObjectChange<Network>): void {
    const changed = !deepEqual(before?.ipam, after?.ipam);
    if (before && (!after || changed)) this.#pools.delete(before.id);
    if (before && !after && before.id === this.#ingressId) this.#ingressId = undefined;
    if (!after) return;
    if ((after.ipam?.configs.length ?? 0) > 0 && (changed || !before)) {
      this.#pools.set(after.id, new NetworkPool(after));
    }
    if (isIngress(after) && this.#pools.has(after.id)) this.#ingressId = after.id;
  }

  /** Returns the ids of the networks on which addresses were freed. */
  onTaskChange({ before, after }: ObjectChange<Task>): readonly string[] {
    if ((before?.networks.length ?? 0) + (after?.networks.length ?? 0) === 0) return [];
    const [previous, current] = [heldByTask(before), heldByTask(after)];
    for (const { networkId } of previous) this.#nodeNetworks.leave(before?.nodeId ?? "", networkId);
    for (const { networkId } of current) {
      if (this.#pools.has(networkId)) this.#nodeNetworks.enter(after?.nodeId ?? "", networkId);
    }
    return this.#replaceAddresses(previous, current);
  }

  onServiceChange({ before, after }: ObjectChange<Service>): readonly string[] {
    if (before && before.endpoint === after?.endpoint) return [];
    return this.#replaceAddresses(heldByService(before), heldByService(after));
  }

  onNodeChange({ before, after }: ObjectChange<Node>): readonly string[] {
    this.#nodeCount += Number(after !== undefined) - Number(before !== undefined);
    assert(this.#nodeCount >= 0, "a node is removed only after it was added");
    const { left, joined } = attachmentChanges(before, after);
    const [previous, current] = [heldBy(left), heldBy(joined)];
    for (const { networkId } of previous) this.#attachedNodes.add(networkId, -1);
    for (const { networkId } of current) this.#attachedNodes.add(networkId);
    return this.#replaceAddresses(previous, current);
  }

  #replaceAddresses(
    previous: readonly HeldAddresses[],
    current: readonly HeldAddresses[],
  ): readonly string[] {
    const freed: string[] = [];
    for (const { networkId, addresses } of previous) {
      const retained = current.find((each) => each.networkId === networkId)?.addresses ?? [];
      const released = addresses.filter((address) => !retained.includes(address));
      if (released.length === 0) continue;
      this.#pools.get(networkId)?.release(released);
      freed.push(networkId);
    }
    for (const { networkId, addresses } of current) this.#pools.get(networkId)?.take(addresses);
    return freed;
  }

  #allocate(
    networkId: string,
    owners: OwnerLookup,
    allocate: (pool: NetworkPool) => Result<readonly string[], string>,
  ): Result<readonly string[], string> {
    const pool = this.#pools.get(networkId);
    if (!pool) return err(`network ${networkId} has no subnet`);
    if (pool.uncommitted.size > MAX_UNCOMMITTED) releaseUnowned(pool, networkId, owners);
    const outcome = allocate(pool);
    if (outcome.ok || pool.uncommitted.size === 0) return outcome;
    releaseUnowned(pool, networkId, owners);
    return allocate(pool);
  }
}

/** Releases addresses allocated by transactions that never committed. */
function releaseUnowned(pool: NetworkPool, networkId: string, owners: OwnerLookup): void {
  for (const [address, owner] of [...pool.uncommitted]) {
    const [kind, id = ""] = owner.split("/");
    const current =
      kind === "task"
        ? heldByTask(owners.tasks.get(id))
        : kind === "service"
          ? heldByService(owners.services.get(id))
          : heldByNode(owners.nodes.get(id));
    const isOwned = current.some(
      (each) => each.networkId === networkId && each.addresses.includes(address),
    );
    if (!isOwned) pool.release([address]);
  }
}
