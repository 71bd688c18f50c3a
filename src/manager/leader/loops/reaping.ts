import { TaskState, type Task } from "../../../model/generated/types.ts";
import { keepsStoppedTasks } from "../../../model/task/stopped.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { tasksInSlotOf } from "../../orchestrator/explain/cluster-view.ts";
import { reapable } from "../../orchestrator/reap.ts";
import { isWanted, stateOf } from "../../orchestrator/task-order.ts";
import { type ReadTx, MAX_WRITES } from "../../store/store.ts";
import type { Reconciler } from "../reconciler.ts";

/** Source: swarmkit manager/manager.go defaultTaskHistoryRetentionLimit. */
const DEFAULT_HISTORY_LIMIT = 5;

/** Deletes ended tasks that are marked for removal or exceed the history limit. */
export function reaping(): Reconciler {
  return {
    name: "reaping",
    // Reaping is not urgent and comes in bursts. Source: swarmkit reaperBatchingInterval.
    batchDelayMs: 250,

    resyncKeyOf: (task, tx) => (isReapCandidate(task) ? historyKey(task, tx) : undefined),

    keysFor(change, tx) {
      if (change.kind === "service") {
        const before = change.action === "update" ? change.previous : change.object;
        const kept = keepsStoppedTasks(before.spec) ? tx.tasks.ofService(before.id) : [];
        return kept.map((task) => historyKey(task, tx));
      }
      if (change.kind !== "task" || change.action === "remove") return [];
      const { object: task } = change;
      const hasHistory = change.action === "create" && tasksInSlotOf(tx, task).length > 1;
      return hasHistory || isReapCandidate(task) ? [historyKey(task, tx)] : [];
    },

    reconcile(tx, key) {
      const tasks = reapableAt(tx, key);
      for (const { id } of tasks.slice(0, MAX_WRITES)) tx.remove("task", id);
      return tasks.length > MAX_WRITES ? 0 : undefined;
    },
  };
}

function isReapCandidate(task: Task): boolean {
  return isTerminal(stateOf(task)) || !isWanted(task);
}

/**
 * Identifies a slot (`service/3`), a node of a global service (`service@node`) or a standalone task
 * (`/id`).
 */
function historyKey({ id, serviceId, slot, nodeId }: Task, tx: ReadTx): string {
  if (serviceId === "") return `/${id}`;
  // Job slots start at 0, and a job task may never have been assigned.
  const isSlot =
    slot > 0 || nodeId === "" || tx.services.get(serviceId)?.spec.replicatedJob !== undefined;
  return isSlot ? `${serviceId}/${slot}` : `${serviceId}@${nodeId}`;
}

function reapableAt(tx: ReadTx, key: string): readonly Task[] {
  const [serviceId = "", suffix = ""] = key.split(/[/@]/);
  if (serviceId === "") return reapableStandaloneTask(tx, suffix);
  const tasks = key.includes("@")
    ? tx.tasks.onNode(suffix).filter((task) => task.serviceId === serviceId && task.slot === 0)
    : tx.tasks.inSlot(serviceId, Number(suffix));
  const limit = tx.clusters.all()[0]?.spec.orchestration?.taskHistoryRetentionLimit;
  return reapable(tx.services.get(serviceId), tasks, Number(limit ?? DEFAULT_HISTORY_LIMIT));
}

/** A task without a service represents a container's network attachment and keeps no history. */
function reapableStandaloneTask(tx: ReadTx, id: string): readonly Task[] {
  const task = tx.tasks.get(id);
  if (!task) return [];
  // No agent has an unassigned task, so none would report its end.
  if (task.desiredState >= TaskState.REMOVE && stateOf(task) < TaskState.ASSIGNED) return [task];
  const ended = task.desiredState >= TaskState.REMOVE || task.spec.attachment !== undefined;
  const removed = ended && isTerminal(stateOf(task));
  return removed || stateOf(task) === TaskState.ORPHANED ? [task] : [];
}
