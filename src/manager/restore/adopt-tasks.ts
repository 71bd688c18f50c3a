import { deepEqual } from "../../base/object/deep-equal.ts";
import { satisfiesAll } from "../../model/constraint.ts";
import type { Network, Node, Service, StoreSnapshot, Task } from "../../model/generated/types.ts";
import { hasSameSettings } from "../../model/labels/schema/effects.ts";
import { constraintsOf } from "../../model/task/requirements.ts";
import {
  heldByNode,
  heldByService,
  heldByTask,
  isIngress,
  networksOf,
  type HeldAddresses,
} from "../allocator/attachments.ts";
import { isLive, isOfIteration, isWanted } from "../orchestrator/task-order.ts";
import { isProxy } from "../../model/proxy/proxy-service.ts";

/** A task that a worker runs and that the restored cluster will stop. */
export interface RejectedTask {
  readonly task: Task;
  readonly reason: string;
}

export interface AdoptedTasks {
  /** All tasks of the restored cluster. */
  readonly tasks: readonly Task[];
  readonly rejected: readonly RejectedTask[];
}

/**
 * Merges the tasks that workers run now into those of a backup. The backup determines the specs.
 * A task that started later is kept if the backup's service could have created it, and replaces
 * the tasks that had its slot or its addresses.
 */
export function adoptTasks(snapshot: StoreSnapshot, running: readonly Task[]): AdoptedTasks {
  const backup = withoutChangedProxies(snapshot, byId(running));
  const [stored, services] = [byId(backup.tasks), byId(backup.services)];
  const [nodes, networks] = [byId(backup.nodes), byId(backup.networks)];
  const slotOf = (task: Task): string => slotKey(task, services.get(task.serviceId));
  const claimsOf = (task: Task): string[] => [slotOf(task), ...addressKeys(heldByTask(task))];
  const isStored = ({ id, nodeId }: Task): boolean => stored.get(id)?.nodeId === nodeId;
  const slots = new Set(backup.tasks.filter(isWanted).map(slotOf));
  const taken = new Set([
    ...addressKeys(backup.services.flatMap(heldByService)),
    ...addressKeys(backup.nodes.flatMap(heldByNode)),
    ...running
      .filter(isStored)
      .flatMap(({ id }) => stored.get(id) ?? [])
      .flatMap(claimsOf),
  ]);
  const adopted = new Map<string, Task>();
  const conflictOf = (task: Task, service: Service): string | undefined => {
    const replicas = service.spec.replicated?.replicas ?? Infinity;
    if (task.slot > replicas && !slots.has(slotOf(task))) return "the backup has fewer replicas";
    const isElsewhere = adopted.has(task.id) || (stored.get(task.id)?.nodeId ?? "") !== "";
    const isTaken = isElsewhere || claimsOf(task).some((claim) => taken.has(claim));
    return isTaken ? "its slot or address is in use" : undefined;
  };
  const rejected: RejectedTask[] = [];
  for (const task of running.filter((each) => !isStored(each))) {
    const service = services.get(task.serviceId);
    if (!service) {
      rejected.push({ task, reason: "the service is not in the backup" });
      continue;
    }
    const reason =
      mismatchOf(task, service, nodes.get(task.nodeId), networks) ?? conflictOf(task, service);
    if (reason !== undefined) {
      rejected.push({ task, reason });
      continue;
    }
    for (const claim of claimsOf(task)) taken.add(claim);
    adopted.set(task.id, { ...task, spec: service.spec.task, specVersion: service.specVersion });
  }
  const claimed = new Set([...adopted.values()].flatMap(claimsOf));
  const isSuperseded = (task: Task): boolean =>
    adopted.has(task.id) ||
    ((isWanted(task) || isLive(task)) && claimsOf(task).some((claim) => claimed.has(claim)));
  return {
    tasks: [...backup.tasks.filter((task) => !isSuperseded(task)), ...adopted.values()],
    rejected,
  };
}

/** A proxy that has joined or left a network since the backup counts as a task that started later. */
function withoutChangedProxies(
  backup: StoreSnapshot,
  running: ReadonlyMap<string, Task>,
): StoreSnapshot {
  const hasChanged = (task: Task): boolean => {
    const now = running.get(task.id);
    return (
      isProxy(task.serviceAnnotations) &&
      now?.nodeId === task.nodeId &&
      !deepEqual(heldByTask(now), heldByTask(task))
    );
  };
  return { ...backup, tasks: backup.tasks.filter((task) => !hasChanged(task)) };
}

/** A worker's report must not gain it secrets or networks that the scheduler could not assign to it. */
function mismatchOf(
  task: Task,
  { spec, jobStatus }: Service,
  node: Node | undefined,
  networks: ReadonlyMap<string, Network>,
): string | undefined {
  const hasSameSpec =
    deepEqual(withoutPullOptions(task.spec), withoutPullOptions(spec.task)) &&
    deepEqual(task.endpoint?.spec?.ports ?? [], spec.endpoint?.ports ?? []) &&
    hasSameSettings(task, spec) &&
    isOfIteration(task, jobStatus?.jobIteration);
  if (!hasSameSpec) return "the backup has another version of the service";
  if (!node || !satisfiesAll(node, constraintsOf(spec.task))) {
    return "the node does not satisfy the constraints in the backup";
  }
  const targets = networksOf(spec).map(({ target }) => target);
  const hasSameNetworks = task.networks.every((attachment) => {
    const network = networks.get(attachment.network.id);
    return network !== undefined && (isIngress(network) || targets.includes(network.id));
  });
  return hasSameNetworks ? undefined : "the service has other networks in the backup";
}

/** Removes the registry credentials, which workers do not store. */
export function withoutPullOptions(spec: Task["spec"]): Task["spec"] {
  return spec.container
    ? { ...spec, container: { ...spec.container, pullOptions: undefined } }
    : spec;
}

/** Global services have one slot per node. */
export function slotKey({ serviceId, slot, nodeId }: Task, service: Service | undefined): string {
  const isGlobal = (service?.spec.global ?? service?.spec.globalJob) !== undefined;
  return `${serviceId}/${isGlobal ? nodeId : slot}`;
}

export function byId<T extends { readonly id: string }>(
  objects: readonly T[],
): ReadonlyMap<string, T> {
  return new Map(objects.map((object) => [object.id, object]));
}

function addressKeys(held: readonly HeldAddresses[]): readonly string[] {
  return held.flatMap(({ networkId, addresses }) =>
    addresses.map((each) => `${networkId}/${each}`),
  );
}
