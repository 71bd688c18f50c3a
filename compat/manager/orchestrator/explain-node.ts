import { drainLimitMs } from "../../../src/model/labels/service-options.ts";
import { durationText } from "../../../src/model/duration-text.ts";
import { isDown } from "../../../src/model/node/condition.ts";
import { taskStateName } from "../../../src/model/task/task-state.ts";
import { timestampMs } from "../../../src/model/time.ts";
import { type Task } from "../../../src/model/generated/types.ts";
import { explainSilence } from "../../../src/manager/orchestrator/explain/explain-waits.ts";
import { awaitsNode } from "../../../src/manager/orchestrator/moves/down-node.ts";
import {
  nodeName,
  slotName,
  tasksInSlotOf,
  type ClusterView,
} from "../../../src/manager/orchestrator/explain/cluster-view.ts";
import { isInvalidNode } from "../../../src/manager/orchestrator/node-fitness.ts";
import { byAge, isLive, isWanted, stateOf } from "../../../src/manager/orchestrator/task-order.ts";

/** Reports a node's task count and, if it is down or drained, why tasks remain on it. */
export function explainNode(view: ClusterView, nodeId: string, nowMs: number): readonly string[] {
  const node = view.nodes.get(nodeId);
  if (node === undefined) return [];
  const liveTasks = view.tasks.onNode(nodeId).filter((task) => isLive(task));
  const name = nodeName(view, nodeId);
  if (!isInvalidNode(node)) return [`${name} has ${countText(liveTasks.length, "task")}.`];
  const detail = isDown(node) ? "is down" : "is drained";
  if (liveTasks.length === 0) return [`${name} ${detail} and has no tasks left.`];
  const staying = liveTasks.filter(isWanted);
  const stopping = liveTasks.length - staying.length;
  return [
    `${name} ${detail}: ${countText(liveTasks.length, "task")} left, of which ${stopping} are stopping.`,
    ...staying.slice(0, MAX_LISTED_TASKS).map((task) => replacementText(view, task, nowMs)),
  ];
}

/** Describes the replacement that a task on a drained or down node is waiting for. */
function replacementText(view: ClusterView, task: Task, nowMs: number): string {
  if (awaitsNode(task, view.nodes.get(task.nodeId))) return explainSilence(view, task);
  const newer = tasksInSlotOf(view, task).filter((other) => byAge(other, task) > 0);
  const replacement = newer.find(isWanted);
  const name = slotName(view, task);
  if (replacement === undefined) return `${name} is about to be replaced.`;
  const service = view.services.get(task.serviceId);
  const [first] = newer.toSorted(byAge);
  const remainingMs =
    (service ? drainLimitMs(service) : 0) + timestampMs(first?.meta.createdAt) - nowMs;
  const err = replacement.status.err;
  const state = `${taskStateName(stateOf(replacement))}${err === "" ? "" : `: ${err}`}`;
  return `${name} keeps running until task ${replacement.id} runs (${state}), for ${durationText(remainingMs)} at most.`;
}

function countText(count: number, noun: string): string {
  return count === 1 ? `1 ${noun}` : `${count} ${noun}s`;
}

const MAX_LISTED_TASKS = 10;
