import { TaskState, type Network, type Node, type Task } from "../../../model/generated/types.ts";
import { timestampOf } from "../../../model/time.ts";
import { allocateNode, extendTask, isServiceAllocated } from "../../allocator/allocate.ts";
import { allocateNetwork } from "../../allocator/allocate-network.ts";
import {
  copyForNode,
  isIngress,
  isNodeLocal,
  needsIngress,
  networksOf,
} from "../../allocator/attachments.ts";
import { isWanted, stateOf } from "../../orchestrator/task-order.ts";
import { LEASE_HOLDERS } from "../../replicated-store/records/lease-records.ts";
import type { Change, ChangeOf, ReadTx, WriteTx } from "../../store/store.ts";
import { updateTask } from "../../store/update-task.ts";
import { tryAllocateService, tryAllocateTask } from "../task-writes.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";
import { WaitingKeys } from "../waiting-keys.ts";
import { waitReason } from "../../../model/status/reasons.ts";
import { awaitsReload } from "../../../model/proxy/reload.ts";

/** How long a node keeps its address on a network after its last task there has ended. */
const IDLE_MS = 5000;

/** Number of waiting objects to retry each time an address or port is freed. */
const RETRY_BATCH_SIZE = 4;

/** `WaitingKeys` resource for services that need a free port. */
const PORTS_RESOURCE = "ports";
/** `WaitingKeys` resource for tasks that wait for the end of a lease. */
const LEASES_RESOURCE = "leases";

/**
 * Allocates subnets, addresses and ports for networks, services, nodes and new tasks before
 * scheduling. If a resource is exhausted, the object is retried when some of it is freed.
 */
export function allocation(deps: LoopDeps): Reconciler {
  const waiting = new WaitingKeys();
  const idleSinceMs = new Map<string, number>();
  return {
    name: "allocation",

    *allKeys(tx) {
      for (const network of tx.networks.all())
        if (isUnallocated(network)) yield keyOf("network", network);
      for (const service of tx.services.all()) {
        if (!isServiceAllocated(service, deps.allocator)) yield keyOf("service", service);
      }
      for (const node of tx.nodes.all())
        if (hasOutdatedAttachments(node, deps)) yield keyOf("node", node);
    },

    resyncKeyOf: (task) => (isNew(task) || awaitsReload(task) ? keyOf("task", task) : undefined),

    *keysFor(change, tx) {
      yield* ownKeys(change, deps);
      yield* dependentKeys(change, tx, deps);
      yield* unblockedKeys(change, waiting);
    },

    reconcile(tx, key) {
      const [kind, id = ""] = key.split("/");
      if (kind === "network") reconcileNetwork(tx, deps, id);
      if (kind === "service") reconcileService(tx, deps, id, waiting);
      if (kind === "task") reconcileTask(tx, deps, id, waiting);
      return kind === "node" ? reconcileNode(tx, deps, id, idleSinceMs) : undefined;
    },
  };
}

type Kind = "network" | "service" | "node" | "task";

function keyOf(kind: Kind, { id }: { readonly id: string }): string {
  return `${kind}/${id}`;
}

function isNew(task: Task): boolean {
  return stateOf(task) === TaskState.NEW && isWanted(task);
}

function isUnallocated(network: Network): boolean {
  return !isNodeLocal(network) && (network.ipam?.configs.length ?? 0) === 0;
}

/** True if the node is missing a network attachment or has an unused one. */
function hasOutdatedAttachments(node: Node, { allocator }: LoopDeps): boolean {
  const used = allocator.networksUsedOn(node.id);
  const attached = new Set(node.attachments.map(({ network }) => network.id));
  const { ingressId } = allocator;
  const missing = [...used].some((id) => !attached.has(id));
  if (missing || (ingressId !== undefined && !attached.has(ingressId))) return true;
  return [...attached].some((id) => id !== ingressId && !used.has(id));
}

/** Yields the changed object's key if it needs allocation. */
function* ownKeys(change: Change, deps: LoopDeps): Iterable<string> {
  if (change.action === "remove") return;
  if (change.kind === "network" && isUnallocated(change.object))
    yield keyOf("network", change.object);
  if (change.kind === "service" && !isServiceAllocated(change.object, deps.allocator)) {
    yield keyOf("service", change.object);
  }
  if (change.kind === "node" && hasOutdatedAttachments(change.object, deps))
    yield keyOf("node", change.object);
  if (change.kind === "task" && (isNew(change.object) || awaitsReload(change.object)))
    yield keyOf("task", change.object);
}

/** Yields the nodes and services whose allocation depends on the changed object. */
function* dependentKeys(change: Change, tx: ReadTx, deps: LoopDeps): Iterable<string> {
  if (change.kind === "task" && change.object.networks.length > 0) {
    const node = affectsNodeNetworks(change) ? tx.nodes.get(change.object.nodeId) : undefined;
    if (node && hasOutdatedAttachments(node, deps)) yield keyOf("node", node);
  }
  if (change.kind !== "network" || change.action === "update") return;
  for (const node of tx.nodes.all())
    if (hasOutdatedAttachments(node, deps)) yield keyOf("node", node);
  if (!isIngress(change.object)) return;
  for (const service of tx.services.all()) {
    if (needsIngress(service.spec.endpoint)) yield keyOf("service", service);
  }
}

