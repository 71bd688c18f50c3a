import type { BoardTask, Health } from "../../model/board/messages.ts";
import { TaskState, type Task } from "../../model/generated/types.ts";
import { hasStopped } from "../../model/status/stored-texts.ts";
import { troubleOf } from "../../model/task/health.ts";
import { NO_RESOURCES, reservedBy } from "../../model/task/requirements.ts";
import { isTerminal } from "../../model/task/task-state.ts";
import type { ClusterView } from "../orchestrator/explain/cluster-view.ts";
import {
  currentOf,
  failuresOf,
  hasFailed,
  hasSameSpecAndRun,
  isLost,
} from "../orchestrator/health/failures.ts";
import {
  createdAtMs,
  isUnassigned,
  isWanted,
  newestOf,
  reachedAtMs,
  stateOf,
} from "../orchestrator/task-order.ts";

/** Returns the task as the board draws it, or undefined if it is only history. */
export function tileOf(
  view: ClusterView,
  task: Task,
  slotTasks: readonly Task[],
): BoardTask | undefined {
  const health = healthOf(view, task, slotTasks);
  if (health === undefined) return undefined;
  const reserved = isTerminal(stateOf(task)) ? NO_RESOURCES : reservedBy(task.spec);
  const successor = health === "lost" ? newestOf(slotTasks.filter(isWanted)) : undefined;
  const failures =
    health === "lost" || health === "stopping" ? 0 : failuresOf(task, slotTasks).length;
  const trouble = health === "running" ? troubleOf(task) : undefined;
  return {
    id: task.id,
    serviceId: task.serviceId,
    service: task.serviceAnnotations.name,
    slot: task.slot,
    nodeId: health === "waiting" ? "" : task.nodeId,
    health,
    sinceMs: Math.round(health === "waiting" ? createdAtMs(task) : reachedAtMs(task)),
    memory: reserved.memoryBytes,
    cpus: reserved.nanoCpus / 1e9,
    ...(successor && successor !== task && { movedTo: successor.nodeId }),
    ...(failures > 0 && { failures }),
    ...(trouble !== undefined && { trouble }),
  };
}

export function healthOf(
  view: ClusterView,
  task: Task,
  slotTasks: readonly Task[],
): Health | undefined {
  if (isTerminal(stateOf(task))) {
    const isCurrent = task.desiredState < TaskState.REMOVE && currentOf(slotTasks) === task;
    return isCurrent && hasFailed(task) ? "failed" : undefined;
  }
  if (isUnassigned(task)) return isWanted(task) ? "waiting" : undefined;
  if (view.nodes.get(task.nodeId) === undefined) return undefined;
  if (isLost(view, task)) return "lost";
  if (!isWanted(task)) return "stopping";
  if (stateOf(task) === TaskState.RUNNING) return hasStopped(task.status) ? "stopping" : "running";
  const previous = newestOf(slotTasks.filter((other) => other !== task));
  const isRetry = previous && hasFailed(previous) && hasSameSpecAndRun(previous, task);
  return isRetry === true ? "failed" : "starting";
}
