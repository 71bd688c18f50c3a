import { TaskState, type Task } from "../../../model/generated/types.ts";
import { isEvacuated } from "../../../model/node/findings.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { isInvalidNode } from "../../orchestrator/node-fitness.ts";
import { createdAtMs, isWanted, stateOf } from "../../orchestrator/task-order.ts";
import type { ReadTx } from "../../store/store.ts";
import { tasksInSlotOf } from "../../orchestrator/explain/cluster-view.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";
import { endedEarly, startWaitMs } from "../../orchestrator/restart.ts";
import { start, startIfDue } from "./replacements.ts";
import { hasClient } from "../../../model/task/one-off.ts";

/**
 * Starts a replacement task once its restart delay has passed and its predecessor has stopped. A
 * replacement that fails while waiting is released at the same time, so that it is replaced in
 * turn.
 */
export function delayedStarts(deps: LoopDeps): Reconciler {
  /**
   * Monotonic time at which each wait began. It bounds the wait if the task's creation time is in
   * the future because an earlier leader's clock was ahead.
   */
  const firstSeenMs = new Map<string, number>();
  return {
    name: "starts",

    // `reconcile` drops the tasks that no longer wait.
    allKeys: () => firstSeenMs.keys(),

    resyncKeyOf: (task) => (awaitsStart(task) ? task.id : undefined),

    keysFor(change, tx) {
      if (change.kind === "task") {
        const { object: task } = change;
        if (change.action !== "remove" && awaitsStart(task)) return [task.id];
        const hasEnded = change.action === "remove" || isTerminal(stateOf(task)) || !isWanted(task);
        return hasEnded ? waitingInSlotOf(tx, task) : [];
      }
      if (change.kind !== "node") return [];
      const { action, object: node } = change;
      if (action !== "remove" && !isInvalidNode(node) && !isEvacuated(node)) return [];
      const leaving = tx.tasks.onNode(node.id).filter((task) => !isWanted(task));
      return leaving.flatMap((task) => waitingInSlotOf(tx, task));
    },

    reconcile(tx, taskId) {
      const task = tx.tasks.get(taskId);
      if (!task || !awaitsStart(task)) {
        firstSeenMs.delete(taskId);
        return undefined;
      }
      const inMs = startIfDue(tx, deps, task);
      if (inMs <= 0) return undefined;
      const totalMs = startWaitMs(tx, task, createdAtMs(task));
      const nowMs = deps.clock.monotonicMs();
      const sinceMs = firstSeenMs.get(taskId) ?? nowMs;
      firstSeenMs.set(taskId, sinceMs);
      const leftMs = sinceMs + totalMs - nowMs;
      if (leftMs > 0) return Math.min(inMs, leftMs);
      start(tx, task);
      return undefined;
    },
  };
}

function awaitsStart(task: Task): boolean {
  if (task.desiredState !== TaskState.READY) return false;
  return isTerminal(stateOf(task)) ? endedEarly(task) : !hasClient(task);
}

function waitingInSlotOf(tx: ReadTx, task: Task): readonly string[] {
  if (task.serviceId === "") return [];
  return tasksInSlotOf(tx, task).flatMap((other) => (awaitsStart(other) ? [other.id] : []));
}
