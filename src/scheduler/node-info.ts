import { assert } from "../base/assert.ts";
import { Counter } from "../base/object/counter.ts";
import {
  PortConfig_PublishMode,
  TaskState,
  type GenericResource,
  type Node,
  type PortConfig,
  type Task,
} from "../model/generated/types.ts";
import { earlyPullOf } from "../model/labels/early-pull.ts";
import { LABELS } from "../model/labels/table.ts";
import { failedBeforeRunning, failedByHost } from "../model/status/stored-texts.ts";
import { reservedBy, capacityOf } from "../model/task/requirements.ts";
import { peerKeysOf, type PeerKeys } from "../model/task/peers.ts";
import { portKey } from "../model/task/port-key.ts";
import { writesStorage } from "../model/task/shared-storage.ts";
import { GenericPool } from "./generic-resources.ts";

/** A node with this many failures of a task group within `FAULTY_WINDOW_MS` is ranked last. */
const FAULTY_COUNT = 5; // Source: swarmkit manager/scheduler maxFailures.
const FAULTY_WINDOW_MS = 5 * 60_000; // Source: swarmkit manager/scheduler monitorFailures.

/** The failure history is cleared at this size. That affects only node ranking. */
const MAX_FAILING_GROUPS = 1000;

export interface Reservation {
  readonly task: Task;
  /** Generic resource units assigned to the task. */
  readonly generic: readonly GenericResource[];
}

interface Failure {
  readonly taskId: string;
  readonly atMs: number;
  readonly weight: number;
}

/** Visitors wait for an entry job, so a single failure sends its next task to another node. */
function isEntryTask({ jobIteration, serviceAnnotations }: Task): boolean {
  return jobIteration !== undefined && LABELS.runOn.isSet(serviceAnnotations.labels);
}

/**
 * A node gets two attempts if it could not even start the program, as without a registry. That must
 * not drive a task away from data that has no home.
 */
function weightOf(task: Task): number {
  if (isEntryTask(task)) return FAULTY_COUNT;
  const { status, spec } = task;
  const isRejected = status.state === TaskState.REJECTED && failedBeforeRunning(status);
  return (isRejected || failedByHost(status)) && !writesStorage(spec) ? FAULTY_COUNT / 2 : 1;
}

/** An entry job's task that had to be stopped, as at its time limit, also counts as a failure. */
export function countsAsFailure(task: Task): boolean {
  const { state } = task.status;
  if (state === TaskState.SHUTDOWN) return isEntryTask(task);
  return state === TaskState.FAILED || state === TaskState.REJECTED;
}

/** Only active tasks count towards a node's load. */
export function isActive({ desiredState }: Task): boolean {
  return desiredState <= TaskState.COMPLETE;
}

/** Tasks with the same service and spec version are scheduled as one group. */
export function groupKey(task: Task): string {
  const version = task.specVersion?.index;
  return version === undefined ? `task/${task.id}` : `${task.serviceId}/${version}`;
}

/** Returns undefined unless the task is a replica that avoids the nodes of its peers. */
export function peerKeysOfTask(task: Task): PeerKeys | undefined {
  const isReplica = task.slot > 0 && task.jobIteration === undefined;
  return isReplica ? peerKeysOf(task.serviceAnnotations, task.spec) : undefined;
}

/** Returns the task's host-mode ports as keys such as `tcp/8080`. */
export function hostPorts({ endpoint }: Task): readonly string[] {
  if (endpoint === undefined || endpoint.ports.length === 0) return NO_PORTS;
  return endpoint.ports
    .filter(isHostPort)
    .map((port) => portKey(port.protocol, port.publishedPort));
}

const NO_PORTS: readonly string[] = [];

function isHostPort({ publishMode, publishedPort }: PortConfig): boolean {
  return publishMode === PortConfig_PublishMode.HOST && publishedPort !== 0;
}

/** Scheduling state of one node, updated incrementally. */
export class NodeInfo {
  readonly id: string;
  #node: Node;
  readonly #reservations = new Map<string, Reservation>();
  readonly #activeByService = new Counter();
  #activeCount = 0;
  #nanoCpus = 0;
  #memoryBytes = 0;
  #generic: GenericPool;
  readonly #ports = new Counter();
  /** Created on the first failure, because every round reads it for every node. */
  #failures: Map<string, Failure[]> | undefined;
  /** Service ids of the stopping tasks whose update has pulled its image here, by task id. */
  #pulled: Map<string, string> | undefined;
  /** Counts the active tasks by both of their `PeerKeys`. */
  readonly #peers = new Counter();
  readonly #peerKeysByTask = new Map<string, PeerKeys>();

  constructor(node: Node) {
    this.id = node.id;
    this.#node = node;
    this.#generic = new GenericPool([]);
    this.update(node);
  }

  get node(): Node {
    return this.#node;
  }

  get activeCount(): number {
    return this.#activeCount;
  }

  /** Unreserved capacity. Negative if the node is overcommitted. */
  get nanoCpus(): number {
    return this.#nanoCpus;
  }

  get memoryBytes(): number {
    return this.#memoryBytes;
  }

  get generic(): GenericPool {
    return this.#generic;
  }

