import { deepEqual } from "../../../base/object/deep-equal.ts";
import {
  type UpdateStatus,
  TaskState,
  UpdateConfig_FailureAction,
  UpdateConfig_UpdateOrder,
  UpdateStatus_UpdateState,
  type Service,
  type Task,
  type UpdateConfig,
} from "../../../model/generated/types.ts";
import { updateLimitMs } from "../../../model/labels/service-options.ts";
import { durationText } from "../../../model/duration-text.ts";
import { TASK_FAILURE } from "../../../model/status/stored-texts.ts";
import { isExcused } from "../../../model/task/health.ts";
import { isTrial, awaitsAnswers } from "../../../model/task/readiness.ts";
import { taskStateName } from "../../../model/task/task-state.ts";
import { durationMs } from "../../../model/time.ts";
import { isHeld, isWaitingSuccessor } from "../../../model/node/hold.ts";
import { currentUpdateConfig } from "../moves/replacement.ts";
import { completedOrFailed } from "../restart.ts";
import { isServing, createdAtMs, isWanted, reachedAtMs, stateOf } from "../task-order.ts";
import { breaksSite, returnObstacle } from "./bad-release.ts";
import { cancelPulls, planPulls, type PullStep, type PullsView } from "./early-pulls.ts";
import { awaitsOldAnswers, unaskedTasks } from "./readiness.ts";
import {
  isUpdating,
  updatesFromStop,
  type SlotsView,
  type UpdateSlot,
  type UpdateSlots,
} from "./update-slots.ts";
import { DEFAULT_MONITOR_MS, DEFAULT_UPDATE } from "../../../model/task/update-defaults.ts";
import { reloadReportOf } from "../../../model/proxy/reload.ts";

export { isUpdating };

/**
 * Recheck interval while a scale-down is pending. Scaling first avoids updating surplus replicas.
 */
const SCALE_DOWN_WAIT_MS = 100;
/** Recheck interval during a pull, which may time out or lose its node. */
const PULL_POLL_MS = 1000;

export type UpdateStep =
  | {
      readonly kind: "replace";
      readonly slot: number;
      readonly nodeId: string;
      readonly stopTaskIds: readonly string[];
      /** READY for stop-first updates, RUNNING for start-first updates. */
      readonly desiredState: TaskState;
      /** Set if a surplus canary returns to the stable spec. */
      readonly spec?: "stable";
    }
  | { readonly kind: "stopTask" | "probe"; readonly taskId: string }
  | PullStep;

/** The state transition of the overall update. */
export type UpdateVerdict =
  | { readonly kind: "goOn" | "start" | "complete" | "promote" }
  | { readonly kind: "canary"; readonly status: Partial<UpdateStatus> }
  | { readonly kind: "pause"; readonly message: string }
  | { readonly kind: "rollBack"; readonly message: string; readonly cause: string };

export interface UpdatePlan {
  readonly verdict: UpdateVerdict;
  readonly steps: readonly UpdateStep[];
  /** Delay after which the plan must be recomputed even if the store is unchanged. */
  readonly lookAgainInMs?: number | undefined;
}

export interface UpdateView extends PullsView {
  /** The task's start time, if known. The store loses it when the task ends. */
  readonly runningSinceMs: (taskId: string) => number | undefined;
  /** True for an outdated task that must keep running for now. */
  readonly isDeferred?: (task: Task) => boolean;
  /** True if an outage may keep a new task from answering, or its node from reporting that. */
  readonly isInOutage?: (task: Task) => boolean;
  /** True while a dependency of an old task restarts. */
  readonly keepsAnswers?: (task: Task) => boolean;
}

const EMPTY_PLAN: UpdatePlan = { verdict: { kind: "goOn" }, steps: [] };

export function isRollback({ updateStatus }: Service): boolean {
  return updateStatus?.state === UpdateStatus_UpdateState.ROLLBACK_STARTED;
}

function isPaused({ updateStatus }: Service): boolean {
  const state = updateStatus?.state;
  return (
    state === UpdateStatus_UpdateState.PAUSED || state === UpdateStatus_UpdateState.ROLLBACK_PAUSED
  );
}

/**
 * Plans the next steps of a rolling update. Replaces `parallelism` slots at a time, with `delay`
 * after each. Pauses or rolls back if too many pulls fail or new tasks end within the monitoring
 * period. All inputs except task start times come from the store, so a new leader can resume.
 * Source: swarmkit manager/orchestrator/update.
 */
export function planUpdate(view: UpdateView, cache: UpdateSlots): UpdatePlan {
  return planSlots(view, cache);
}

