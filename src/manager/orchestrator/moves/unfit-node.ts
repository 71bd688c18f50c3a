import { TaskState, type Node, type Service, type Task } from "../../../model/generated/types.ts";
import { findingOf, isEvacuated } from "../../../model/node/findings.ts";
import { needsLease } from "../../../model/node/leases.ts";
import { LAST_RESORT_MS } from "../../../model/node/timers.ts";
import { writesStorage } from "../../../model/task/shared-storage.ts";
import { isInvalidNode } from "../node-fitness.ts";
import { mayRestart } from "../restart.ts";
import { createdAtMs, isLive, isServing, isWanted, stateOf, type AgeOf } from "../task-order.ts";
import { exhaustedReplacementOf, isPinned, type DownNodeView } from "./down-node.ts";
import { replacementsOf, successorsOf, type MoveStep } from "./replacement.ts";

/** A job's run may not be safe to repeat, and data moves only with a standby. */
export function leavesUnfitNode(service: Service, task: Task, node: Node | undefined): boolean {
  if (!isEvacuated(node) || isInvalidNode(node) || !isWanted(task) || !isLive(task)) return false;
  return service.spec.replicated !== undefined && !writesStorage(task.spec);
}

/**
 * Moves a task as off a down node, because an unfit one may be unable to stop it. It keeps running
 * for as long as no healthy node runs a replacement.
 */
export function nextUnfitNodeStep(view: DownNodeView, ageMs: AgeOf): MoveStep {
  const { service, task, slotTasks } = view;
  const successor = replacementsOf(view).find((other) => canTakeOver(other, task));
  if (successor) {
    const because = `its node is unfit and task ${successor.id} takes its place`;
    return { kind: "stop", taskId: task.id, because };
  }
  const isReplaced = successorsOf(view).some(isWanted);
  if (isReplaced || exhaustedReplacementOf(view) || !mayRestart(task, slotTasks))
    return { kind: "none" };
  const inMs = remainingMs(view, ageMs);
  if (inMs > 0) return { kind: "wait", inMs };
  return { kind: isPinned(service, task, view.allNodes()) ? "none" : "createReplacement" };
}

/** An at-most-one task has its container, and starts once the old task's lease has ended. */
function canTakeOver(successor: Task, old: Task): boolean {
  return isServing(successor) || (needsLease(old) && stateOf(successor) === TaskState.STARTING);
}

function remainingMs({ task, node, patienceMs, downMs }: DownNodeView, ageMs: AgeOf): number {
  const isLastResort = createdAtMs(task) > (findingOf(node)?.sinceMs ?? Infinity);
  if (isLastResort) return Math.max(LAST_RESORT_MS, patienceMs) - ageMs(task, createdAtMs(task));
  // The patience guards against two running copies, which a lease rules out.
  return isServing(task) && !needsLease(task) ? patienceMs - downMs : 0;
}
