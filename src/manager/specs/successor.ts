import { assert } from "../../base/assert.ts";
import {
  TaskState,
  UpdateStatus_UpdateState,
  type Service,
  type Task,
} from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { withTaskLabel } from "../../model/labels/task-cause.ts";
import { readinessText } from "../../model/task/readiness.ts";
import { startsFirst } from "../../model/task/start-order.ts";
import { networksOf } from "../allocator/attachments.ts";
import { serviceAsRun, isDirty } from "../orchestrator/dirty.ts";
import { tasksInSlotOf } from "../orchestrator/explain/cluster-view.ts";
import { newTask, type NewTask, type TaskSlot } from "../orchestrator/new-task.ts";
import { byAge, newestOf, isServing } from "../orchestrator/task-order.ts";
import { hasCanary, isHalted, stableService } from "../orchestrator/update/canary-specs.ts";
import { firstReadiness } from "../orchestrator/update/readiness.ts";
import type { ReadTx } from "../store/store.ts";

export interface TaskTarget extends TaskSlot {
  /**
   * "current" carries out the update, and "stable" adds no canary. A task passes on its own spec.
   * By default, the slot keeps its spec while the update is halted, and otherwise gets the current one.
   */
  readonly spec?: "current" | "stable" | Task;
}

export type TaskOrigin = Pick<NewTask, "id" | "at" | "desiredState">;

/** Builds the next task of a slot. Control and the leader's loops create every service task here. */
export function successorTask(
  tx: ReadTx,
  service: Service,
  target: TaskTarget,
  { id, at, desiredState }: TaskOrigin,
  reason: string | undefined,
): Task {
  assert(desiredState < TaskState.SHUTDOWN, "a new task is meant to run");
  const { slot, nodeId } = target;
  const defaultLogDriver = tx.clusters.all()[0]?.spec.taskDefaults?.logDriver;
  const options = { id, at, desiredState, slot, nodeId, defaultLogDriver };
  const asRun = serviceFor(tx, service, target);
  const task = withTaskLabel(newTask(asRun, options), LABELS.createdBecause.key, reason);
  return withTaskLabel(task, LABELS.readiness.key, readinessText(firstReadiness(tx, asRun, task)));
}

function serviceFor(tx: ReadTx, service: Service, { spec, slot, nodeId }: TaskTarget): Service {
  if (typeof spec === "object") return inheritedService(tx, service, spec);
  if (spec === "current" || !isHalted(service)) return service;
  const tasks = spec === "stable" ? [] : tasksInSlotOf(tx, { serviceId: service.id, slot, nodeId });
  const last = newestOf(tasks.filter(({ desiredState }) => desiredState < TaskState.REMOVE));
  if (last) return inheritedService(tx, service, last);
  return hasCanary(service) ? stableService(service) : service;
}

/** Returns the service with the task's spec, unless that needs an object which has been removed. */
export function inheritedService(tx: ReadTx, service: Service, task: Task): Service {
  // An old task is no canary, even if its node satisfies the new constraints.
  const node = hasCanary(service) ? undefined : tx.nodes.get(task.nodeId);
  const asRun = serviceAsRun(service, task, node);
  return hasAllObjects(tx, asRun.spec) ? asRun : service;
}

/** True if the secrets, configs and networks of the spec exist. */
export function hasAllObjects(tx: ReadTx, spec: Service["spec"]): boolean {
  const { secrets = [], configs = [] } = spec.task.container ?? {};
  return (
    secrets.every(({ secretId }) => tx.secrets.get(secretId)) &&
    configs.every(({ configId }) => tx.configs.get(configId)) &&
    networksOf(spec).every(({ target }) => tx.networks.get(target))
  );
}

/**
 * Divides the task's slot. `trials` are the tasks that a paused start-first update has failed to run
 * beside it. They cannot take its place when it crashes or has to move.
 */
export function splitSlot(
  tx: ReadTx,
  service: Service,
  task: Task,
): Readonly<Record<"slotTasks" | "trials", readonly Task[]>> {
  const all = tasksInSlotOf(tx, task);
  const isPaused =
    isHalted(service) && service.updateStatus?.state === UpdateStatus_UpdateState.PAUSED;
  if (!isPaused || inheritedService(tx, service, task) === service)
    return { slotTasks: all, trials: [] };
  const isTrial = (other: Task): boolean =>
    byAge(other, task) > 0 &&
    startsFirst(other) &&
    !isServing(other) &&
    !isDirty(service, other, undefined);
  return { slotTasks: all.filter((other) => !isTrial(other)), trials: all.filter(isTrial) };
}
