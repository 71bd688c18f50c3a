import { MultiMap } from "../../../base/object/multi-map.ts";
import type { OverlayEndpoint, OverlayService } from "../../../model/generated/types.ts";
import { bareAddress, isIpv6 } from "../addresses.ts";
import type { EndpointState } from "../balancers.ts";
import { withoutExcluded } from "../failures/excluded-nodes.ts";
import {
  serviceKey,
  type Difference,
  type Differences,
  type OverlayTables,
} from "../overlay-tables.ts";
import { textBefore } from "../../../base/text.ts";

export interface NameResolution {
  /** Addresses for A and AAAA records, in no particular order. */
  readonly addresses: readonly string[];
  /** The service's ports. Empty if the name refers to a single task. */
  readonly ports: OverlayService["ports"];
  /** Tasks behind the addresses, for SRV records. */
  readonly targets: readonly { readonly name: string; readonly addresses: readonly string[] }[];
}

/** The owners of a name on one network. */
interface Match {
  readonly networkId: string;
  /** Without `tasks.` and the network's name. */
  readonly name: string;
  readonly isTaskList: boolean;
  readonly services: readonly OverlayService[];
  readonly endpoints: readonly OverlayEndpoint[];
}

const TASKS = "tasks.";

/** Incrementally updated index of DNS names and addresses on all networks except ingress. */
export class OverlayNames {
  readonly #nodeId: string;
  readonly #names = new MultiMap();
  readonly #addresses = new MultiMap();
  readonly #tasks = new MultiMap();
  readonly #members = new MultiMap();
  readonly #networkNames = new Map<string, string>();
  #tables: OverlayTables | undefined;
  #excluded: ReadonlySet<string> = new Set();
  #version = 0;

  constructor(nodeId: string) {
    this.#nodeId = nodeId;
  }

  apply(tables: OverlayTables, { networks, endpoints, services }: Differences): void {
    this.#tables = tables;
    this.#version++;
    for (const { key, after } of networks) {
      // Services that share only the ingress network must not resolve each other.
      if (after && !after.ingress) this.#networkNames.set(key, after.name.toLowerCase());
      else this.#networkNames.delete(key);
    }
    for (const each of services) {
      this.#reindex(this.#names, each, serviceNames, `s ${each.key}`);
      this.#reindex(this.#addresses, each, serviceAddresses, `s ${each.key}`);
    }
    for (const each of endpoints) {
      this.#reindex(this.#names, each, endpointNames, `e ${each.key}`);
      this.#reindex(this.#addresses, each, endpointAddresses, `e ${each.key}`);
      if (each.before) this.#tasks.delete(each.before.taskId, each.key);
      if (each.after) this.#tasks.add(each.after.taskId, each.key);
      this.#reindex(this.#members, each, memberKeys, each.key);
    }
  }

  /** See `withoutExcluded`. */
  exclude(nodeIds: ReadonlySet<string>): void {
    this.#excluded = nodeIds;
    this.#version++;
  }

  /** Changes whenever a name may resolve differently. */
  get version(): number {
    return this.#version;
  }

  /** Total number of index entries. */
  get size(): number {
    return this.#names.size + this.#addresses.size + this.#tasks.size + this.#members.size;
  }