/** True if the task was created, deleted, assigned or allocated, or has just ended. */
function affectsNodeNetworks(change: ChangeOf<"task">): boolean {
  if (change.action !== "update") return true;
  const { object: task, previous } = change;
  if (task.nodeId !== previous.nodeId) return true;
  // Global and attachment tasks are created with a node and get their networks later.
  if (task.networks.length !== previous.networks.length) return true;
  return stateOf(task) > TaskState.RUNNING && stateOf(previous) <= TaskState.RUNNING;
}

/** Yields the keys that are waiting for a resource that the change may have freed. */
function* unblockedKeys(change: Change, waiting: WaitingKeys): Iterable<string> {
  switch (change.kind) {
    case "task": {
      if (change.action === "create" || !affectsNodeNetworks(change)) return;
      const { networks } = change.action === "update" ? change.previous : change.object;
      for (const { network } of networks) yield* waiting.next(network.id, RETRY_BATCH_SIZE);
      return;
    }
    case "service": {
      if (change.action === "create") return;
      yield* waiting.next(keyOf("service", change.object), Infinity);
      const before = change.action === "update" ? change.previous : change.object;
      if (change.action === "update" && before.endpoint === change.object.endpoint) return;
      yield* waiting.next(PORTS_RESOURCE, RETRY_BATCH_SIZE);
      for (const { networkId } of before.endpoint?.virtualIps ?? []) {
        yield* waiting.next(networkId, RETRY_BATCH_SIZE);
      }
      return;
    }
    case "node": {
      if (change.action === "create") return;
      const before = change.action === "update" ? change.previous : change.object;
      if (change.action === "update" && before.attachments === change.object.attachments) return;
      for (const { network } of before.attachments) {
        yield* waiting.next(network.id, RETRY_BATCH_SIZE);
      }
      return;
    }
    case "network":
      yield* waiting.next(change.object.id, Infinity);
      return;
    case "resource":
      if (LEASE_HOLDERS.isChangedBy(change)) yield* waiting.next(LEASES_RESOURCE, Infinity);
      return;
    default:
      return;
  }
}

function reconcileNetwork(tx: WriteTx, { log }: LoopDeps, id: string): void {
  const network = tx.networks.get(id);
  if (!network || !isUnallocated(network)) return;
  const result = allocateNetwork(network, tx.networks.all(), tx.clusters.all()[0], tx.nodes.all());
  if (result.ok) tx.update("network", result.value);
  else log.warn("subnet allocation failed", { networkId: id, reason: result.error });
}

function reconcileService(
  tx: WriteTx,
  { allocator }: LoopDeps,
  id: string,
  waiting: WaitingKeys,
): void {
  const key = keyOf("service", { id });
  waiting.delete(key);
  const service = tryAllocateService(tx, allocator, id);
  if (!service || isServiceAllocated(service, allocator)) return;
  const targets = networksOf(service.spec).map(({ target }) => target);
  waiting.add(key, [PORTS_RESOURCE, allocator.ingressId ?? "", ...targets]);
}

function reconcileTask(
  tx: WriteTx,
  { allocator, clock }: LoopDeps,
  id: string,
  waiting: WaitingKeys,
): void {
  const key = keyOf("task", { id });
  waiting.delete(key);
  const task = tx.tasks.get(id);
  const extended = task && awaitsReload(task) ? extendTask(task, allocator, tx) : task;
  if (extended && extended !== task) updateTask(tx, extended);
  if (!task || !isNew(task)) return;
  const service = tryAllocateService(tx, allocator, task.serviceId);
  const next = tryAllocateTask(tx, allocator, task, service, timestampOf(clock.wallMs()));
  if (next !== task) updateTask(tx, next);
  if (stateOf(next) !== TaskState.NEW) return;
  const taskNetworks = task.spec.networks;
  const targets = (taskNetworks.length > 0 ? taskNetworks : networksOf(service?.spec)).map(
    ({ target }) => target,
  );
  waiting.add(key, [
    keyOf("service", { id: task.serviceId }),
    ...(waitReason(next.status) === "lease" ? [LEASES_RESOURCE] : []),
    allocator.ingressId ?? "",
    ...targets,
  ]);
}

function reconcileNode(
  tx: WriteTx,
  { allocator, clock, log }: LoopDeps,
  id: string,
  idleSinceMs: Map<string, number>,
): number | undefined {
  const node = tx.nodes.get(id);
  if (!node) return undefined;
  const nowMs = clock.monotonicMs();
  let requeueAfterMs: number | undefined;
  const shouldKeep = (networkId: string): boolean => {
    const idleKey = `${id}/${networkId}`;
    const sinceMs = idleSinceMs.get(idleKey) ?? nowMs;
    const remainingMs = sinceMs + IDLE_MS - nowMs;
    if (remainingMs <= 0) return !idleSinceMs.delete(idleKey);
    idleSinceMs.set(idleKey, sinceMs);
    requeueAfterMs = Math.min(requeueAfterMs ?? remainingMs, remainingMs);
    return true;
  };
  for (const used of allocator.networksUsedOn(id)) idleSinceMs.delete(`${id}/${used}`);
  const result = allocateNode(node, allocator, tx, shouldKeep);
  if (result.node !== node) {
    const kept = new Set(node.attachments);
    const attachments = result.node.attachments.map((each) =>
      kept.has(each) ? each : { ...each, network: copyForNode(each.network) },
    );
    tx.update("node", { ...node, attachments });
  }
  for (const reason of result.faults)
    log.warn("node address allocation failed", { nodeId: id, reason });
  return requeueAfterMs;
}
