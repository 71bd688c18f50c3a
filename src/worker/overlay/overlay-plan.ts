import { deepEqual } from "../../base/object/deep-equal.ts";
import { MultiMap } from "../../base/object/multi-map.ts";
import type {
  OverlayChange,
  OverlayEndpoint,
  OverlayPeer,
  OverlayService,
} from "../../model/generated/types.ts";
import { bareAddress } from "./addresses.ts";
import { balancerOf, meshServiceOf, type Balancer, type MeshService } from "./balancers.ts";
import { deadEndpoints } from "./failures/dead-endpoints.ts";
import { withoutExcluded } from "./failures/excluded-nodes.ts";
import { UsedAddresses } from "./firewall/used-addresses.ts";
import { planNetwork, type NetworkPlan } from "./network-plan.ts";
import { OverlayNames } from "./dns/overlay-names.ts";
import { OverlayTables, serviceKey, type Difference, type Differences } from "./overlay-tables.ts";
import {
  DesiredEntries,
  endpointEntries,
  peerEntries,
  type EntryChange,
  type TunnelEntry,
} from "./tunnel-entries.ts";
import { wireGuardPeers, type WireGuardPlan } from "./wireguard-plan.ts";

/** Changes to apply on this node after one message. The order of keys is unspecified. */
export interface PlanChange {
  readonly networks: readonly Difference<NetworkPlan>[];
  readonly entries: EntryChange;
  readonly balancers: readonly Difference<Balancer>[];
  readonly mesh: readonly Difference<MeshService>[];
  /** True if the WireGuard plan has changed. */
  readonly wireGuard: boolean;
  /** Set if a node has joined or left `ingress`, or changed its address there. */
  readonly meshPeers?: true;
  /** Endpoints whose connections must be reset, if any. */
  readonly dead?: readonly OverlayEndpoint[];
}

/**
 * Desired kernel and DNS state for this node's networks, updated incrementally. The cost of an
 * endpoint change depends on the size of its service, not on the total number of endpoints.
 */
export class OverlayPlan {
  readonly names: OverlayNames;
  readonly addresses = new UsedAddresses();
  readonly #nodeId: string;
  readonly #tables = new OverlayTables();
  readonly #networks = new Map<string, NetworkPlan>();
  readonly #entries = new DesiredEntries();
  readonly #balancers = new Map<string, Balancer>();
  readonly #mesh = new Map<string, MeshService>();
  readonly #byNetwork = new MultiMap();
  readonly #byService = new MultiMap();
  /** Keys of this node's endpoints, by network id and address. */
  readonly #byAddress = new MultiMap();
  #excluded: ReadonlySet<string> = new Set();

  constructor(nodeId: string) {
    this.#nodeId = nodeId;
    this.names = new OverlayNames(nodeId);
  }

  /** Version of the last message, or zero before the first. */
  get version(): number {
    return this.#tables.version;
  }

  get networks(): ReadonlyMap<string, NetworkPlan> {
    return this.#networks;
  }

