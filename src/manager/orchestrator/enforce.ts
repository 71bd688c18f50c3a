import { satisfiesAll } from "../../model/constraint.ts";
import {
  NodeSpec_Availability,
  type GenericResource,
  type Node,
  type Resources,
  type Service,
  type Task,
} from "../../model/generated/types.ts";
import { availabilityOf } from "./node-fitness.ts";
import { isUpdating } from "./update.ts";
import { byAge, isLive, isWanted } from "./task-order.ts";

/**
 * The tasks that may not stay on the node, now that it is as it is: its labels no longer satisfy
 * their service's constraints, or it has less than they reserve. Where there is too little for all,
 * the oldest stay. Source: swarmkit manager/orchestrator/constraintenforcer.
 */
export function findNoncompliantTasks(
  node: Node,
  tasks: readonly Task[],
  findService: (id: string) => Service | undefined,
): readonly Task[] {
  if (availabilityOf(node) !== NodeSpec_Availability.ACTIVE) return [];
  const resources = node.description?.resources;
  const remaining = resources && new RemainingResources(resources); // A node that has not told has what it has.
  const candidates = tasks.filter((task) => isWanted(task) && isLive(task));
  return [...candidates].sort(byAge).filter((task) => {
    const service = findService(task.serviceId);
    // While an update runs, its own constraints: it is replaced when its turn comes.
    const updating = service !== undefined && isUpdating(service);
    const spec = updating ? task.spec : (service?.spec?.task ?? task.spec);
    if (!satisfiesAll(node, spec?.placement?.constraints ?? [])) return true;
    return remaining !== undefined && !remaining.take(task);
  });
}

/** What of a node's resources no task has taken. */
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

  /** Takes what the task reserved, if all of it is there. */
  take({ spec, assignedGenericResources }: Task): boolean {
    const reservations = spec?.resources?.reservations;
    const nanoCpus = Number(reservations?.nanoCpus ?? 0);
    const memoryBytes = Number(reservations?.memoryBytes ?? 0);
    // A task that reserved none may stay even where there is less than none.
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
