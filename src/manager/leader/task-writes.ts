import { must } from "../../base/assert.ts";
import {
  TaskState,
  makeTaskStatus,
  type Service,
  type Task,
  type Timestamp,
} from "../../model/generated/types.ts";
import { stoppedBecause, withTaskLabel } from "../../model/labels/task-cause.ts";
import { LABELS } from "../../model/labels/table.ts";
import { attemptOf, isRetriedSuccessor } from "../../model/node/hold.ts";
import { hasStop, stopTimeoutOf } from "../../model/task/stopped.ts";
import { timestampOf } from "../../model/time.ts";
import { newId } from "../../system/entropy.ts";
import { tasksInSlotOf } from "../orchestrator/explain/cluster-view.ts";
import { findFormerLeaseWait } from "../orchestrator/moves/leases.ts";
import { updatesStartFirst } from "../orchestrator/moves/replacement.ts";
import { isUnassigned, newestOf, isWanted } from "../orchestrator/task-order.ts";
import { isHalted } from "../orchestrator/update/canary-specs.ts";
import { leasesOf } from "../replicated-store/records/lease-records.ts";
import type { WriteTx } from "../store/store.ts";
import type { AddressAllocator } from "../allocator/address-allocator.ts";
import {
  allocateService,
  allocateTask,
  isServiceAllocated,
  waitingTask,
} from "../allocator/allocate.ts";
import { finalState } from "../orchestrator/mode.ts";
import { updateTask } from "../store/update-task.ts";
import type { LoopDeps } from "./loop-deps.ts";
import { successorTask, type TaskTarget } from "../specs/successor.ts";
import { isEntryJob } from "../../model/task/service-mode.ts";
import { withEntryVariable } from "../orchestrator/entry/runs.ts";
import { lastRun } from "../orchestrator/schedules/runs.ts";
import { JOB_HISTORIES } from "../replicated-store/records/job-histories.ts";
import { readinessOnTrial, followsWrites } from "../orchestrator/update/readiness.ts";
import { openTrialOf } from "../replicated-store/records/project-records.ts";
import { readinessOf, readinessText } from "../../model/task/readiness.ts";

interface LabelledTarget extends TaskTarget {
  /** Task labels that tie a replacement to the task that it replaces. */
  readonly labels?: Readonly<Record<string, string | undefined>>;
}

/** Creates a task and allocates it in the same transaction, which saves one log entry. */
export function createTask(
  tx: WriteTx,
  { clock, entropy, allocator }: LoopDeps,
  service: Service,
  target: LabelledTarget,
  desiredState: TaskState,
  reason?: string,
): Task {
  const at = timestampOf(clock.wallMs());
  let task = successorTask(tx, service, target, { id: newId(entropy), at, desiredState }, reason);
  if (isEntryJob(service.spec))
    task = withEntryVariable(task, lastRun(JOB_HISTORIES.get(tx, service.id)));
  const readiness = {
    ...readinessOnTrial(openTrialOf(tx, service), service, task, readinessOf(task)),
    followsWrites: followsWrites(tx, task) || undefined,
  };
  task = withTaskLabel(task, LABELS.readiness.key, readinessText(readiness));
  // Tasks in a slot are ordered by creation time, so the new task must be the newest.
  const predecessor = newestOf(tasksInSlotOf(tx, task));
  const mayOverlap = predecessor !== undefined && updatesStartFirst(service);
  const labels = { ...target.labels, [LABELS.startFirst.key]: mayOverlap ? "true" : undefined };
  for (const [key, value] of Object.entries(labels)) task = withTaskLabel(task, key, value);
  tx.create("task", tryAllocateTask(tx, allocator, task, service, at), predecessor?.meta.createdAt);
  return must(tx.tasks.get(task.id), "a transaction reads its own writes");
}

/** Starts a task in the slot of `old`, which stays wanted until `endMove`. */
export function startMove(
  tx: WriteTx,
  deps: LoopDeps,
  old: Task,
  target: Partial<LabelledTarget>,
  reason: string,
  desiredState = finalState(old),
): Task {
  const service = must(tryAllocateService(tx, deps.allocator, old.serviceId), "it has a service");
  const slot = { slot: old.slot, nodeId: "", ...target };
  return createTask(tx, deps, service, slot, desiredState, reason);
}

/**
 * Stops the trials of `splitSlot`. In a halted update, the returned target passes on the old task's
 * spec: the slot's newest task may be a trial, or from a release that was rolled back.
 */
export function endTrials(
  tx: WriteTx,
  deps: LoopDeps,
  old: Task,
  trials: readonly Task[],
): Partial<TaskTarget> {
  const reason = `the update is paused, and task ${old.id} needs a replacement that can run`;
  for (const trial of trials) requestStop(tx, deps, trial, TaskState.SHUTDOWN, reason);
  const service = tx.services.get(old.serviceId);
  return service && isHalted(service) ? { spec: old } : {};
}

/** Completes the move of task `oldId` by stopping it, or cancels the move by stopping a replacement. */
export function endMove(
  tx: WriteTx,
  deps: LoopDeps,
  oldId: string,
  stoppedId: string,
  reason: string,
): void {
  const task = tx.tasks.get(stoppedId);
  // A cancelled replacement leaves no history: the restart policy goes by a slot's newest task.
  const desiredState = stoppedId === oldId ? TaskState.SHUTDOWN : TaskState.REMOVE;
  if (task && isWanted(task)) requestStop(tx, deps, task, desiredState, reason);
}

/**
 * Creates a task with the spec and slot of one on a held node. On the same node, it also waits until
 * that task has stopped.
 */
export function createHeldTask(
  tx: WriteTx,
  deps: LoopDeps,
  held: Task,
  where: "sameNode" | "elsewhere",
  reason: string,
): Task {
  const stays = where === "sameNode";
  const attempt = stays ? String(isRetriedSuccessor(held) ? attemptOf(held) + 1 : 1) : undefined;
  const labels = { [LABELS.heldAttempt.key]: attempt, [LABELS.heldTask.key]: held.id };
  if (isRetriedSuccessor(held)) labels[LABELS.restartOf.key] = held.id;
  const target = { nodeId: stays ? held.nodeId : "", spec: held, labels };
  return startMove(tx, deps, held, target, reason, stays ? TaskState.READY : TaskState.RUNNING);
}

/**
 * Sets the desired state to `SHUTDOWN` or `REMOVE`. An unassigned task is marked as stopped
 * immediately, because no agent would report it.
 */
export function requestStop(
  tx: WriteTx,
  { clock }: Pick<LoopDeps, "clock">,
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
  const spec = tx.services.get(task.serviceId)?.spec;
  const timeout = hasStop(spec) ? stopTimeoutOf(spec?.annotations.labels)?.toString() : undefined;
  const changed = withTaskLabel({ ...task, desiredState, status }, LABELS.stopTimeout.key, timeout);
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
    return waitingTask(task, result.ok ? SERVICE_UNALLOCATED : result.error, at, "network");
  }
  const wait =
    service && findFormerLeaseWait(task, service, leasesOf(tx, service.spec.annotations.name));
  if (wait !== undefined) return waitingTask(task, wait, at, "lease");
  const result = allocateTask(task, service, allocator, tx, at);
  return result.ok ? result.value : waitingTask(task, result.error, at, "network");
}