/** `only` limits the update to these outdated slots. */
export function planSlots(
  view: UpdateView,
  cache: UpdateSlots,
  only?: readonly UpdateSlot[],
): UpdatePlan {
  const { service } = view;
  const slots = cache.list(view);
  if (isPaused(service)) return { ...EMPTY_PLAN, steps: cancelPulls(slots) };
  const replicas = service.spec.replicated?.replicas;
  if (replicas !== undefined && slots.length > replicas) {
    return { ...EMPTY_PLAN, lookAgainInMs: SCALE_DOWN_WAIT_MS };
  }

  const config = currentUpdateConfig(service) ?? DEFAULT_UPDATE;
  const mixed = slots.filter(({ clean, dirty }) => clean.length > 0 && dirty.length > 0);
  const pending =
    only ?? slots.filter(({ clean, dirty }) => clean.length === 0 && dirty.length > 0);

  const parallelism = Number(config.parallelism) || Infinity;
  const pulls = planPulls(view, slots, pending, parallelism);

  const failure = failureOf(slots, pulls.failures, config, view);
  if (isUpdating(service) && slots.some((slot) => isUndecided(slot, view)))
    return { ...EMPTY_PLAN, lookAgainInMs: PULL_POLL_MS };
  if (isUpdating(service) && failure !== undefined) return { verdict: failure, steps: [] };

  const delayMs = durationMs(config.delay, 0);
  const awaited = slots.map((slot) => slot.awaited).filter((task) => task !== undefined);
  const delaysLeftMs = awaited.map((task) => busyForMs(task, delayMs, view)).filter((ms) => ms > 0);
  const ready = pulls.ready.filter(({ dirty }) => !dirty.some((task) => view.isDeferred?.(task)));
  const due = ready.filter((slot) => !waitsForRelease(slot, view)).slice(0, parallelism);
  const unanswered = new Set(due.filter((slot) => awaitsOldAnswers(slot, view)));
  const next = due.slice(0, Math.max(0, parallelism - delaysLeftMs.length));
  const steps = [
    ...mixed.flatMap((slot) => stopOldTasks(slot, config)),
    ...next.flatMap((slot) => (unanswered.has(slot) ? [] : replacement(slot, config))),
    ...[...unanswered].flatMap((slot) => probeSteps(slot, view)),
    ...pulls.steps,
  ];
  // Even if failures are tolerated, the update cannot complete while old tasks remain.
  const [cause] = pulls.failures;
  const isStuck = pulls.failures.length === pending.length && delaysLeftMs.length === 0;
  if (cause !== undefined && isStuck && isUpdating(service))
    return { verdict: pause(service, cause), steps };
  if (pending.length > 0 || mixed.length > 0) {
    const kind = isUpdating(service) ? "goOn" : "start";
    const waitsMs =
      pulls.isPulling || unanswered.size > 0 || ready.length < pulls.ready.length
        ? [...delaysLeftMs, PULL_POLL_MS]
        : delaysLeftMs;
    return { verdict: { kind }, steps, lookAgainInMs: minOf(waitsMs) };
  }
  const awaitsTasks = updatesFromStop(service) && slots.length < (replicas ?? 1);
  if (!isUpdating(service) || awaitsTasks) return { ...EMPTY_PLAN, steps };
  return { ...monitor(awaited, config, view), steps };
}

function monitor(
  awaited: readonly Task[],
  config: UpdateConfig,
  view: UpdateView,
): Omit<UpdatePlan, "steps"> {
  const monitorMs = durationMs(config.monitor, DEFAULT_MONITOR_MS);
  const monitorLeftMs = awaited
    .map((task) => busyForMs(task, monitorMs, view))
    .filter((ms) => ms > 0);
  if (monitorLeftMs.length === 0) return { verdict: { kind: "complete" } };
  return { ...EMPTY_PLAN, lookAgainInMs: minOf(monitorLeftMs) };
}

function probeSteps(slot: UpdateSlot, view: SlotsView): readonly UpdateStep[] {
  return unaskedTasks(slot, view).map(({ id }) => ({ kind: "probe", taskId: id }));
}

/** True while an outage explains a trial's failure. The next attempt or answer decides. */
function isUndecided({ awaited: task }: UpdateSlot, view: UpdateView): boolean {
  if (!task || !isWanted(task) || !isTrial(task)) return false;
  const isOverdue = awaitsAnswers(task) && busyForMs(task, 0, view) === 0;
  return isExcused(task) || (isOverdue && view.isInOutage?.(task) === true);
}

/** The slot's new task could not start on the held node, and would leave its volumes behind. */
export function waitsForRelease({ dirty }: UpdateSlot, { findNode }: SlotsView): boolean {
  return dirty.some((task) => isWaitingSuccessor(task) || isHeld(findNode(task.nodeId)));
}

/**
 * Returns how much longer the update waits for the task: until `afterMs` after it started or, if it
 * has not started, until the update limit.
 */
