import { TaskState, makeTaskStatus, type Task } from "../../../model/generated/types.ts";
import { timestampOf } from "../../../model/time.ts";
import { isLive } from "../../orchestrator/task-order.ts";
import { type ReadTx, MAX_WRITES } from "../../store/store.ts";
import { updateTask } from "../../store/update-task.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";

/**
 * Marks the tasks of removed nodes ORPHANED, since no agent will report on them again. Writes in
 * batches to keep log entries small. The dispatcher handles nodes that are only down.
 */
export function orphans({ clock }: LoopDeps): Reconciler {
  return {
    name: "orphans",

    resyncKeyOf: (task, tx) => (isOrphan(task, tx) ? task.nodeId : undefined),

    keysFor(change, tx) {
      if (change.action === "remove") return change.kind === "node" ? [change.object.id] : [];
      return change.kind === "task" && isOrphan(change.object, tx) ? [change.object.nodeId] : [];
    },

    reconcile(tx, nodeId) {
      const lost = tx.tasks.onNode(nodeId).filter((task) => isOrphan(task, tx));
      for (const task of lost.slice(0, MAX_WRITES)) {
        updateTask(tx, {
          ...task,
          status: makeTaskStatus({
            ...task.status,
            state: TaskState.ORPHANED,
            timestamp: timestampOf(clock.wallMs()),
            // Source: swarmkit manager/controlapi/node.go.
            message: "Task belonged to a node that has been deleted",
          }),
        });
      }
      return lost.length > MAX_WRITES ? 0 : undefined;
    },
  };
}

function isOrphan(task: Task, tx: ReadTx): boolean {
  return isLive(task) && tx.nodes.get(task.nodeId) === undefined;
}
