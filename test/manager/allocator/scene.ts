import { AddressAllocator } from "../../../src/manager/allocator/address-allocator.ts";
import type { AllocationView } from "../../../src/manager/allocator/allocate.ts";
import { allocateNetwork } from "../../../src/manager/allocator/allocate-network.ts";
import {
  makeAnnotations,
  makeIPAMConfig,
  makeIPAMOptions,
  makeNetwork,
  makeNetworkSpec,
  type Network,
  type NetworkSpec,
  type Node,
  type Service,
  type Task,
} from "../../../src/model/generated/types.ts";

/** In-memory cluster objects with an allocator that tracks their changes. */
export class Scene implements AllocationView {
  readonly networks = new Map<string, Network>();
  readonly nodes = new Map<string, Node>();
  readonly tasks = new Map<string, Task>();
  readonly #services = new Map<string, Service>();
  readonly services = Object.assign(this.#services, {
    publishing: (protocol: number, port: number): readonly Service[] =>
      [...this.#services.values()].filter(({ spec, endpoint }) =>
        [...(spec?.endpoint?.ports ?? []), ...(endpoint?.ports ?? [])].some(
          (each) => each.protocol === protocol && each.publishedPort === port,
        ),
      ),
  });
  allocator: AddressAllocator;

  constructor() {
    this.allocator = this.rebuildAllocator();
  }

  /** Rebuilds the allocator from the objects, as a new leader does. */
  rebuildAllocator(): AddressAllocator {
    const all = <T>(objects: ReadonlyMap<string, T>): { all(): readonly T[] } => ({
      all: () => [...objects.values()],
    });
    return new AddressAllocator({
      networks: all(this.networks),
      nodes: all(this.nodes),
      services: all(this.#services),
      tasks: all(this.tasks),
    });
  }

  addNetwork(network: Network): Network {
    const result = allocateNetwork(network, [...this.networks.values()], undefined, []);
    if (!result.ok) throw new Error(result.error);
    this.networks.set(network.id, result.value);
    this.allocator.onNetworkChange({ before: undefined, after: result.value });
    return result.value;
  }

  putTask(task: Task): void {
    const before = this.tasks.get(task.id);
    this.tasks.set(task.id, task);
    this.allocator.onTaskChange({ before, after: task });
  }

  removeTask(id: string): void {
    const before = this.tasks.get(id);
    this.tasks.delete(id);
    this.allocator.onTaskChange({ before, after: undefined });
  }

  putService(service: Service): void {
    const before = this.#services.get(service.id);
    this.#services.set(service.id, service);
    this.allocator.onServiceChange({ before, after: service });
  }

  removeService(id: string): void {
    const before = this.#services.get(id);
    this.#services.delete(id);
    this.allocator.onServiceChange({ before, after: undefined });
  }

  putNode(node: Node): void {
    const before = this.nodes.get(node.id);
    this.nodes.set(node.id, node);
    this.allocator.onNodeChange({ before, after: node });
  }

  removeNode(id: string): void {
    const before = this.nodes.get(id);
    this.nodes.delete(id);
    this.allocator.onNodeChange({ before, after: undefined });
  }
}

/** Builds an unallocated network. Subnets are in CIDR notation. */
export function unallocatedNetwork(
  id: string,
  subnets: readonly string[] = [],
  spec: Partial<NetworkSpec> = {},
): Network {
  const configs = subnets.map((subnet) => makeIPAMConfig({ subnet }));
  return makeNetwork({
    id,
    spec: makeNetworkSpec({
      annotations: makeAnnotations({ name: id }),
      ipam: subnets.length === 0 ? undefined : makeIPAMOptions({ configs }),
      ...spec,
    }),
  });
}
