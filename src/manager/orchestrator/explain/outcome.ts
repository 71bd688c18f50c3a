import { shortened } from "../../../base/text.ts";
import {
  RestartPolicy_RestartCondition,
  TaskState,
  UpdateStatus_UpdateState,
  type Node,
  type Service,
  type Task,
  type UpdateStatus,
} from "../../../model/generated/types.ts";
import { taskStateName } from "../../../model/task/task-state.ts";
import { isDirty } from "../dirty.ts";
import { reconcileGlobal } from "../modes/global.ts";
import { reconcileJob } from "../modes/jobs.ts";
import { isCompletedJobTask, isJob, isPerNode } from "../mode.ts";
import { awaitsNode } from "../moves/down-node.ts";
import { isInvalidNode } from "../node-fitness.ts";
import { reconcileReplicas, tasksFillingSlot, type Decision } from "../modes/replicated.ts";
import { completedOrFailed } from "../restart.ts";
import { isWanted, stateOf } from "../task-order.ts";
import { isScheduledJob } from "../../../model/task/service-mode.ts";

/**
 * Final result of a service that will never have all its tasks running. It is reported as an update
 * status, because nothing else ends the wait of the Docker CLI.
 */
export type Outcome = Pick<UpdateStatus, "state" | "message">;

const MAX_ERROR_LENGTH = 500;

/** True if the restart policy can give up and no update owns the status. Only updates set a start time. */
export function mayHaveOutcome(service: Service): boolean {
  const policy = service.spec.task.restart;
  if (policy === undefined || service.updateStatus?.startedAt !== undefined) return false;
  if (isScheduledJob(service.spec)) return false; // Each of its runs has a result.
  const { NONE, ON_FAILURE } = RestartPolicy_RestartCondition;
  if (policy.maxAttempts > 0 || policy.condition === NONE) return true;
  return policy.condition === ON_FAILURE && !isJob(service);
}

/**
 * A service fails with its first slot that fails permanently, and completes when all slots have. A
 * job fails only after its other slots have finished; clients detect its completion from its tasks.
 */
export function outcomeOf(
  service: Service,
  tasks: readonly Task[],
  nodes: readonly Node[],
): Outcome | undefined {
  if (tasks.every(isWanted) || pendingDecisions(service, tasks, nodes).length > 0) return undefined;
  const nodesById = new Map(nodes.map((node) => [node.id, node]));
  const current = currentTasks(service, tasks, nodesById);
  // An update is about to replace these tasks.
  if (current.some((task) => isDirty(service, task, nodesById.get(task.nodeId)))) return undefined;

  const name = service.spec.annotations.name;
  const incomplete = current.filter((task) => stateOf(task) !== TaskState.COMPLETE);
  const failed = incomplete.find((task) => !isWanted(task));
  const { COMPLETED, PAUSED } = UpdateStatus_UpdateState;
  if (failed === undefined) {
    if (isJob(service) || current.length === 0 || current.some(isWanted)) return undefined;
    return { state: COMPLETED, message: "all tasks completed" };
  }
  if (!isJob(service)) {
    const message = `task ${failed.id} of service ${name} will not be restarted; ${causeOf(failed)}`;
    return { state: PAUSED, message };
  }
  if (incomplete.some(isWanted)) return undefined;
  const count = `${current.length - incomplete.length} out of ${current.length} tasks complete`;
  return { state: PAUSED, message: `job ${name} will not complete: ${count}; ${causeOf(failed)}` };
}

function pendingDecisions(
  service: Service,
  tasks: readonly Task[],
  nodes: readonly Node[],
): readonly Decision[] {
  if (service.spec.replicated) return reconcileReplicas(service, tasks);
  return (isJob(service) ? reconcileJob : reconcileGlobal)(service, tasks, nodes);
}

/** Returns the tasks that fill the slots, except global tasks whose node is no longer eligible. */
export function currentTasks(
  service: Service,
  tasks: readonly Task[],
  nodes: ReadonlyMap<string, Node>,
): readonly Task[] {
  const slots = new Map<string | number, Task[]>();
  for (const task of tasks) {
    if (task.desiredState >= TaskState.REMOVE) continue;
    const key = isPerNode(service) ? task.nodeId : task.slot;
    const slot = slots.get(key);
    if (slot) slot.push(task);
    else slots.set(key, [task]);
  }
  const current = [...slots.values()].flatMap(
    (slot) => slot.find(isCompletedJobTask) ?? tasksFillingSlot({ tasks: slot }, service),
  );
  if (!isPerNode(service)) return current;
  return current.filter(
    (task) =>
      (isWanted(task) || completedOrFailed(task)) && isAwaited(task, nodes.get(task.nodeId)),
  );
}

/** A down node keeps its global task, but must not hold up the result. */
function isAwaited(task: Task, node: Node | undefined): boolean {
  return !isInvalidNode(node) || (isWanted(task) && !awaitsNode(task, node));
}

export function causeOf(task: Task): string {
  if (!completedOrFailed(task)) return "its node became unavailable or ineligible";
  const error = shortened(task.status.err, MAX_ERROR_LENGTH);
  return taskStateName(stateOf(task)) + (error === "" ? "" : `: ${error}`);
}
