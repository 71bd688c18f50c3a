import { createdBecause, stoppedBecause } from "../../../model/labels/task-cause.ts";
import { durationText } from "../../../model/duration-text.ts";
import { isDown, serves } from "../../../model/node/condition.ts";
import { hasStopped } from "../../../model/status/stored-texts.ts";
import { taskStateName, isTerminal } from "../../../model/task/task-state.ts";
import { timestampMs } from "../../../model/time.ts";
import {
  RestartPolicy_RestartCondition,
  TaskState,
  type Node,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import { isJob } from "../mode.ts";
import { explainHosts } from "./explain-hosts.ts";
import { explainHealth } from "./explain-health.ts";
import { explainBridges, explainSupport } from "./explain-support.ts";
import {
  explainBlockedStart,
  explainHold,
  explainSilence,
  explainSlowStart,
} from "./explain-waits.ts";
import { awaitsNode } from "../moves/down-node.ts";
import { explainProgress } from "./explain-service.ts";
import { nodeName, slotName, tasksInSlotOf, type ClusterView } from "./cluster-view.ts";
import {
  completedOrFailed,
  endedEarly,
  isStoppingWriter,
  isFailedScript,
  mayRestart,
  countRestarts,
  startInMs,
  startWaitMs,
  stoppingPredecessor,
} from "../restart.ts";
import { byAge, isUnassigned, isWanted, newestOf, stateOf } from "../task-order.ts";
import { hasClient } from "../../../model/task/one-off.ts";
import { explainDisks } from "./explain-disks.ts";

/**
 * Explains a task in sentences: its state, why it was created or stopped, and the next step. Reads
 * only the store, so all managers return the same text. Returns an empty list for an unknown id.
 */
export function explainTask(view: ClusterView, taskId: string, nowMs: number): readonly string[] {
  const task = view.tasks.get(taskId);
  if (task === undefined) return [];
  const slotTasks = tasksInSlotOf(view, task);
  return [
    stateText(view, task, nowMs),
    ...creationText(task),
    ...stopText(task, slotTasks),
    ...explainHealth(view, [task]),
    ...nextStep(view, task, slotTasks, nowMs),
    ...explainBridges(view, [task]),
    ...explainSupport(view, [task]),
    ...explainHosts(view, [task], nowMs),
    ...explainDisks(view, [task]),
  ];
}

/**
 * Explains a service: its overall progress, then individual tasks that are not running. Returns an
 * empty list for an unknown id.
 */
export function explainService(
  view: ClusterView,
  serviceId: string,
  nowMs: number,
): readonly string[] {
  const service = view.services.get(serviceId);
  if (service === undefined) return [];
  const tasks = view.tasks.ofService(serviceId);
  return [
    ...explainProgress(view, service, tasks, nowMs),
    ...notableTasks(view, service, tasks).flatMap((task) => {
      const slotTasks = tasksInSlotOf(view, task);
      const reason = creationText(task);
      return [
        [stateText(view, task, nowMs), ...reason].join(" "),
        ...nextStep(view, task, slotTasks, nowMs),
      ];
    }),
    ...explainBridges(view, tasks),
    ...explainSupport(view, tasks),
    ...explainHosts(view, tasks, nowMs),
    ...explainDisks(view, tasks),
  ];
}

/** Keeps explanations of large services short. */
const MAX_LISTED_TASKS = 10;

/** Returns the tasks on down nodes, and each slot's newest task unless it runs or has completed its job. */
function notableTasks(
  view: ClusterView,
  service: Service,
  tasks: readonly Task[],
): readonly Task[] {
  const done = isJob(service) ? TaskState.COMPLETE : TaskState.RUNNING;
  const isUnsettled = (task: Task): boolean =>
    (stateOf(task) === TaskState.RUNNING ? hasStopped(task.status) : stateOf(task) !== done) &&
    newestOf(tasksInSlotOf(view, task)) === task;
  return tasks
    .filter((task) => isUnsettled(task) || awaitsNode(task, view.nodes.get(task.nodeId)))
    .filter(({ desiredState }) => desiredState < TaskState.REMOVE)
    .slice(0, MAX_LISTED_TASKS);
}

function stateText(view: ClusterView, task: Task, nowMs: number): string {
  const { status } = task;
  const state = stateOf(task);
  const sinceMs = Math.max(0, nowMs - timestampMs(status.appliedAt ?? status.timestamp));
  const name = `Task ${slotName(view, task)} (${task.id})`;
  const err = status.err;
  const detail = err === "" ? "" : `: ${err}`;
  if (isUnassigned(task) && isWanted(task)) {
    const created = Math.max(0, nowMs - timestampMs(task.meta.createdAt));
    const reason = err === "" ? ": the scheduler has not processed it yet" : detail;
    return `${name} has waited for a node for ${durationText(created)}${reason}.`;
  }
  const node = view.nodes.get(task.nodeId);
  const location = task.nodeId === "" ? "" : ` on ${nodeName(view, task.nodeId)}`;
  if (state === TaskState.RUNNING && hasStopped(status))
    return `${name} has stopped${location}, but its engine has not reported the exit.`;
  if (state === TaskState.RUNNING && isDown(node) && !serves(node))
    return `${name} is down with its node ${nodeName(view, task.nodeId)}.`;
  const code = status.container?.exitCode ?? 0;
  const exit =
    isTerminal(state) && code !== 0 && !err.includes(String(code)) ? ` (exit ${code})` : "";
  return `${name} is ${taskStateName(state)}${location} since ${durationText(sinceMs)}${exit}${detail}.`;
}

function creationText(task: Task): readonly string[] {
  const reason = createdBecause(task);
  return reason === undefined ? [] : [`It was created because ${reason}.`];
}

function stopText(task: Task, slotTasks: readonly Task[]): readonly string[] {
  if (isWanted(task)) return [];
  const reason = stoppedBecause(task);
  const successor = slotTasks.filter((other) => byAge(other, task) > 0).toSorted(byAge)[0];
  const successorText = successor === undefined ? "" : ` Task ${successor.id} took its place.`;
  if (reason !== undefined) return [`It was asked to stop because ${reason}.${successorText}`];
  return successorText === "" ? [] : [successorText.trim()];
}

/** Describes the next expected event for the task. */
function nextStep(
  view: ClusterView,
  task: Task,
  slotTasks: readonly Task[],
  nowMs: number,
): readonly string[] {
  const held = explainHold(view, task);
  if (held !== undefined) return [held];
  if (task.desiredState === TaskState.READY)
    return [
      hasClient(task)
        ? 'It starts once "skein compose run" has attached to it.'
        : startText(view, task, slotTasks, nowMs),
    ];
  if (awaitsNode(task, view.nodes.get(task.nodeId))) return [explainSilence(view, task)];
  const blocked = explainBlockedStart(view, task) ?? explainSlowStart(view, task);
  if (blocked !== undefined) return [blocked];
  if (isUnassigned(task) && isWanted(task)) {
    return [
      "It will be scheduled as soon as a change of a node or of another task makes room for it.",
    ];
  }
  const isLast = newestOf(slotTasks) === task;
  if (!isTerminal(stateOf(task)) || !isLast) return [];
  if (!completedOrFailed(task) || mayRestart(task, slotTasks)) return [];
  return [noRestartText(task, slotTasks)];
}

function startText(
  view: ClusterView,
  task: Task,
  slotTasks: readonly Task[],
  nowMs: number,
): string {
  const findNode = (id: string): Node | undefined => view.nodes.get(id);
  const inMs = startWaitMs(view, task, nowMs);
  if (endedEarly(task) && !mayRestart(task, slotTasks)) return noRestartText(task, slotTasks);
  if (endedEarly(task))
    return `It will be replaced in ${durationText(inMs)}, when the restart delay is over.`;
  // A predecessor on a down node counts only if the wait is longer than without it.
  const previous = newestOf(slotTasks.filter(isStoppingWriter));
  const isPatient = inMs > startInMs(task, slotTasks, findNode, nowMs);
  const stopping = isPatient ? previous : stoppingPredecessor(task, slotTasks, findNode);
  if (stopping === undefined) {
    return `It starts in ${durationText(inMs)}, when its restart delay is over.`;
  }
  return `It starts when task ${stopping.id} has stopped, in ${durationText(inMs)} at the latest.`;
}

function noRestartText(task: Task, slotTasks: readonly Task[]): string {
  const policy = task.spec.restart;
  if (policy?.condition === RestartPolicy_RestartCondition.NONE) {
    return "It is not restarted: its restart condition is none.";
  }
  if (stateOf(task) === TaskState.COMPLETE) {
    return "It is not restarted: it completed, and its restart condition is on-failure.";
  }
  if (isFailedScript(task, slotTasks)) {
    return "It is not restarted: it may be a script, and its first run failed. To retry it, set restart: on-failure.";
  }
  const used = countRestarts(task, slotTasks);
  const window = policy?.window ? " within its window" : "";
  return `It is not restarted: all ${policy?.maxAttempts ?? 0} attempts are used (${used} restarts counted${window}).`;
}
