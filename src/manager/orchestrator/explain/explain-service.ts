import { Counter } from "../../../base/object/counter.ts";
import {
  TaskState,
  UpdateStatus_UpdateState,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import { hasStopped } from "../../../model/status/stored-texts.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { durationText } from "../../../model/duration-text.ts";
import { timestampMs } from "../../../model/time.ts";
import { isHeld } from "../../../model/node/hold.ts";
import { nodeName, type ClusterView } from "./cluster-view.ts";
import { explainHealth } from "./explain-health.ts";
import { mayHaveOutcome } from "./outcome.ts";
import { awaitsNode } from "../moves/down-node.ts";
import { isDirty } from "../dirty.ts";
import { isVacated } from "../node-fitness.ts";
import {
  hasSpecVersion,
  isLive,
  isOfIteration,
  isUnassigned,
  isWanted,
  stateOf,
} from "../task-order.ts";
import { explainHooks } from "./explain-hooks.ts";
import { explainPulls } from "./explain-pulls.ts";
import { explainRestarts } from "./explain-restarts.ts";
import { isScheduledJob } from "../../../model/task/service-mode.ts";
import { hasCanary } from "../update/canary-specs.ts";

/** Summarizes a service's task counts, update progress and blocked tasks. */
export function explainProgress(
  view: ClusterView,
  service: Service,
  tasks: readonly Task[],
  nowMs: number,
): readonly string[] {
  const isJob = service.jobStatus !== undefined;
  return [
    ...(isJob ? jobText(service, tasks) : [runningText(view, service, tasks)]),
    ...explainHealth(view, tasks),
    ...explainRestarts(view, service, tasks, nowMs),
    ...explainHooks(view, tasks, nowMs),
    ...updateText(view, service, tasks, nowMs),
    ...explainPulls(view, service, tasks, nowMs),
    ...waitingText(tasks),
    ...drainText(view, tasks),
    ...holdText(view, tasks),
  ];
}

function nameOf(service: Service): string {
  return service.spec.annotations.name;
}

function runningText(view: ClusterView, service: Service, tasks: readonly Task[]): string {
  const wanted = tasks.filter(
    (task) => isWanted(task) && !awaitsNode(task, view.nodes.get(task.nodeId)),
  );
  const running = wanted.filter(
    (task) => stateOf(task) === TaskState.RUNNING && !hasStopped(task.status),
  ).length;
  const replicas = service.spec.replicated?.replicas;
  if (replicas === undefined) {
    return `${nameOf(service)} runs on ${running} of the ${wanted.length} eligible nodes.`;
  }
  return `${nameOf(service)} runs ${running} of ${replicas} replicas.`;
}

function jobText(service: Service, tasks: readonly Task[]): readonly string[] {
  const current = tasks.filter((task) => isOfIteration(task, service.jobStatus?.jobIteration));
  const count = (predicate: (task: Task) => boolean): number => current.filter(predicate).length;
  const completed = count((task) => stateOf(task) === TaskState.COMPLETE);
  const running = count((task) => isWanted(task) && !isTerminal(stateOf(task)));
  const failed = count(
    (task) => stateOf(task) === TaskState.FAILED || stateOf(task) === TaskState.REJECTED,
  );
  const total = service.spec.replicatedJob?.totalCompletions;
  const totalText = total === undefined ? "" : ` of ${total}`;
  const iteration = service.jobStatus?.jobIteration?.index ?? 0;
  // A scheduled job is created without a run, and `explainSchedule` covers those that have ended.
  const isScheduled = isScheduledJob(service.spec);
  if (isScheduled && running === 0) return [];
  return [
    `${nameOf(service)} has completed ${completed}${totalText} tasks in run ${isScheduled ? iteration : iteration + 1}; ${running} are in progress and ${failed} attempts failed.`,
  ];
}

function updateText(
  view: ClusterView,
  service: Service,
  tasks: readonly Task[],
  nowMs: number,
): readonly string[] {
  const { updateStatus: status } = service;
  // An outcome is not an update, and would repeat the explanations of the tasks.
  if (status === undefined || mayHaveOutcome(service) || isScheduledJob(service.spec)) return [];
  const { UPDATING, ROLLBACK_STARTED } = UpdateStatus_UpdateState;
  const isInProgress = status.state === UPDATING || status.state === ROLLBACK_STARTED;
  if (!isInProgress && !hasCanary(service)) return [`Last update status: ${status.message}.`];
  const wanted = tasks.filter(isWanted);
  const done = wanted.filter(
    (task) =>
      stateOf(task) === TaskState.RUNNING &&
      (hasSpecVersion(task, service.specVersion) ||
        !isDirty(service, task, view.nodes.get(task.nodeId))),
  ).length;
  const total = service.spec.replicated?.replicas ?? wanted.length;
  const sinceMs = nowMs - timestampMs(status.startedAt);
  return [
    `${status.message}, for ${durationText(sinceMs)}: ${done} of ${total} tasks are up to date.`,
  ];
}

/** Groups unscheduled tasks by reason, most common first. */
function waitingText(tasks: readonly Task[]): readonly string[] {
  const counts = new Counter();
  for (const task of tasks) {
    // A global task already has its node while it is pending.
    const isWaiting = isUnassigned(task) || stateOf(task) === TaskState.PENDING;
    if (!isWanted(task) || !isWaiting) continue;
    const reason = task.status.err;
    if (reason !== "") counts.add(reason);
  }
  return [...counts]
    .toSorted((left, right) => right[1] - left[1])
    .map(([reason, count]) =>
      count === 1 ? `1 task is waiting: ${reason}.` : `${count} tasks are waiting: ${reason}.`,
    );
}

function drainText(view: ClusterView, tasks: readonly Task[]): readonly string[] {
  const counts = new Counter();
  for (const task of tasks) {
    if (!isWanted(task) || isUnassigned(task) || !isVacated(view.nodes.get(task.nodeId))) continue;
    if (stateOf(task) !== TaskState.RUNNING) continue;
    counts.add(task.nodeId);
  }
  return [...counts].map(
    ([nodeId, count]) =>
      `${nodeName(view, nodeId)} is being vacated: ${count} tasks run there until they are replaced.`,
  );
}

function holdText(view: ClusterView, tasks: readonly Task[]): readonly string[] {
  const held = tasks.filter(
    (task) => isWanted(task) && isLive(task) && isHeld(view.nodes.get(task.nodeId)),
  );
  return [...new Set(held.map(({ nodeId }) => nodeId))].map(
    (nodeId) =>
      `${nodeName(view, nodeId)} is held: its tasks stop once each service that has all its replicas there runs one on another node.`,
  );
}