  /** Returns all networks of the local container that has `address` on `networkId`. */
  networksOf(networkId: string, address: string): readonly string[] {
    const networks = new Set<string>();
    for (const { taskId, nodeId } of this.endpointsAt(networkId, address)) {
      if (nodeId !== this.#nodeId) continue;
      for (const key of this.#tasks.get(taskId)) {
        const endpoint = this.#tables?.endpoints.get(key);
        if (endpoint) networks.add(endpoint.networkId);
      }
    }
    return [...networks].toSorted();
  }

  /** Returns the id of the local task with this address, if its service belongs to a project. */
  projectTaskAt(networkId: string, address: string): string | undefined {
    return this.endpointsAt(networkId, address).find(
      (each) =>
        each.nodeId === this.#nodeId && this.#tables?.services.get(serviceKey(each))?.ofProject,
    )?.taskId;
  }

  endpointsAt(networkId: string, address: string): readonly OverlayEndpoint[] {
    const owners = this.#addresses.get(`${networkId} ${address}`);
    return [...owners].flatMap((owner) => this.#endpointOf(owner) ?? []);
  }

  /** True also for an unknown network. */
  isInternal(networkId: string): boolean {
    return this.#tables?.networks.get(networkId)?.internal ?? true;
  }

  subnetsOf(networkId: string): readonly string[] {
    return this.#tables?.networks.get(networkId)?.subnets ?? [];
  }

  isServing(taskId: string): boolean {
    return [...this.#tasks.get(taskId)].some((key) => this.#tables?.endpoints.get(key)?.serving);
  }

  /** True if the address belongs to a service, or to an endpoint that is not given up. */
  isInUse(networkId: string, address: string): boolean {
    const owners = this.#addresses.get(`${networkId} ${address}`);
    return [...owners].some((owner) => this.#endpointOf(owner)?.givenUp !== true);
  }

  /** Sorts networks by name, so that a name on several of them resolves alike on every node. */
  inSearchOrder(networkIds: readonly string[]): readonly string[] {
    const key = (id: string): string => `${this.#networkNames.get(id) ?? ""} ${id}`;
    return networkIds.toSorted((left, right) => (key(left) < key(right) ? -1 : 1));
  }

  /**
   * Resolves a name on the first network that has it, preferring services and then networks of `stack`.
   * Returns undefined for an unknown name. The task `ownTaskId` stands in for its service's virtual addresses.
   */
  find(
    networkIds: readonly string[],
    name: string,
    stack?: string,
    ownTaskId = "",
  ): NameResolution | undefined {
    const canonicalName = name.toLowerCase().replace(/\.$/, "");
    const matches = networkIds.flatMap(
      (networkId) =>
        this.#match(networkId, canonicalName) ??
        this.#match(networkId, this.#withoutNetwork(networkId, canonicalName)) ??
        this.#remainingTasks(networkId, this.#withoutNetwork(networkId, canonicalName)) ??
        [],
    );
    const rank = (match: Match): number => (stack ? this.#rank(match, stack) : 0);
    const [best] = matches.toSorted((left, right) => rank(left) - rank(right));
    if (!best) return undefined;
    const serving = this.#resolve(best, "serving");
    // The proxy looks up task lists, and its routes wait for the health check.
    if (best.isTaskList) return serving;
    const resolution = serving.targets.length > 0 ? serving : this.#resolve(best, "starting");
    return this.#withOwnTask(resolution, best, ownTaskId);
  }

  /** Returns the names of an address, each as `name.network`. */
  reverse(networkIds: readonly string[], address: string): readonly string[] {
    return networkIds.flatMap((networkId) => {
      const network = this.#networkNames.get(networkId);
      if (network === undefined) return [];
      return [...this.#addresses.get(`${networkId} ${address}`)].flatMap((owner) => {
        const name = this.#nameOf(owner);
        return name === undefined ? [] : [`${name}.${network}`];
      });
    });
  }

  #reindex<T extends { readonly networkId: string }>(
    groups: MultiMap,
    { before, after }: Difference<T>,
    namesOf: (item: T) => readonly string[],
    owner: string,
  ): void {
    const scopedNames = (item: T): readonly string[] =>
      namesOf(item).map((name) => `${item.networkId} ${name}`);
    if (before) for (const name of scopedNames(before)) groups.delete(name, owner);
    if (after) for (const name of scopedNames(after)) groups.add(name, owner);
  }

  #match(networkId: string, name: string | undefined): Match | undefined {
    if (name === undefined || !this.#networkNames.has(networkId)) return undefined;
    const ownersOf = (each: string): readonly string[] =>
      [...this.#names.get(`${networkId} ${each}`)].toSorted();
    const owners = ownersOf(name);
    const isTaskList = owners.length === 0 && name.startsWith(TASKS);
    const shortName = isTaskList ? name.slice(TASKS.length) : name;
    const services = (isTaskList ? ownersOf(shortName) : owners).flatMap(
      (owner) => this.#serviceOf(owner) ?? [],
    );
    // Tasks carry their service's aliases, for which the service answers.
    const endpoints = owners
      .flatMap((owner) => this.#endpointOf(owner) ?? [])
      .filter(({ serviceId }) => services.length === 0 || serviceId === "");
    if (services.length + endpoints.length === 0) return undefined;
    const named = (endpoint: OverlayEndpoint): OverlayService | undefined => {
      const service = this.#tables?.services.get(serviceKey(endpoint));
      return service?.hasOneAddress && service.hostname.toLowerCase() === name
        ? service
        : undefined;
    };
    return {
      networkId,
      name: shortName,
      isTaskList,
      // The hostname of a service with one address stands for that address.
      services: [...new Set([...services, ...endpoints.flatMap((each) => named(each) ?? [])])],
      endpoints: endpoints.filter((each) => named(each) === undefined),
    };
  }

  /**
   * Matches `tasks.SERVICE.NETWORK` after the service has left the network, until the update has replaced
   * its tasks. The name without the network would hide the new tasks.
   */
  #remainingTasks(networkId: string, name: string | undefined): Match | undefined {
    if (name?.startsWith(TASKS) !== true || !this.#networkNames.has(networkId)) return undefined;
    const endpoints = [...this.#members.get(`${networkId} ${name}`)].flatMap(
      (key) => this.#tables?.endpoints.get(key) ?? [],
    );
    if (endpoints.length === 0) return undefined;
    return { networkId, name: name.slice(TASKS.length), isTaskList: true, services: [], endpoints };
  }

  /**
   * Lower is better. A stack's services and networks are named `STACK_NAME`. The exact name ranks first,
   * because the prefix of the stack `shop` also fits the stack `shop_test`.
   */
  #rank({ networkId, name, services, endpoints }: Match, stack: string): number {
    const prefix = `${stack.toLowerCase()}_`;
    const owners = [
      ...services.map((each) => each.name),
      ...endpoints.map((each) => each.taskName),
    ];
    const names = owners.map((each) => each.toLowerCase());
    if (names.includes(prefix + name)) return 0;
    if (names.some((each) => each.startsWith(prefix))) return 1;
    return this.#networkNames.get(networkId)?.startsWith(prefix) === true ? 2 : 3;
  }

  /** Returns all owners in this state. Without any, the virtual addresses refuse connections. */
  #resolve({ isTaskList, services, endpoints }: Match, state: EndpointState): NameResolution {
    const named = isTaskList ? endpoints : endpoints.map(withReplicaAddress);
    const containers = targetsOf(withoutExcluded(named, this.#excluded), state);
    // A service's only task also serves while it starts. An alias prefers a service with a ready task.
    const counts = ({ starting }: OverlayEndpoint): boolean =>
      isTaskList || state === "starting" || !starting;
    const all = services.map((service) => ({
      service,
      tasks: targetsOf(this.#membersOf(service).filter(counts), state),
    }));
    const active = all.filter(({ tasks }) => tasks.length > 0);
    const chosen = active.length + containers.length > 0 ? active : all;
    const addresses = chosen.flatMap(({ service, tasks }) =>
      isTaskList || service.virtualAddresses.length === 0
        ? addressesOf(tasks)
        : namedAddresses(service),
    );
    return {
      addresses: [...addresses, ...addressesOf(containers)],
      ports: chosen.flatMap(({ service }) => service.ports),
      targets: [...active.flatMap(({ tasks }) => tasks), ...containers],
    };
  }

  /** A program can listen only on an address of its own, and does so before it is healthy. */
  #withOwnTask(resolution: NameResolution, match: Match, taskId: string): NameResolution {
    const own = [...this.#tasks.get(taskId)]
      .map((key) => this.#tables?.endpoints.get(key))
      .find((each) => each?.networkId === match.networkId);
    const service = match.services.find(({ serviceId }) => serviceId === own?.serviceId);
    if (!own || !service) return resolution;
    const virtual = serviceAddresses(service);
    const others = resolution.addresses.filter((each) => !virtual.includes(each));
    return { ...resolution, addresses: [...new Set([...endpointAddresses(own), ...others])] };
  }

  #membersOf(service: OverlayService): readonly OverlayEndpoint[] {
    const keys = this.#members.get(`${service.networkId} ${serviceKey(service)}`);
    const endpoints = [...keys].flatMap((key) => this.#tables?.endpoints.get(key) ?? []);
    return withoutExcluded(endpoints, this.#excluded);
  }

  #withoutNetwork(networkId: string, name: string): string | undefined {
    const suffix = `.${this.#networkNames.get(networkId) ?? ""}`;
    return name.endsWith(suffix) ? name.slice(0, -suffix.length) : undefined;
  }

  #serviceOf(owner: string): OverlayService | undefined {
    return owner.startsWith("s ") ? this.#tables?.services.get(owner.slice(2)) : undefined;
  }

  #endpointOf(owner: string): OverlayEndpoint | undefined {
    return owner.startsWith("e ") ? this.#tables?.endpoints.get(owner.slice(2)) : undefined;
  }

  #nameOf(owner: string): string | undefined {
    return this.#serviceOf(owner)?.name ?? this.#endpointOf(owner)?.taskName;
  }
}

function memberKeys(endpoint: OverlayEndpoint): readonly string[] {
  const taskList = TASKS + textBefore(endpoint.taskName, ".").toLowerCase();
  return endpoint.serviceId === "" ? [serviceKey(endpoint)] : [serviceKey(endpoint), taskList];
}

function serviceNames({ name, aliases }: OverlayService): readonly string[] {
  return [name, ...aliases].map((each) => each.toLowerCase());
}

function serviceAddresses({ virtualAddresses }: OverlayService): readonly string[] {
  return virtualAddresses.map(bareAddress);
}

/** Of two IPv4 addresses, the first is for a single replica and the second for several. */
function namedAddresses(service: OverlayService): readonly string[] {
  const all = serviceAddresses(service);
  const [first, second] = all.filter((each) => !isIpv6(each));
  if (second === undefined || !service.ofProject) return all;
  return all.filter((each) => each !== (service.hasOneAddress ? second : first));
}

function withReplicaAddress(endpoint: OverlayEndpoint): OverlayEndpoint {
  const { replicaAddress, addresses } = endpoint;
  if (!replicaAddress) return endpoint;
  return { ...endpoint, addresses: [replicaAddress, ...addresses.filter(isIpv6)] };
}

function endpointNames({ taskName, hostname, aliases }: OverlayEndpoint): readonly string[] {
  const names = [taskName, hostname, ...aliases].filter((each) => each !== "");
  return [...new Set(names.map((each) => each.toLowerCase()))];
}

function endpointAddresses({ addresses }: OverlayEndpoint): readonly string[] {
  return addresses.map(bareAddress);
}

function targetsOf(
  endpoints: readonly OverlayEndpoint[],
  state: EndpointState,
): NameResolution["targets"] {
  return endpoints
    .filter((each) => each[state])
    .map(({ taskName, addresses }) => ({ name: taskName, addresses: addresses.map(bareAddress) }))
    .toSorted((left, right) => (left.name < right.name ? -1 : 1));
}

function addressesOf(targets: NameResolution["targets"]): readonly string[] {
  return targets.flatMap(({ addresses }) => addresses);
}
