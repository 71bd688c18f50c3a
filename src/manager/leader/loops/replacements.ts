import { TaskState, type Task } from "../../../model/generated/types.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { departureCause, replacementCause } from "../../orchestrator/explain/cause.ts";
import { awaitsNode } from "../../orchestrator/moves/down-node.ts";
import { leavesGracefully } from "../../orchestrator/moves/drain.ts";
import { finalState, isCompletedJobTask, isJob, isPerNode } from "../../orchestrator/mode.ts";
import { isVacated } from "../../orchestrator/node-fitness.ts";
import { decideRestart, endedEarly, startWaitMs } from "../../orchestrator/restart.ts";
import { isOfIteration, isWanted, stateOf } from "../../orchestrator/task-order.ts";
import type { ReadTx, WriteTx } from "../../store/store.ts";
import { splitSlot } from "../../specs/successor.ts";
import { updateTask } from "../../store/update-task.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";
import {
  requestStop,
  createHeldTask,
  createTask,
  endTrials,
  tryAllocateService,
} from "../task-writes.ts";
import { isRebalancing } from "../../orchestrator/moves/rebalance.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { excuseExit } from "./outages.ts";

/** Applies the restart policy to tasks that ended or whose node is removed or drained. */
export function replacements(deps: LoopDeps): Reconciler {
  return {
    name: "restarts",

    resyncKeyOf: (task, tx) => (mayNeedReplacement(task, tx) ? task.id : undefined),

    keysFor(change, tx) {
      if (change.kind === "task") {
        return change.action !== "remove" && mayNeedReplacement(change.object, tx)
          ? [change.object.id]
          : [];
      }
      if (change.kind !== "node") return [];
      const { action, object: node } = change;
      if (action !== "remove" && !isVacated(node)) return [];
      return tx.tasks
        .onNode(node.id)
        .flatMap((task) => (mayNeedReplacement(task, tx) ? [task.id] : []));
    },

    reconcile(tx, taskId) {
      excuseExit(tx, taskId);
      const task = tx.tasks.get(taskId);
      if (task) restart(tx, deps, task);
      return undefined;
    },
  };
}

function mayNeedReplacement(task: Task, tx: ReadTx): boolean {
  if (!isWanted(task) || task.serviceId === "" || isCompletedJobTask(task)) return false;
  if (isTerminal(stateOf(task))) return !endedEarly(task);
  return task.nodeId !== "" && isVacated(tx.nodes.get(task.nodeId));
}

function restart(tx: WriteTx, deps: LoopDeps, task: Task): void {
  const service = tryAllocateService(tx, deps.allocator, task.serviceId);
  if (service === undefined) return;
  const isGlobal = isPerNode(service);
  // Tasks of an earlier job iteration are removed, not restarted.
  if (isJob(service) && !isOfIteration(task, service.jobStatus?.jobIteration)) return;
  const { slotTasks, trials } = splitSlot(tx, service, task);
  const node = tx.nodes.get(task.nodeId);
  if (endedEarly(task)) return; // Replaced after its restart delay.
  if (awaitsNode(task, node) || leavesGracefully(service, task, node)) return; // See `moves`.
  if (isRebalancing(tx, task)) return; // The rebalancer gives up the move.
  const decision = decideRestart({ task, slotTasks, node, isGlobal });
  if (decision === "nothing") return;
  const ended = isTerminal(stateOf(task));
  requestStop(tx, deps, task, TaskState.SHUTDOWN, ended ? undefined : departureCause(tx, task));
  if (decision === "retire") return;
  const labels = { [LABELS.restartOf.key]: ended ? task.id : undefined };
  const inherited = endTrials(tx, deps, task, trials);
  const target = { ...inherited, slot: task.slot, nodeId: isGlobal ? task.nodeId : "", labels };
  const reason = replacementCause(tx, task, slotTasks);
  const successor =
    decision === "retry"
      ? createHeldTask(tx, deps, task, "sameNode", reason)
      : createTask(tx, deps, service, target, TaskState.READY, reason);
  startIfDue(tx, deps, successor);
}

/** Starts the task if it need not wait. Returns the remaining wait in milliseconds. */
export function startIfDue(tx: WriteTx, deps: LoopDeps, task: Task): number {
  const inMs = startWaitMs(tx, task, deps.clock.wallMs());
  if (inMs <= 0) start(tx, task);
  return inMs;
}

export function start(tx: WriteTx, task: Task): void {
  updateTask(tx, { ...task, desiredState: finalState(task) });
}
