import type {
  Network,
  NetworkAttachment,
  Node,
  Service,
  Task,
} from "../../model/generated/types.ts";
import { dataPathAddressOf } from "../../model/labels/data-path.ts";
import { presenceOf, serves } from "../../model/node/condition.ts";
import { wireGuardKeyOf } from "../../model/node/wireguard-keys.ts";
import {
  attachmentChanges,
  isIngress,
  needsIngress,
  networksOf,
} from "../allocator/attachments.ts";
import type { Change, ReadTx } from "../store/store.ts";
import { isOnNetwork, getsTraffic, isStartingMember, isStopping } from "./describe-networks.ts";
import { FEATURES, hasFeature } from "../../model/node/features.ts";

export type EntryKind = "network" | "peer" | "endpoint" | "service";

/** Identifies an overlay entry that may have to be sent to nodes. */
export interface NetworkEntryKey {
  readonly networkId: string;
  readonly kind: EntryKind;
  /** Id of the network, node, task or service, depending on `kind`. */
  readonly id: string;
}

export interface NetworkMembers {
  readonly nodes: Set<string>;
  readonly tasks: Set<string>;
  readonly services: Set<string>;
}

const NO_MEMBERS: NetworkMembers = { nodes: new Set(), tasks: new Set(), services: new Set() };

/** Index of the nodes, tasks and services on each network, updated incrementally from commits. */
export class NetworkUsage {
  readonly #networks = new Map<string, NetworkMembers>();
  #ingressId: string | undefined;

  constructor(tx: ReadTx, tasks = tx.tasks.all()) {
    for (const network of tx.networks.all()) this.#trackIngress(network);
    for (const node of tx.nodes.all())
      this.#updateMembership("nodes", node.id, [], nodeNetworks(node));
    for (const service of tx.services.all()) {
      this.#updateMembership("services", service.id, [], this.#serviceNetworks(service));
    }
    for (const task of tasks) this.addTask(task);
  }

  /** Indexes the current version of a task that the constructor left out. Idempotent. */
  addTask(task: Task): void {
    this.#updateMembership("tasks", task.id, [], taskNetworks(task));
  }

  on(networkId: string): NetworkMembers {
    return this.#networks.get(networkId) ?? NO_MEMBERS;
  }

  /** The ingress network while no port is published. Every node is on it, but none needs it. */
  get idleNetworkId(): string | undefined {
    const id = this.#ingressId;
    return id !== undefined && this.on(id).services.size === 0 ? id : undefined;
  }

  /** Networks that the node must set up. */
  activeNetworksOf(node: Node | undefined): ReadonlySet<string> {
    const { idleNetworkId } = this;
    return new Set(nodeNetworks(node).filter((id) => id !== idleNetworkId));
  }

  /** Updates the index and returns the overlay entries that the change affects. */
  applyChange(change: Change, tx: ReadTx): readonly NetworkEntryKey[] {
    switch (change.kind) {
      case "network":
        if (change.action !== "remove") this.#trackIngress(change.object);
        else if (change.object.id === this.#ingressId) this.#ingressId = undefined;
        return this.#networkKeys(change.object.id, change.action === "update");
      case "node":
        return this.#onNodeChange(...beforeAndAfter(change), tx);
      case "service":
        return this.#onServiceChange(...beforeAndAfter(change));
      case "task":
        return this.#onTaskChange(...beforeAndAfter(change));
      default:
        return [];
    }
  }

  /** Peers have a key only while their network is encrypted. */
  #networkKeys(networkId: string, withPeers: boolean): readonly NetworkEntryKey[] {
    const nodeIds = withPeers ? [...this.on(networkId).nodes] : [];
    return [
      { networkId, kind: "network", id: networkId },
      ...nodeIds.map((id): NetworkEntryKey => ({ networkId, kind: "peer", id })),
    ];
  }

