import {
  NodeSpec_Availability,
  type Node,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import { drainLimitMs, drainsStartFirst } from "../../../model/labels/service-options.ts";
import { durationText } from "../../../model/duration-text.ts";
import { isDown } from "../../../model/node/condition.ts";
import { isRestart } from "../explain/cause.ts";
import { availabilityOf, isInvalidNode } from "../node-fitness.ts";
import { createdAtMs, isWanted, isServing, type AgeOf } from "../task-order.ts";
import { exhaustedReplacementOf } from "./down-node.ts";
import { resolveCancelledMove, successorsOf, type MoveStep, type MoveView } from "./replacement.ts";

export interface DrainView extends MoveView {
  readonly ageMs: AgeOf;
}

/**
 * True if the task may keep running on its drained node until a replacement runs. All other tasks
 * are moved immediately, as in Swarm.
 */
export function leavesGracefully(service: Service, task: Task, node: Node | undefined): boolean {
  return (
    service.spec.replicated !== undefined &&
    isServing(task) &&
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
export function nextDrainStep(view: DrainView): MoveStep {
  const { service, task, node } = view;
  if (!isWanted(task)) return { kind: "none" };
  if (!isInvalidNode(node)) return resolveCancelledMove(view);
  if (!leavesGracefully(service, task, node)) return { kind: "none" };

  const newer = successorsOf(view);
  const running = newer.find(isServing);
  if (running) {
    const because = `its node is drained and task ${running.id} runs in its place`;
    return { kind: "stop", taskId: task.id, because };
  }
  // An earlier, cancelled move may have left failed replacements.
  const first = newer.findLast((other) => !isRestart(other)) ?? newer[0];
  const isTried = newer.some(isWanted) || exhaustedReplacementOf(view) !== undefined;
  if (first === undefined || !isTried) return { kind: "createReplacement" };
  const limitMs = drainLimitMs(service);
  const remainingMs = limitMs - view.ageMs(first, createdAtMs(first));
  if (remainingMs > 0) return { kind: "wait", inMs: remainingMs };
  const because = `its node is drained and no replacement ran within ${durationText(limitMs)}`;
  return { kind: "stop", taskId: task.id, because };
}
