import { must, assert } from "../../base/assert.ts";
import {
  TaskState,
  makeTaskStatus,
  type Service,
  type Task,
  type Timestamp,
} from "../../model/generated/types.ts";
import { stoppedBecause, withTaskLabel } from "../../model/labels/task-cause.ts";
import { LABELS } from "../../model/labels/table.ts";
import { timestampOf } from "../../model/time.ts";
import { newId } from "../../system/entropy.ts";
import { tasksInSlotOf } from "../orchestrator/explain/cluster-view.ts";
import { findFormerLeaseWait } from "../orchestrator/moves/leases.ts";
import { updatesStartFirst } from "../orchestrator/moves/replacement.ts";
import { newTask, type TaskSlot } from "../orchestrator/new-task.ts";
import { isUnassigned, newestOf } from "../orchestrator/task-order.ts";
import { leasesOf } from "../replicated-store/lease-records.ts";
import type { WriteTx } from "../store/store.ts";
import type { AddressAllocator } from "../allocator/address-allocator.ts";
import {
  allocateService,
  allocateTask,
  isServiceAllocated,
  waitingTask,
} from "../allocator/allocate.ts";
import { updateTask } from "../store/update-task.ts";
import type { LoopDeps } from "./loop-deps.ts";

/** Creates a task and allocates it in the same transaction, which saves one log entry. */
export function createTask(
  tx: WriteTx,
  { clock, entropy, allocator }: LoopDeps,
  service: Service,
  target: TaskSlot,
  desiredState: TaskState,
  reason?: string,
): Task {
  assert(desiredState < TaskState.SHUTDOWN, "a new task is meant to run");
  const at = timestampOf(clock.wallMs());
  const [cluster] = tx.clusters.all();
  const task = newTask(service, {
    slot: target.slot,
    nodeId: target.nodeId,
    id: newId(entropy),
    at,
    desiredState,
    defaultLogDriver: cluster?.spec.taskDefaults?.logDriver,
  });
  // Tasks in a slot are ordered by creation time, so the new task must be the newest.
  const predecessor = newestOf(tasksInSlotOf(tx, task));
  const allocated = tryAllocateTask(tx, allocator, task, service, at);
  const mayOverlap = predecessor !== undefined && updatesStartFirst(service);
  const labelled = withTaskLabel(allocated, LABELS.startFirst.key, mayOverlap ? "true" : undefined);
  tx.create(
    "task",
    withTaskLabel(labelled, LABELS.createdBecause.key, reason),
    predecessor?.meta.createdAt,
  );
  return must(tx.tasks.get(task.id), "a transaction reads its own writes");
}

/**
 * Sets the desired state to `SHUTDOWN` or `REMOVE`. An unassigned task is marked as stopped
 * immediately, because no agent would report it.
 */
export function requestStop(
  tx: WriteTx,
  { clock }: LoopDeps,
  task: Task,
  desiredState: TaskState,
  reason?: string,
): void {
  if (task.desiredState >= desiredState) return;
  const status = isUnassigned(task)
    ? makeTaskStatus({
        state: TaskState.SHUTDOWN,
        timestamp: timestampOf(clock.wallMs()),
        message: "shutdown",
      })
    : task.status;
  const changed = { ...task, desiredState, status };
  // Keep the first reason: it is more useful than that of the removal that often follows.
  const firstReason = stoppedBecause(task) === undefined ? reason : undefined;
  updateTask(tx, withTaskLabel(changed, LABELS.stoppedBecause.key, firstReason));
}

const SERVICE_UNALLOCATED = "its service is waiting for virtual addresses or ports";

/**
 * Allocates and writes the service's ports and virtual IPs. On failure, returns the service
 * unchanged.
 */
export function tryAllocateService(
  tx: WriteTx,
  allocator: AddressAllocator,
  serviceId: string,
): Service | undefined {
  const service = tx.services.get(serviceId);
  if (!service) return undefined;
  const result = allocateService(service, allocator, tx);
  if (!result.ok || result.value === service) return service;
  tx.update("service", result.value);
  return tx.services.get(serviceId);
}

/**
 * Returns the task as PENDING, or as NEW with the reason for its wait. Does not write to the store.
 */
export function tryAllocateTask(
  tx: WriteTx,
  allocator: AddressAllocator,
  task: Task,
  service: Service | undefined,
  at: Timestamp,
): Task {
  if (service && !isServiceAllocated(service, allocator)) {
    const result = allocateService(service, allocator, tx);
    return waitingTask(task, result.ok ? SERVICE_UNALLOCATED : result.error, at);
  }
  const wait =
    service && findFormerLeaseWait(task, service, leasesOf(tx, service.spec.annotations.name));
  if (wait !== undefined) return waitingTask(task, wait, at);
  const result = allocateTask(task, service, allocator, tx, at);
  return result.ok ? result.value : waitingTask(task, result.error, at);
}