function busyForMs(task: Task, afterMs: number, view: UpdateView): number {
  if (stateOf(task) < TaskState.RUNNING) {
    return Math.max(0, updateLimitMs(view.service) - view.ageMs(task, createdAtMs(task)));
  }
  const sinceMs = view.runningSinceMs(task.id) ?? reachedAtMs(task);
  return Math.max(0, afterMs - view.ageMs(task, sinceMs));
}

function minOf(values: readonly number[]): number | undefined {
  return values.length === 0 ? undefined : values.reduce((min, value) => Math.min(min, value));
}

/** Returns the pause or rollback verdict if failures exceed `maxFailureRatio`. */
function failureOf(
  slots: readonly UpdateSlot[],
  pullFailures: readonly string[],
  config: UpdateConfig,
  view: UpdateView,
): UpdateVerdict | undefined {
  const monitorMs = durationMs(config.monitor, DEFAULT_MONITOR_MS);
  // A proxy that reloads takes part in the update without a new task.
  const total = slots.filter(
    ({ fresh, clean }) =>
      fresh !== undefined || clean.every(({ status }) => reloadReportOf(status)),
  ).length;
  const failed = slots.flatMap((slot) => failureAt(slot, monitorMs, view) ?? []);
  const failures = failed.map(({ cause }) => cause).concat(pullFailures);
  const [cause] = failures;
  if (cause === undefined || failures.length / total <= config.maxFailureRatio) return undefined;
  const { CONTINUE, ROLLBACK } = UpdateConfig_FailureAction;
  if (config.failureAction === CONTINUE) return undefined;
  const { service } = view;
  // A failed rollback is never rolled back again.
  const previous = isRollback(service) ? undefined : service.previousSpec;
  const rollBack = {
    kind: "rollBack",
    message: `update rolled back due to ${cause}`,
    cause,
  } as const;
  if (previous && config.failureAction === ROLLBACK) return rollBack;
  const task = failed[0]?.task;
  if (!previous || !task || !breaksSite(service, task)) return pause(service, cause);
  const obstacle = returnObstacle(view, previous, task);
  return obstacle === undefined
    ? rollBack
    : pause(service, `${cause}; it is not rolled back: ${obstacle}`);
}

function pause(service: Service, cause: string): UpdateVerdict {
  const subject = isRollback(service) ? "rollback" : "update";
  return { kind: "pause", message: `${subject} paused due to ${cause}` };
}

function failureAt(
  { fresh, hasFinished, awaited }: UpdateSlot,
  monitorMs: number,
  view: UpdateView,
): { readonly task: Task; readonly cause: string } | undefined {
  if (fresh !== undefined && completedOrFailed(fresh) && !hasFinished) {
    const sinceMs = view.runningSinceMs(fresh.id);
    if (sinceMs === undefined || reachedAtMs(fresh) - sinceMs <= monitorMs)
      return { task: fresh, cause: `${TASK_FAILURE} ${fresh.id}` };
  }
  if (awaited === undefined || stateOf(awaited) >= TaskState.RUNNING) return undefined;
  if (busyForMs(awaited, 0, view) > 0) return undefined;
  const limit = durationText(updateLimitMs(view.service));
  const err = awaited.status.err;
  const reason = err === "" ? `it is ${taskStateName(stateOf(awaited))}` : err;
  const cause = `${TASK_FAILURE} ${awaited.id}: it did not run within ${limit}: ${reason}`;
  return { task: awaited, cause };
}

/** In a start-first update, the old tasks stop only once a new task is running. */
function stopOldTasks({ clean, dirty }: UpdateSlot, config: UpdateConfig): readonly UpdateStep[] {
  const startsFirst = config.order === UpdateConfig_UpdateOrder.START_FIRST;
  const isReplaced =
    !startsFirst || clean.some((task) => isWanted(task) && stateOf(task) === TaskState.RUNNING);
  if (!isReplaced) return [];
  return dirty.filter(isWanted).map(({ id }) => ({ kind: "stopTask", taskId: id }));
}

function replacement({ slot, nodeId, dirty }: UpdateSlot, config: UpdateConfig): UpdateStep {
  const startsFirst = config.order === UpdateConfig_UpdateOrder.START_FIRST;
  return {
    kind: "replace",
    slot,
    nodeId,
    stopTaskIds: (startsFirst ? overtaken(dirty) : dirty).filter(isWanted).map(({ id }) => id),
    desiredState: startsFirst ? TaskState.RUNNING : TaskState.READY,
  };
}

/** Returns the tasks of earlier updates that are still starting. After a pause, they would run beside the old task. */
function overtaken(dirty: readonly Task[]): readonly Task[] {
  const old = dirty.find(isServing);
  if (!old) return [];
  return dirty.filter(
    (task) => stateOf(task) < TaskState.RUNNING && !deepEqual(task.spec, old.spec),
  );
}
