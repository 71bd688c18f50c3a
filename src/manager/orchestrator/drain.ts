import {
  NodeSpec_Availability,
  TaskState,
  type Node,
  type Service,
  type Task,
} from "../../model/generated/types.ts";
import { drainLimitMs, drainsStartFirst } from "../../model/labels/service-options.ts";
import { durationText } from "../../model/duration-text.ts";
import { availabilityOf, isDown } from "./node-fitness.ts";
import { byAge, createdAtMs, hasSpecVersion, isWanted, stateOf } from "./task-order.ts";

/** Next step in moving a task off a drained node without losing a replica. */
export type DrainStep =
  | { readonly kind: "none" }
  | { readonly kind: "createReplacement" }
  | { readonly kind: "wait"; readonly inMs: number }
  | { readonly kind: "stop"; readonly taskId: string; readonly because: string };

export interface DrainView {
  readonly service: Service;
  readonly task: Task;
  /** All tasks in the slot, including `task`. */
  readonly slotTasks: readonly Task[];
  readonly node: Node | undefined;
  readonly nowMs: number;
}

/**
 * True if the task may keep running on its drained node until a replacement runs. All other tasks
 * are moved immediately, as in Swarm.
 */
export function leavesGracefully(service: Service, task: Task, node: Node | undefined): boolean {
  return (
    service.spec?.replicated !== undefined &&
    isWanted(task) &&
    stateOf(task) === TaskState.RUNNING &&
    node !== undefined &&
    !isDown(node) &&
    availabilityOf(node) === NodeSpec_Availability.DRAIN &&
    drainsStartFirst(service)
  );
}

/**
 * Stops the old task when its replacement is running and healthy, or when the service's drain limit
 * expires, so that a full cluster cannot block a drain. If the drain is cancelled first, stops the
 * replacement instead.
 */
export function nextDrainStep(view: DrainView): DrainStep {
  const { service, task, slotTasks, node, nowMs } = view;
  if (!isWanted(task)) return { kind: "none" };
  const newer = slotTasks.filter((other) => byAge(other, task) > 0);
  if (!leavesGracefully(service, task, node)) return resolveCancelledDrain(task, newer);

  const replacements = newer.filter(isWanted);
  const running = replacements.find((other) => stateOf(other) === TaskState.RUNNING);
  if (running) {
    const because = `its node is drained and task ${running.id} runs in its place`;
    return { kind: "stop", taskId: task.id, because };
  }
  const [first] = newer.toSorted(byAge);
  if (first === undefined) return { kind: "createReplacement" };
  const limitMs = drainLimitMs(service);
  const remainingMs = createdAtMs(first) + limitMs - nowMs;
  if (remainingMs > 0) return { kind: "wait", inMs: remainingMs };
  const because = `its node is drained and no replacement ran within ${durationText(limitMs)}`;
  return { kind: "stop", taskId: task.id, because };
}

/**
 * Stops one of the slot's two tasks: the old one if the replacement is running, otherwise the
 * replacement.
 */
function resolveCancelledDrain(task: Task, newer: readonly Task[]): DrainStep {
  const replacement = newer.find(
    (other) => isWanted(other) && hasSpecVersion(other, task.specVersion),
  );
  if (replacement === undefined || stateOf(task) > TaskState.RUNNING) return { kind: "none" };
  const taskId = stateOf(replacement) === TaskState.RUNNING ? task.id : replacement.id;
  return { kind: "stop", taskId, because: "the drain of its node ended before it was replaced" };
}
