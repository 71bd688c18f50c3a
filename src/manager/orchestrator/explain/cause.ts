import { NodeSpec_Availability, type Task } from "../../../model/generated/types.ts";
import { isDown } from "../../../model/node/condition.ts";
import { isEvacuated } from "../../../model/node/findings.ts";
import { isRetriedSuccessor } from "../../../model/node/hold.ts";
import { createdBecause } from "../../../model/labels/task-cause.ts";
import { isTerminal, taskStateName } from "../../../model/task/task-state.ts";
import { nodeName, type ClusterView } from "./cluster-view.ts";
import { availabilityOf } from "../node-fitness.ts";
import { completedOrFailed, countRestarts } from "../restart.ts";
import { stateOf } from "../task-order.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { describesRestart } from "../../../model/status/stored-texts.ts";

/** Describes why the task must leave its node, e.g. `host1 is drained`. */
export function departureCause(view: ClusterView, task: Task): string {
  const node = view.nodes.get(task.nodeId);
  const name = nodeName(view, task.nodeId);
  if (node === undefined) return `node ${name} was removed`;
  if (isDown(node)) return `${name} is down`;
  if (availabilityOf(node) === NodeSpec_Availability.DRAIN) return `${name} is drained`;
  if (isEvacuated(node)) return `${name} is unfit`;
  return `${name} no longer meets the task's requirements`;
}

/** Describes why an ended or displaced task is being replaced. */
export function replacementCause(
  view: ClusterView,
  task: Task,
  slotTasks: readonly Task[],
): string {
  const location = task.nodeId === "" ? "" : ` on ${nodeName(view, task.nodeId)}`;
  if (!isTerminal(stateOf(task))) {
    return `task ${task.id} had to move: ${departureCause(view, task)}`;
  }
  const err = task.status.err;
  const summary = `task ${task.id} ended${location} as ${taskStateName(stateOf(task))}${err === "" ? "" : ` (${err})`}`;
  if (!completedOrFailed(task) || isRetriedSuccessor(task)) return summary;
  const excuse = LABELS.excused.read(task.annotations.labels);
  if (excuse !== undefined) return `${summary} while ${excuse}, which uses no restart attempt`;
  const count = countRestarts(task, slotTasks) + 1;
  const maxAttempts = task.spec.restart?.maxAttempts ?? 0;
  return `${summary}: restart ${count}${maxAttempts > 0 ? ` of ${maxAttempts}` : ""}`;
}

/** True if the task's predecessor ended, as opposed to moved. */
export function isRestart(task: Task): boolean {
  return LABELS.restartOf.key in task.annotations.labels || describesRestart(createdBecause(task));
}
