import { deepEqual } from "../../base/object/deep-equal.ts";
import { err, type Result } from "../../base/result.ts";
import type { Network, Node, Service, Task } from "../../model/generated/types.ts";
import {
  heldByNode,
  heldByService,
  heldByTask,
  isIngress,
  type HeldAddresses,
} from "./attachments.ts";
import { NetworkPool } from "./network-pool.ts";
import { NodeUse } from "./node-use.ts";
import { PortCursor } from "./ports.ts";

/** Everything there is, as a new leader finds it; a read transaction of the store is one. */
export interface ClusterObjects {
  readonly networks: { all(): readonly Network[] };
  readonly nodes: { all(): readonly Node[] };
  readonly services: { all(): readonly Service[] };
  readonly tasks: { all(): readonly Task[] };
}

/** Where one finds who was given an address. */
export interface OwnerLookup {
  readonly nodes: { get(id: string): Node | undefined };
  readonly services: { get(id: string): Service | undefined };
  readonly tasks: { get(id: string): Task | undefined };
}

/** Something of the cluster as it was before a commit and as it is after. */
export interface ObjectChange<T> {
  readonly before: T | undefined;
  readonly after: T | undefined;
}

/** So many addresses may be given in transactions before it is asked what became of them. */
const MAX_UNCOMMITTED = 1024;

/**
 * Who has which address, as the commits say: every change costs what changed, however much there
 * is. A new leader reads it from the store, and changes nothing of what it finds. What a transaction
 * is given counts as taken at once, and is free again when nobody has it in the end.
 */
export class AddressAllocator {
  /** Where to look next for a port that nobody publishes. */
  readonly ports = new PortCursor();
  readonly #pools = new Map<string, NetworkPool>();
  readonly #nodeNetworks = new NodeUse();
  readonly #attachedNodes = new Map<string, number>();
  #nodeCount = 0;
  #ingressId: string | undefined;

  constructor(cluster: ClusterObjects) {
    for (const after of cluster.networks.all()) this.onNetworkChange({ before: undefined, after });
    for (const after of cluster.nodes.all()) this.onNodeChange({ before: undefined, after });
    for (const after of cluster.services.all()) this.onServiceChange({ before: undefined, after });
    for (const after of cluster.tasks.all()) this.onTaskChange({ before: undefined, after });
  }

  /** The network of the routing mesh. */
  get ingressId(): string | undefined {
    return this.#ingressId;
  }

  /** Whether addresses can be given on the network. */
  has(networkId: string): boolean {
    return this.#pools.has(networkId);
  }

  isTaken(networkId: string, address: string): boolean {
    return this.#pools.get(networkId)?.isTaken(address) === true;
  }

  freeCount(networkId: string): number {
    return this.#pools.get(networkId)?.freeCount ?? 0;
  }

  /** The networks that tasks on the node have addresses of. */
  networksUsedOn(nodeId: string): ReadonlySet<string> {
    return this.#nodeNetworks.networksOf(nodeId);
  }

  /** Addresses for a task: some are left for nodes that may have to carry the network yet. */
  allocateForTask(
    { id, wanted = [] }: { readonly id: string; readonly wanted?: readonly string[] },
    networkId: string,
    owners: OwnerLookup,
  ): Result<readonly string[], string> {
    const reserveCount = this.#nodeCount - (this.#attachedNodes.get(networkId) ?? 0);
    const owner = `task/${id}`;
    return this.#allocate(networkId, owners, (pool) =>
      wanted.length > 0
        ? pool.allocateExact(owner, wanted)
        : pool.allocate(owner, Math.max(0, reserveCount)),
    );
  }

  /** Addresses for a service or a node. */
  allocateFor(
    kind: "service" | "node",
    id: string,
    networkId: string,
    owners: OwnerLookup,
  ): Result<readonly string[], string> {
    return this.#allocate(networkId, owners, (pool) => pool.allocate(`${kind}/${id}`, 0));
  }

  /** Takes back what was given and is not wanted after all. */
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

  /** Gives the networks on which addresses became free. */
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
    if (before && before.attachments === after?.attachments) return [];
    const [previous, current] = [heldByNode(before), heldByNode(after)];
    for (const { networkId } of previous) this.#countAttached(networkId, -1);
    for (const { networkId } of current) this.#countAttached(networkId, 1);
    return this.#replaceAddresses(previous, current);
  }

  #countAttached(networkId: string, delta: number): void {
    this.#attachedNodes.set(networkId, (this.#attachedNodes.get(networkId) ?? 0) + delta);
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

/** Addresses that were given in transactions which came to nothing are free again. */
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