  /**
   * Reserved fraction of CPU or memory, whichever is higher. 0 if the node reports no resources.
   */
  get fullness(): number {
    const { nanoCpus, memoryBytes } = capacityOf(this.#node);
    const cpus = nanoCpus > 0 ? 1 - this.#nanoCpus / nanoCpus : 0;
    return Math.max(cpus, memoryBytes > 0 ? 1 - this.#memoryBytes / memoryBytes : 0);
  }

  get holdings(): ReadonlyMap<string, Reservation> {
    return this.#reservations;
  }

  activeOf(serviceId: string): number {
    return this.#activeByService.get(serviceId);
  }

  /** Counts the active tasks of other services that have this one of a service's `PeerKeys`. */
  peersOf(key: string, serviceId: string): number {
    return Math.max(0, this.#peers.get(key) - this.activeOf(serviceId));
  }

  /** True if an update is replacing a task of the service here, and the node has the new image. */
  hasPulledFor(serviceId: string): boolean {
    return this.#pulled !== undefined && [...this.#pulled.values()].includes(serviceId);
  }

  usesPort(port: string): boolean {
    return this.#ports.get(port) > 0;
  }

  update(node: Node): void {
    this.#node = node;
    const capacity = capacityOf(node);
    this.#nanoCpus = capacity.nanoCpus;
    this.#memoryBytes = capacity.memoryBytes;
    this.#generic = new GenericPool(node.description?.resources?.generic ?? []);
    for (const reservation of this.#reservations.values()) this.#reserve(reservation);
  }

  /** Reserves the task's resources. Returns the generic resource units assigned to it. */
  claim(task: Task): readonly GenericResource[] {
    const requested = task.spec.resources?.reservations?.generic ?? [];
    if (requested.length === 0) {
      this.add({ task, generic: requested });
      return requested;
    }
    const generic = this.#generic.claim(requested);
    this.#generic.release(generic); // `add` reserves them again.
    this.add({ task, generic });
    return generic;
  }

  add(reservation: Reservation): void {
    const { task } = reservation;
    assert(!this.#reservations.has(task.id), "a task reserves a node's resources only once");
    this.#reservations.set(task.id, reservation);
    this.#reserve(reservation);
    for (const port of hostPorts(task)) this.#ports.add(port);
    if (isActive(task)) this.#count(task, 1);
    else if (earlyPullOf(task)?.state === "done")
      (this.#pulled ??= new Map()).set(task.id, task.serviceId);
  }

  /** Updates the stored task if its reservation is unchanged. Otherwise returns false. */
  renew(task: Task): boolean {
    const existing = this.#reservations.get(task.id);
    if (existing === undefined || isActive(existing.task) !== isActive(task)) return false;
    if (existing.task.spec !== task.spec || existing.task.endpoint !== task.endpoint) return false;
    const { assignedGenericResources: generic } = task;
    if (generic !== existing.generic && generic.length + existing.generic.length > 0) return false;
    this.#reservations.set(task.id, { task, generic });
    return true;
  }

  remove(taskId: string): void {
    const reservation = this.#reservations.get(taskId);
    if (!reservation) return;
    const { task, generic } = reservation;
    this.#reservations.delete(taskId);
    const reserved = reservedBy(task.spec);
    this.#nanoCpus += reserved.nanoCpus;
    this.#memoryBytes += reserved.memoryBytes;
    this.#generic.release(generic);
    for (const port of hostPorts(task)) this.#ports.add(port, -1);
    if (isActive(task)) this.#count(task, -1);
    if (this.#pulled?.delete(taskId) === true && this.#pulled.size === 0) this.#pulled = undefined;
  }

  /** Records a task failure. Repeated reports for the same task count once. */
  noteFailure(task: Task, atMs: number): void {
    const key = groupKey(task);
    this.#failures ??= new Map();
    const existing = (this.#failures.get(key) ?? []).filter(
      (failure) => failure.atMs > atMs - FAULTY_WINDOW_MS,
    );
    if (existing.some(({ taskId }) => taskId === task.id)) return;
    if (this.#failures.size >= MAX_FAILING_GROUPS) this.#failures.clear();
    this.#failures.set(key, [...existing, { taskId: task.id, atMs, weight: weightOf(task) }]);
  }

  /**
   * Returns the group's recent failures on this node, or 0 if there are fewer than `FAULTY_COUNT`.
   */
  faults(group: string, nowMs: number): number {
    const failures = this.#failures?.get(group);
    if (failures === undefined) return 0;
    const recent = failures.filter(({ atMs }) => atMs > nowMs - FAULTY_WINDOW_MS);
    if (recent.length === 0) this.#failures?.delete(group);
    const count = recent.reduce((sum, { weight }) => sum + weight, 0);
    return count >= FAULTY_COUNT ? count : 0;
  }

  #reserve({ task, generic }: Reservation): void {
    const reserved = reservedBy(task.spec);
    this.#nanoCpus -= reserved.nanoCpus;
    this.#memoryBytes -= reserved.memoryBytes;
    this.#generic.take(generic);
  }

  #count(task: Task, delta: 1 | -1): void {
    this.#activeCount += delta;
    this.#activeByService.add(task.serviceId, delta);
    // `renew` may have stored the task with other labels.
    const keys = delta > 0 ? peerKeysOfTask(task) : this.#peerKeysByTask.get(task.id);
    if (!keys) return;
    if (delta > 0) this.#peerKeysByTask.set(task.id, keys);
    else this.#peerKeysByTask.delete(task.id);
    this.#peers.add(keys.image, delta);
    this.#peers.add(keys.series, delta);
  }
}
