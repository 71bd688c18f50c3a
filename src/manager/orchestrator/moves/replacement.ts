import {
  TaskState,
  UpdateConfig_UpdateOrder,
  UpdateStatus_UpdateState,
  type Node,
  type Service,
  type Task,
  type UpdateConfig,
} from "../../../model/generated/types.ts";
import { heldTaskOf } from "../../../model/node/hold.ts";
import { startsFirst } from "../../../model/task/start-order.ts";
import { isDirty } from "../dirty.ts";
import type { ClusterView } from "../explain/cluster-view.ts";
import { byAge, hasSpecVersion, isLive, isWanted, stateOf, isServing } from "../task-order.ts";
import { LABELS } from "../../../model/labels/table.ts";

// A task on a drained or down node stays wanted while its replacement starts, because a desired
// state cannot be taken back.

/** Next step in moving a task off its node. */
export type MoveStep =
  | { readonly kind: "none" }
  | { readonly kind: "createReplacement" }
  | { readonly kind: "wait"; readonly inMs: number }
  | { readonly kind: "stop"; readonly taskId: string; readonly because: string };

export interface SlotView {
  readonly service: Service;
  readonly task: Task;
  /** All tasks in the slot, including `task`. */
  readonly slotTasks: readonly Task[];
}

export interface MoveView extends SlotView {
  readonly node: Node | undefined;
}

/** Returns the rollback settings during a rollback, otherwise the update settings. */
export function currentUpdateConfig({ spec, updateStatus }: Service): UpdateConfig | undefined {
  const isRollback = updateStatus?.state === UpdateStatus_UpdateState.ROLLBACK_STARTED;
  return isRollback ? spec.rollback : spec.update;
}

/** True if the service's current update or rollback lets old and new tasks overlap. */
export function updatesStartFirst(service: Service): boolean {
  return currentUpdateConfig(service)?.order === UpdateConfig_UpdateOrder.START_FIRST;
}

/** Returns the slot's newer tasks, oldest first, without those that a rolled-back update has left. */
export function successorsOf({ service, task, slotTasks }: SlotView): readonly Task[] {
  const isAbandoned = (other: Task): boolean =>
    !isWanted(other) &&
    !hasSpecVersion(other, task.specVersion) &&
    isDirty(service, other, undefined);
  return slotTasks.filter((other) => byAge(other, task) > 0 && !isAbandoned(other)).sort(byAge);
}

/** Returns the tasks that were created to move `task`, as opposed to those of an update. */
export function replacementsOf({ service, task, slotTasks, node }: MoveView): readonly Task[] {
  return slotTasks.filter((other) => {
    if (!isWanted(other) || byAge(other, task) <= 0) return false;
    if (hasSpecVersion(other, task.specVersion) || heldTaskOf(other) === task.id) return true;
    // The service has changed again since. Without start-first, only a move leaves two wanted tasks.
    if (isDirty(service, other, undefined))
      return !startsFirst(other) && !updatesStartFirst(service);
    // Scaling also changes the spec version.
    return !isDirty(service, task, node) || !updatesStartFirst(service);
  });
}

/** True if the task replaces one on this node, which has returned. That move is about to be cancelled. */
export function replacesTaskOn(view: ClusterView, task: Task, node: Node): boolean {
  const service = view.services.get(task.serviceId);
  const slotTasks = view.tasks.inSlot(task.serviceId, task.slot);
  if (service === undefined || slotTasks.length < 2) return false;
  return slotTasks
    .filter((other) => other.nodeId === node.id && isWanted(other) && isLive(other))
    .some((old) => replacementsOf({ service, task: old, slotTasks, node }).includes(task));
}

/**
 * For a task whose node is usable again: stops the task if its replacement is running, otherwise
 * the replacement. The rebalancer completes or cancels its own moves.
 */
export function resolveCancelledMove(view: MoveView): MoveStep {
  const { task } = view;
  const replacements = replacementsOf(view).filter(
    (other) => LABELS.rebalancedTask.read(other.annotations.labels) !== task.id,
  );
  const [first] = replacements;
  if (first === undefined || stateOf(task) > TaskState.RUNNING) return { kind: "none" };
  const running = replacements.find(isServing);
  return running
    ? { kind: "stop", taskId: task.id, because: `task ${running.id} runs in its place` }
    : { kind: "stop", taskId: first.id, because: `task ${task.id} can stay on its node` };
}
