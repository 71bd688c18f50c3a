import { satisfiesAll } from "../../model/constraint.ts";
import {
  NodeSpec_Availability,
  type GenericResource,
  type Node,
  type Resources,
  type Service,
  type Task,
} from "../../model/generated/types.ts";
import { reservedBy, constraintsOf } from "../../model/task/requirements.ts";
import { isWaitingSuccessor } from "../../model/node/hold.ts";
import { availabilityOf } from "./node-fitness.ts";
import { isUpdating } from "./update/update.ts";
import { byAge, isLive, isWanted } from "./task-order.ts";
import { isHalted } from "./update/canary-specs.ts";

/**
 * Returns the tasks whose constraints or reservations the node no longer satisfies. If resources
 * are short, the oldest tasks stay. Source: swarmkit manager/orchestrator/constraintenforcer.
 */
export function findNoncompliantTasks(
  node: Node,
  tasks: readonly Task[],
  findService: (id: string) => Service | undefined,
): readonly Task[] {
  if (availabilityOf(node) !== NodeSpec_Availability.ACTIVE) return [];
  const resources = node.description?.resources;
  const remaining = resources && new RemainingResources(resources); // Not enforced if unreported.
  // No other node can take a successor, so it counts as being here.
  const candidates = tasks.filter(
    (task) => (isWanted(task) && isLive(task)) || isWaitingSuccessor(task),
  );
  return [...candidates].sort(byAge).filter((task) => {
    const service = findService(task.serviceId);
    // During an update, use the task's own constraints: the updater will replace it.
    const updating = service !== undefined && (isUpdating(service) || isHalted(service));
    const spec = updating ? task.spec : (service?.spec.task ?? task.spec);
    if (!satisfiesAll(node, constraintsOf(spec))) return true;
    return remaining !== undefined && !remaining.take(task);
  });
}

class RemainingResources {
  #nanoCpus: number;
  #memoryBytes: number;
  readonly #named = new Set<string>();
  readonly #discrete = new Map<string, number>();

  constructor({ nanoCpus, memoryBytes, generic }: Resources) {
    this.#nanoCpus = Number(nanoCpus);
    this.#memoryBytes = Number(memoryBytes);
    for (const { namedResourceSpec: named, discreteResourceSpec: discrete } of generic) {
      if (named) this.#named.add(`${named.kind}/${named.value}`);
      if (discrete) this.#discrete.set(discrete.kind, Number(discrete.value));
    }
  }

  /** Subtracts the task's reservations. Returns false and changes nothing if they do not fit. */
  take({ spec, assignedGenericResources }: Task): boolean {
    const { nanoCpus, memoryBytes } = reservedBy(spec);
    // A task without a reservation may stay even on an overcommitted node.
    if (nanoCpus > 0 && nanoCpus > this.#nanoCpus) return false;
    if (memoryBytes > 0 && memoryBytes > this.#memoryBytes) return false;
    if (!assignedGenericResources.every((resource) => this.#has(resource))) return false;
    this.#nanoCpus -= nanoCpus;
    this.#memoryBytes -= memoryBytes;
    for (const resource of assignedGenericResources) this.#takeGeneric(resource);
    return true;
  }

  #has({ namedResourceSpec: named, discreteResourceSpec: discrete }: GenericResource): boolean {
    if (named) return this.#named.has(`${named.kind}/${named.value}`);
    return discrete === undefined || (this.#discrete.get(discrete.kind) ?? 0) >= discrete.value;
  }

  #takeGeneric({
    namedResourceSpec: named,
    discreteResourceSpec: discrete,
  }: GenericResource): void {
    if (named) this.#named.delete(`${named.kind}/${named.value}`);
    if (discrete) {
      const remaining = this.#discrete.get(discrete.kind) ?? 0;
      this.#discrete.set(discrete.kind, remaining - Number(discrete.value));
    }
  }
}