  #trackIngress(network: Network): void {
    if (isIngress(network)) this.#ingressId = network.id;
  }

  #onNodeChange(
    before: Node | undefined,
    after: Node | undefined,
    tx: ReadTx,
  ): readonly NetworkEntryKey[] {
    const id = after?.id ?? before?.id ?? "";
    const { left, joined } = attachmentChanges(before, after);
    this.#updateMembership("nodes", id, networkIdsOf(left), networkIdsOf(joined));
    const addressChanged =
      dataPathAddressOf(before) !== dataPathAddressOf(after) ||
      hasFeature(before, FEATURES.meshIpv6) !== hasFeature(after, FEATURES.meshIpv6);
    const stateChanged =
      presenceOf(before) !== presenceOf(after) || serves(before) !== serves(after);
    const rekeyed = wireGuardKeyOf(before) !== wireGuardKeyOf(after);
    const changed = addressChanged || rekeyed ? (after?.attachments ?? []) : joined;
    const all = [...new Set(networkIdsOf(left.concat(changed)))];
    const peerKeys = all.map((networkId): NetworkEntryKey => ({ networkId, kind: "peer", id }));
    if (!addressChanged && !stateChanged) return peerKeys;
    // Endpoints include their node's address and depend on its state.
    const endpoints = tx.tasks.onNode(id).flatMap(endpointKeys);
    return [...peerKeys, ...endpoints];
  }

  #onServiceChange(
    before: Service | undefined,
    after: Service | undefined,
  ): readonly NetworkEntryKey[] {
    const same = before?.spec === after?.spec && before?.endpoint === after?.endpoint;
    if (same) return [];
    const id = after?.id ?? before?.id ?? "";
    const [left, joined] = [this.#serviceNetworks(before), this.#serviceNetworks(after)];
    this.#updateMembership("services", id, left, joined);
    return [...new Set([...left, ...joined])].map((networkId) => ({
      networkId,
      kind: "service",
      id,
    }));
  }

  #onTaskChange(before: Task | undefined, after: Task | undefined): readonly NetworkEntryKey[] {
    const [left, joined] = [taskNetworks(before), taskNetworks(after)];
    const same =
      before?.networks === after?.networks &&
      left.length === joined.length &&
      before?.nodeId === after?.nodeId &&
      getsTraffic(before) === getsTraffic(after) &&
      isStartingMember(before) === isStartingMember(after) &&
      isStopping(before) === isStopping(after);
    if (same) return [];
    const id = after?.id ?? before?.id ?? "";
    this.#updateMembership("tasks", id, left, joined);
    return [...new Set([...left, ...joined])].map((networkId) => ({
      networkId,
      kind: "endpoint",
      id,
    }));
  }

  #serviceNetworks(service: Service | undefined): readonly string[] {
    if (!service) return [];
    const { spec, endpoint } = service;
    const specNetworks = networksOf(spec).map(({ target }) => target);
    const virtual = endpoint?.virtualIps.map(({ networkId }) => networkId) ?? [];
    const mesh = needsIngress(spec.endpoint) ? [this.#ingressId ?? ""] : [];
    return [...new Set([...specNetworks, ...virtual, ...mesh])].filter((id) => id !== "");
  }

  #updateMembership(
    table: keyof NetworkMembers,
    id: string,
    left: readonly string[],
    joined: readonly string[],
  ): void {
    for (const networkId of left) this.#networks.get(networkId)?.[table].delete(id);
    for (const networkId of joined) {
      const members = this.#networks.get(networkId) ?? {
        nodes: new Set<string>(),
        tasks: new Set<string>(),
        services: new Set<string>(),
      };
      this.#networks.set(networkId, members);
      members[table].add(id);
    }
    for (const networkId of left) {
      const { nodes, tasks, services } = this.on(networkId);
      if (nodes.size + tasks.size + services.size === 0) this.#networks.delete(networkId);
    }
  }
}

export function nodeNetworks(node: Node | undefined): readonly string[] {
  return networkIdsOf(node?.attachments ?? []);
}

function networkIdsOf(attachments: readonly NetworkAttachment[]): readonly string[] {
  return attachments.map(({ network }) => network.id);
}

function taskNetworks(task: Task | undefined): readonly string[] {
  if (!task || !isOnNetwork(task)) return [];
  return task.networks.map(({ network }) => network.id);
}

export function endpointKeys(task: Task): readonly NetworkEntryKey[] {
  return taskNetworks(task).map((networkId) => ({ networkId, kind: "endpoint", id: task.id }));
}

function beforeAndAfter<T>(
  change: { readonly object: T } & (
    { readonly action: "create" | "remove" } | { readonly action: "update"; readonly previous: T }
  ),
): readonly [before: T | undefined, after: T | undefined] {
  if (change.action === "update") return [change.previous, change.object];
  return change.action === "create" ? [undefined, change.object] : [change.object, undefined];
}
