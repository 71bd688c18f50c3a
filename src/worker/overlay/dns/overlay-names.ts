import { MultiMap } from "../../../base/object/multi-map.ts";
import type { OverlayEndpoint, OverlayService } from "../../../model/generated/types.ts";
import { bareAddress } from "../addresses.ts";
import { withoutExcluded } from "../failures/excluded-nodes.ts";
import {
  serviceKey,
  type Difference,
  type Differences,
  type OverlayTables,
} from "../overlay-tables.ts";

export interface NameResolution {
  /** Addresses for A and AAAA records, in no particular order. */
  readonly addresses: readonly string[];
  /** The service's ports. Empty if the name refers to a single task. */
  readonly ports: OverlayService["ports"];
  /** Serving tasks, for SRV records. */
  readonly targets: readonly { readonly name: string; readonly addresses: readonly string[] }[];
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

  constructor(nodeId: string) {
    this.#nodeId = nodeId;
  }

  apply(tables: OverlayTables, { networks, endpoints, services }: Differences): void {
    this.#tables = tables;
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
      this.#reindex(this.#members, each, (endpoint) => [serviceKey(endpoint)], each.key);
    }
  }

  /** See `withoutExcluded`. */
  exclude(nodeIds: ReadonlySet<string>): void {
    this.#excluded = nodeIds;
  }

  /** Total number of index entries. */
  get size(): number {
    return this.#names.size + this.#addresses.size + this.#tasks.size + this.#members.size;
  }

  /** Returns all networks of the local container that has `address` on `networkId`. */
  networksOf(networkId: string, address: string): readonly string[] {
    const networks = new Set<string>();
    for (const { taskId, nodeId } of this.#endpointsAt(networkId, address)) {
      if (nodeId !== this.#nodeId) continue;
      for (const key of this.#tasks.get(taskId)) {
        const endpoint = this.#tables?.endpoints.get(key);
        if (endpoint) networks.add(endpoint.networkId);
      }
    }
    return [...networks].toSorted();
  }

  isServing(taskId: string): boolean {
    return [...this.#tasks.get(taskId)].some((key) => this.#tables?.endpoints.get(key)?.serving);
  }

  /** True if the address belongs to a service, or to an endpoint that is not given up. */
  isInUse(networkId: string, address: string): boolean {
    const owners = this.#addresses.get(`${networkId} ${address}`);
    return [...owners].some((owner) => this.#endpointOf(owner)?.givenUp !== true);
  }

  /** Resolves a name on the first network that has it. Returns undefined for an unknown name. */
  find(networkIds: readonly string[], name: string): NameResolution | undefined {
    const canonicalName = name.toLowerCase().replace(/\.$/, "");
    for (const networkId of networkIds) {
      const found =
        this.#findOn(networkId, canonicalName) ??
        this.#findOn(networkId, this.#withoutNetwork(networkId, canonicalName));
      if (found) return found;
    }
    return undefined;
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

  #findOn(networkId: string, name: string | undefined): NameResolution | undefined {
    if (name === undefined || !this.#networkNames.has(networkId)) return undefined;
    const owners = [...this.#names.get(`${networkId} ${name}`)].toSorted();
    const services = owners.flatMap((owner) => this.#serviceOf(owner) ?? []);
    const [service] = services;
    if (service) {
      const targets = this.#serving(services);
      const { virtualAddresses } = service;
      const own = virtualAddresses.map(bareAddress);
      return {
        addresses: own.length > 0 ? own : addressesOf(targets),
        ports: service.ports,
        targets,
      };
    }
    if (owners.length > 0) {
      const endpoints = owners.flatMap((owner) => this.#endpointOf(owner) ?? []);
      const targets = targetsOf(withoutExcluded(endpoints, this.#excluded));
      return { addresses: addressesOf(targets), ports: [], targets };
    }
    return name.startsWith(TASKS) ? this.#tasksOf(networkId, name.slice(TASKS.length)) : undefined;
  }

  #tasksOf(networkId: string, name: string): NameResolution | undefined {
    const owners = this.#names.get(`${networkId} ${name}`);
    const services = [...owners].flatMap((owner) => this.#serviceOf(owner) ?? []);
    const [service] = services;
    if (service === undefined) return undefined;
    const targets = this.#serving(services);
    return { addresses: addressesOf(targets), ports: service.ports, targets };
  }

  #serving(services: readonly OverlayService[]): NameResolution["targets"] {
    return services.flatMap((service) => {
      const keys = this.#members.get(`${service.networkId} ${serviceKey(service)}`);
      const endpoints = [...keys].flatMap((key) => this.#tables?.endpoints.get(key) ?? []);
      return targetsOf(withoutExcluded(endpoints, this.#excluded));
    });
  }

  #withoutNetwork(networkId: string, name: string): string | undefined {
    const suffix = `.${this.#networkNames.get(networkId) ?? ""}`;
    return name.endsWith(suffix) ? name.slice(0, -suffix.length) : undefined;
  }

  #endpointsAt(networkId: string, address: string): readonly OverlayEndpoint[] {
    const owners = this.#addresses.get(`${networkId} ${address}`);
    return [...owners].flatMap((owner) => this.#endpointOf(owner) ?? []);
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

function serviceNames({ name, aliases }: OverlayService): readonly string[] {
  return [name, ...aliases].map((each) => each.toLowerCase());
}

function serviceAddresses({ virtualAddresses }: OverlayService): readonly string[] {
  return virtualAddresses.map(bareAddress);
}

function endpointNames({ taskName, hostname, aliases }: OverlayEndpoint): readonly string[] {
  const names = [taskName, hostname, ...aliases].filter((each) => each !== "");
  return [...new Set(names.map((each) => each.toLowerCase()))];
}

function endpointAddresses({ addresses }: OverlayEndpoint): readonly string[] {
  return addresses.map(bareAddress);
}

function targetsOf(endpoints: readonly OverlayEndpoint[]): NameResolution["targets"] {
  return endpoints
    .filter(({ serving }) => serving)
    .map(({ taskName, addresses }) => ({ name: taskName, addresses: addresses.map(bareAddress) }))
    .toSorted((left, right) => (left.name < right.name ? -1 : 1));
}

function addressesOf(targets: NameResolution["targets"]): readonly string[] {
  return targets.flatMap(({ addresses }) => addresses);
}