  /** The ingress network, if present. */
  get meshNetwork(): NetworkPlan | undefined {
    return [...this.#networks.values()].find(({ ingress }) => ingress);
  }

  /** Returns undefined if no network is encrypted. */
  wireGuard(): WireGuardPlan | undefined {
    const encrypted = [...this.#networks.values()].filter(({ encryption }) => encryption);
    const [first] = encrypted;
    if (first?.encryption === undefined) return undefined;
    return {
      ...first.encryption,
      port: first.underlayPort,
      tunnelPort: first.tunnelPort,
      peers: wireGuardPeers(encrypted.flatMap(({ id }) => this.peersOf(id))),
    };
  }

  entries(): readonly TunnelEntry[] {
    return this.#entries.all();
  }

  entriesOn(networkId: string): readonly TunnelEntry[] {
    return this.#entries.of(this.#byNetwork.get(networkId));
  }

  /** Returns the other nodes on the network. */
  peersOf(networkId: string): readonly OverlayPeer[] {
    return this.#membersOf(networkId, "peer").flatMap((key) => this.#tables.peers.get(key) ?? []);
  }

  /** Addresses of the other nodes on any of the networks. */
  nodeAddresses(): readonly string[] {
    const peers = [...this.#tables.peers.values()].filter(({ nodeId }) => nodeId !== this.#nodeId);
    return [...new Set(peers.map(({ nodeAddress }) => nodeAddress))];
  }

  /** Returns the address of another node on any of the networks. */
  addressOf(nodeId: string): string | undefined {
    return [...this.#tables.peers.values()].find((each) => each.nodeId === nodeId)?.nodeAddress;
  }

  servicesOn(networkId: string): readonly OverlayService[] {
    const keys = this.#membersOf(networkId, "service");
    return keys.flatMap((key) => this.#tables.services.get(key) ?? []);
  }

  /** Returns the service of the local task with this address. */
  serviceAt(networkId: string, address: string): OverlayService | undefined {
    const [key = ""] = this.#byAddress.get(`${networkId} ${address}`);
    const endpoint = this.#tables.endpoints.get(key);
    return endpoint && this.#tables.services.get(serviceKey(endpoint));
  }

  endpointsOn(networkId: string): readonly OverlayEndpoint[] {
    return this.#membersOf(networkId, "endpoint").flatMap(
      (key) => this.#tables.endpoints.get(key) ?? [],
    );
  }

  /** Returns undefined unless this node is on the network. */
  members(id: string): Pick<OverlayChange, "peers" | "services" | "endpoints"> | undefined {
    if (!this.#networks.has(id)) return undefined;
    return {
      peers: this.peersOf(id),
      services: this.servicesOn(id),
      endpoints: this.endpointsOn(id),
    };
  }

  balancers(networkIds: readonly string[]): readonly Balancer[] {
    const selection = new Set(networkIds);
    return [...this.#balancers.values()].filter(({ networkId }) => selection.has(networkId));
  }

  /** True if the service has a task on this network that is starting or stopping. */
  isConverging(service: Pick<Balancer, "networkId" | "serviceId">): boolean {
    return this.#endpointsOf(serviceKey(service)).some(({ serving }) => !serving);
  }

  meshServices(): readonly MeshService[] {
    return [...this.#mesh.values()];
  }

  /** Returns a message that gives a new plan the same contents. */
  snapshot(): OverlayChange {
    return this.#tables.snapshot();
  }

  apply(change: OverlayChange): PlanChange {
    const differences = this.#tables.apply(change);
    this.#index(differences);
    const networks = differences.networks.map((each) => this.#replan(each));
    const changedNetworks = new Set(networks.map(({ key }) => key));
    this.#claimEntries(differences, changedNetworks);
    this.names.apply(this.#tables, differences);
    const services = this.#touchedServices(differences, changedNetworks);
    this.addresses.apply(differences);
    const dead = deadEndpoints(differences.endpoints);
    const meshPeers = differences.peers.some(
      ({ before, after }) => this.#networks.get((before ?? after)?.networkId ?? "")?.ingress,
    );
    return {
      networks,
      entries: this.#entries.takeChange(),
      balancers: services.flatMap((key) => this.#updateBalancer(key)),
      mesh: services.flatMap((key) => this.#updateMeshService(key)),
      wireGuard: this.#changesWireGuard(networks, differences),
      ...(meshPeers && { meshPeers }),
      ...(dead.length > 0 && { dead }),
    };
  }

  /**
   * Sets the nodes whose tasks get no new connections. Their tunnel entries stay, for open
   * connections and probes. Scans all endpoints, but only if the set has changed.
   */
  exclude(nodeIds: ReadonlySet<string>): PlanChange {
    const before = this.#excluded;
    const hasChanged = (nodeId: string): boolean => before.has(nodeId) !== nodeIds.has(nodeId);
    const endpoints = [...before, ...nodeIds].some(hasChanged)
      ? [...this.#tables.endpoints.values()].filter(({ nodeId }) => hasChanged(nodeId))
      : [];
    const services = [...new Set(endpoints.map(serviceKey))].toSorted();
    this.#excluded = nodeIds;
    this.names.exclude(nodeIds);
    return {
      networks: [],
      entries: { put: [], removed: [] },
      balancers: services.flatMap((key) => this.#updateBalancer(key)),
      mesh: services.flatMap((key) => this.#updateMeshService(key)),
      wireGuard: false,
    };
  }

  #changesWireGuard(networks: readonly Difference<NetworkPlan>[], { peers }: Differences): boolean {
    return (
      networks.some(({ before, after }) => before?.encryption ?? after?.encryption) ||
      peers.some(({ before, after }) => {
        const id = (before ?? after)?.networkId ?? "";
        return this.#networks.get(id)?.encryption !== undefined;
      })
    );
  }

  #membersOf(networkId: string, selection: string): readonly string[] {
    const members = [...this.#byNetwork.get(networkId)].map((member) => member.split(" "));
    return members.flatMap(([kind, key = ""]) => (kind === selection ? [key] : [])).toSorted();
  }

  #index({ peers, endpoints, services }: Differences): void {
    for (const each of peers) this.#group(`peer ${each.key}`, each, ({ networkId }) => networkId);
    for (const each of services)
      this.#group(`service ${each.key}`, each, ({ networkId }) => networkId);
    for (const each of endpoints) {
      this.#group(`endpoint ${each.key}`, each, ({ networkId }) => networkId);
      if (each.before) this.#byService.delete(serviceKey(each.before), each.key);
      if (each.after) this.#byService.add(serviceKey(each.after), each.key);
      for (const key of this.#localAddressKeys(each.before)) this.#byAddress.delete(key, each.key);
      for (const key of this.#localAddressKeys(each.after)) this.#byAddress.add(key, each.key);
    }
  }

  #localAddressKeys(endpoint: OverlayEndpoint | undefined): readonly string[] {
    if (endpoint?.nodeId !== this.#nodeId) return [];
    return endpoint.addresses.map((each) => `${endpoint.networkId} ${bareAddress(each)}`);
  }

  #group<T>(
    member: string,
    { before, after }: Difference<T>,
    networkOf: (item: T) => string,
  ): void {
    if (before) this.#byNetwork.delete(networkOf(before), member);
    if (after) this.#byNetwork.add(networkOf(after), member);
  }

  #replan({ key, after }: Differences["networks"][number]): Difference<NetworkPlan> {
    const before = this.#networks.get(key);
    const plan = after && planNetwork(after, this.#nodeId);
    if (plan) this.#networks.set(key, plan);
    else this.#networks.delete(key);
    return { key, before, after: plan };
  }

  /**
   * Recomputes the tunnel entries of changed peers and endpoints, and of all members of changed
   * networks.
   */
  #claimEntries({ peers, endpoints }: Differences, changedNetworks: ReadonlySet<string>): void {
    const members = new Set([...changedNetworks].flatMap((id) => [...this.#byNetwork.get(id)]));
    for (const { key } of peers) members.add(`peer ${key}`);
    for (const { key } of endpoints) members.add(`endpoint ${key}`);
    for (const member of members) this.#entries.replace(member, this.#entriesOf(member));
  }

  #entriesOf(member: string): readonly TunnelEntry[] {
    const [kind = "", key = ""] = member.split(" ");
    const item = kind === "peer" ? this.#tables.peers.get(key) : this.#tables.endpoints.get(key);
    const network = item && this.#networks.get(item.networkId);
    // Local containers are on the bridge and need no tunnel entries.
    if (!network || item.nodeId === this.#nodeId) return [];
    return "taskId" in item ? endpointEntries(network, item) : peerEntries(network, item);
  }

  #touchedServices(
    { endpoints, services }: Differences,
    changedNetworks: ReadonlySet<string>,
  ): readonly string[] {
    const keys = new Set(services.map(({ key }) => key));
    for (const endpoint of endpoints.flatMap(({ before, after }) =>
      [before ?? [], after ?? []].flat(),
    )) {
      // Another owner of an address may gain or lose its source translation.
      const owners = endpoint.addresses.flatMap((each) =>
        this.names.endpointsAt(endpoint.networkId, bareAddress(each)),
      );
      for (const each of [endpoint, ...owners]) keys.add(serviceKey(each));
    }
    for (const id of changedNetworks) {
      for (const member of this.#byNetwork.get(id)) {
        const [kind, key = ""] = member.split(" ");
        if (kind === "service") keys.add(key);
      }
    }
    return [...keys].toSorted();
  }

  #updateBalancer(key: string): readonly Difference<Balancer>[] {
    const service = this.#tables.services.get(key);
    const network = service && this.#networks.get(service.networkId);
    const isShared = (address: string): boolean =>
      this.names.endpointsAt(network?.id ?? "", address).length > 1;
    const after = network && balancerOf(network, service, this.#endpointsOf(key), isShared);
    return replaceEntry(this.#balancers, key, after);
  }

  #updateMeshService(key: string): readonly Difference<MeshService>[] {
    const service = this.#tables.services.get(key);
    const isIngress = service && this.#networks.get(service.networkId)?.ingress === true;
    const after = isIngress
      ? meshServiceOf(service, this.#endpointsOf(key), this.#nodeId)
      : undefined;
    return replaceEntry(this.#mesh, key, after);
  }

  #endpointsOf(key: string): readonly OverlayEndpoint[] {
    const keys = [...this.#byService.get(key)];
    const endpoints = keys.flatMap((each) => this.#tables.endpoints.get(each) ?? []);
    return withoutExcluded(endpoints, this.#excluded);
  }
}

function replaceEntry<T>(map: Map<string, T>, key: string, after: T | undefined): Difference<T>[] {
  const before = map.get(key);
  if (before === undefined && after === undefined) return [];
  if (before !== undefined && after !== undefined && deepEqual(before, after)) return [];
  if (after === undefined) map.delete(key);
  else map.set(key, after);
  return [{ key, before, after }];
}
