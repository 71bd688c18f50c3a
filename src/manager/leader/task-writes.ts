import { TaskState, makeTaskStatus, type Service, type Task } from "../../model/generated/types.ts";
import {
  CREATED_BECAUSE,
  STOPPED_BECAUSE,
  stoppedBecause,
  withCause,
} from "../../model/labels/task-cause.ts";
import { timestampOf } from "../../model/time.ts";
import { newId } from "../../system/entropy.ts";
import { tasksInSlotOf } from "../orchestrator/explain/cluster-view.ts";
import { newTask, type TaskSlot } from "../orchestrator/new-task.ts";
import { isUnassigned, newestOf } from "../orchestrator/task-order.ts";
import type { WriteTx } from "../store/store.ts";
import { tryAllocateTask } from "./allocate-objects.ts";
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
  const at = timestampOf(clock.wallMs());
  const [cluster] = tx.clusters.all();
  const task = newTask(service, {
    ...target,
    id: newId(entropy),
    at,
    desiredState,
    defaultLogDriver: cluster?.spec?.taskDefaults?.logDriver,
  });
  // Tasks in a slot are ordered by creation time, so the new task must be the newest.
  const predecessor = newestOf(tasksInSlotOf(tx, task));
  tx.create(
    "task",
    withCause(tryAllocateTask(tx, allocator, task, service, at), CREATED_BECAUSE, reason),
    predecessor?.meta?.createdAt,
  );
  return tx.tasks.get(task.id) ?? task;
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
  tx.update("task", withCause(changed, STOPPED_BECAUSE, firstReason));
}
