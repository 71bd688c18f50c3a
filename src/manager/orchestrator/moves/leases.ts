import { durationText } from "../../../model/duration-text.ts";
import {
  makeTask,
  type LeaseClaim,
  type Service,
  type Task,
  type TaskLease,
} from "../../../model/generated/types.ts";
import { patienceMs } from "../../../model/labels/service-options.ts";
import {
  gatedLifetimeMs,
  leaseLifetimeMs,
  MIN_LEASE_MS,
  needsLease,
  restartLeaseMs,
} from "../../../model/node/leases.ts";
import { nodeName, type ClusterView } from "../explain/cluster-view.ts";
import { isLive, isWanted } from "../task-order.ts";
import { updatesStartFirst } from "./replacement.ts";
import { LEASE_WAIT } from "../../../model/status/stored-texts.ts";

export interface TimedLease {
  readonly lease: TaskLease;
  /** Time until the lease's task has certainly stopped or lost its network. Not positive once it has. */
  readonly remainingMs: number;
}

export interface Claim {
  readonly task: Task;
  readonly service: Service;
  /** The other leases of the service's name. */
  readonly leases: readonly TimedLease[];
  /** Time since the cluster was forced or restored, at least. Infinity if it never was. */
  readonly recoveredMs: number;
  /** Only for messages. */
  readonly wallMs: number;
}

/** Returns a first lease for the task. Its length is the service's patience. */
export function newLease(view: ClusterView, task: Task, service: Service): TaskLease {
  const leaseMs = Math.ceil(Math.max(MIN_LEASE_MS, patienceMs(service, view.clusters.all()[0])));
  return {
    taskId: task.id,
    nodeId: task.nodeId,
    hostname: nodeName(view, task.nodeId),
    serviceName: service.spec.annotations.name.toLowerCase(),
    slot: task.slot,
    leaseMs,
    holdMs: leaseLifetimeMs(task, leaseMs),
    renewedMs: 0,
    isGated: false,
    epoch: 0,
    waiver: 0,
  };
}

/** Applies a new patience. The node may miss the response, so the earlier promise stays in force. */
export function renewedLease(view: ClusterView, { lease, remainingMs }: TimedLease): TaskLease {
  const task = view.tasks.get(lease.taskId);
  const service = task && view.services.get(task.serviceId);
  // The grace period of a gated task is at most the default.
  if (!task || !service) return lease.isGated ? withoutGate(lease) : lease;
  const renewed = newLease(view, task, service);
  return { ...renewed, holdMs: Math.max(renewed.holdMs, Math.ceil(remainingMs)) };
}

function withoutGate(lease: TaskLease): TaskLease {
  const holdMs = Math.max(lease.holdMs, leaseLifetimeMs(makeTask(), lease.leaseMs));
  return { ...lease, holdMs, isGated: false };
}

/** Takes the time for a stop out of `renewed`, because the node has a gate. */
export function gatedLease(
  task: Task,
  renewed: TaskLease,
  { lease, remainingMs }: TimedLease,
  { isStopping, heldMs }: LeaseClaim,
): TaskLease {
  const leaseMs = isStopping ? restartLeaseMs(task, renewed.leaseMs) : renewed.leaseMs;
  // A new gate also enforces the lease that the node already has.
  const promisedMs =
    !lease.isGated && lease.leaseMs === renewed.leaseMs
      ? Math.min(remainingMs, gatedLifetimeMs(heldMs))
      : remainingMs;
  const holdMs = Math.max(gatedLifetimeMs(leaseMs), Math.ceil(promisedMs));
  return { ...renewed, leaseMs, holdMs, isGated: true };
}

/** Returns how long a successor usually waits after the last renewal. `lease` is the task's stored one. */
export function expectedHoldMs(
  view: ClusterView,
  task: Task,
  service: Service,
  lease: TaskLease | undefined,
): number {
  const { leaseMs, holdMs } = newLease(view, task, service);
  return lease?.isGated ? gatedLifetimeMs(leaseMs) : holdMs;
}

/** Returns why the task cannot have its first lease yet, if anything prevents it. */
export function findLeaseWait(view: ClusterView, claim: Claim): string | undefined {
  const { task, service, recoveredMs, wallMs } = claim;
  const wanted = newLease(view, task, service);
  const timeIn = (ms: number): string =>
    new Date(Math.ceil((wallMs + ms) / 1000) * 1000).toISOString().replace(".000", "");
  const held = claim.leases
    .filter(({ remainingMs }) => remainingMs > 0)
    .toSorted((left, right) => left.remainingMs - right.remainingMs);
  const rival = findRival(
    task,
    service,
    held.map(({ lease }) => lease),
  );
  const timed = held.find(({ lease }) => lease === rival);
  if (timed) return `${waitingFor(timed.lease)} at ${timeIn(timed.remainingMs)}`;
  const unleased = view.tasks
    .inSlot(task.serviceId, task.slot)
    .find((other) => !needsLease(other) && isLive(other) && other.nodeId !== task.nodeId);
  if (unleased) {
    const node = nodeName(view, unleased.nodeId);
    return `${LEASE_WAIT}: waiting until task ${unleased.id} on ${node}, which started without a lease, has stopped. If that node is switched off, remove it`;
  }
  // The log or backup may lack the latest leases.
  if (recoveredMs < wanted.holdMs)
    return `${LEASE_WAIT}: waiting until the leases from before the swarm's recovery run out at ${timeIn(wanted.holdMs - recoveredMs)}`;
  return undefined;
}

/**
 * Returns why a task without `skein.at-most-one` must wait: a predecessor had the label, as before a
 * rollback. `leases` are those of its service name. A start-first task would wait permanently.
 */
export function findFormerLeaseWait(
  task: Task,
  service: Service,
  leases: readonly TaskLease[],
): string | undefined {
  if (leases.length === 0 || needsLease(task) || updatesStartFirst(service)) return undefined;
  const rival = findRival(task, service, leases);
  if (!rival) return undefined;
  return `${waitingFor(rival)} ${durationText(rival.holdMs)} after its last renewal`;
}

/**
 * Leases count by service name, so that they outlast `service rm`. They are also limited to the number
 * of replicas, because scaling down and up can give the only replica another slot.
 */
function findRival(
  { slot }: Task,
  { spec }: Service,
  held: readonly TaskLease[],
): TaskLease | undefined {
  const inSlot = held.find((lease) => lease.slot === slot);
  const limit = spec.replicated?.replicas ?? spec.replicatedJob?.maxConcurrent ?? 0;
  return inSlot ?? (held.length < limit ? undefined : held[0]);
}

function waitingFor({ taskId, hostname }: TaskLease): string {
  return `${LEASE_WAIT}: waiting until task ${taskId} on ${hostname} has stopped, or its lease runs out`;
}

export function mayHaveLease(task: Task): boolean {
  return needsLease(task) && isWanted(task) && isLive(task);
}
