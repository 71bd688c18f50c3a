import { durationText } from "../../../model/duration-text.ts";
import {
  type UpdateStatus,
  TaskState,
  UpdateConfig_FailureAction,
  UpdateStatus_UpdateState,
  makeUpdateStatus,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { durationMs, timestampMs } from "../../../model/time.ts";
import { isDirty } from "../dirty.ts";
import { isInvalidNode } from "../node-fitness.ts";
import { completedOrFailed } from "../restart.ts";
import { createdAtMs, isWanted, reachedAtMs, isServing } from "../task-order.ts";
import {
  IN_PROGRESS,
  canaryCountOf,
  canaryPhaseOf,
  isCanaryTask,
  stableService,
  hasCanary,
} from "./canary-specs.ts";
import { cancelPulls } from "./early-pulls.ts";
import {
  START_TOLERANCE_MS,
  type SlotsView,
  type UpdateSlot,
  type UpdateSlots,
} from "./update-slots.ts";
import {
  planSlots,
  waitsForRelease,
  type UpdatePlan,
  type UpdateStep,
  type UpdateVerdict,
  type UpdateView,
} from "./update.ts";
import { DEFAULT_MONITOR_MS, DEFAULT_UPDATE } from "../../../model/task/update-defaults.ts";
import { canaryFields } from "../../../model/status/reasons.ts";
import { type CanaryPhase, TASK_FAILURE } from "../../../model/status/stored-texts.ts";

const { UPDATING, PAUSED } = UpdateStatus_UpdateState;

interface CanarySlots {
  readonly canaries: readonly UpdateSlot[];
  /** Outdated slots that become canaries. */
  readonly next: readonly UpdateSlot[];
  /** Slots that return to the stable spec, such as one on a node that has come back. */
  readonly surplus: readonly UpdateSlot[];
}

/** Plans an update that is not promoted yet: an ordinary update of only the canaries' slots. */
export function planCanary(view: UpdateView, cache: UpdateSlots): UpdatePlan {
  const { service } = view;
  const slots = cache.list(view);
  const stops = slots.flatMap((slot) => finishEarlierUpdate(view, slot));
  if (canaryPhaseOf(service) === "failed")
    return { verdict: { kind: "goOn" }, steps: [...cancelPulls(slots), ...stops] };
  const failed = failedCanary(view);
  if (failed) return { verdict: failure(service, failed), steps: [] };
  const chosen = chooseSlots(view, slots);
  const plan = planSlots({ ...view, service: strict(service) }, cache, chosen.next);
  const { verdict } = plan;
  if (verdict.kind === "rollBack") return plan;
  if (verdict.kind === "pause")
    return { ...plan, verdict: status(PAUSED, "failed", verdict.message) };
  const { waitMs = Infinity, ...health } = judge(view, chosen);
  const inMs = Math.min(waitMs, plan.lookAgainInMs ?? Infinity);
  return {
    ...health,
    steps: [...plan.steps, ...stops, ...revertOne(slots, chosen)],
    lookAgainInMs: inMs === Infinity ? undefined : inMs,
  };
}

/** A start-first update to the stable spec may have left its old task running beside the new one. */
function finishEarlierUpdate(view: SlotsView, { clean, dirty }: UpdateSlot): readonly UpdateStep[] {
  if (clean.length > 0 || dirty.length < 2) return [];
  const stable = stableService(view.service);
  const outdated = dirty.filter((task) => isDirty(stable, task, undefined));
  const isReplaced = dirty.some(
    (task) =>
      !outdated.includes(task) && isServing(task) && !isInvalidNode(view.findNode(task.nodeId)),
  );
  return isReplaced ? outdated.map(({ id }) => ({ kind: "stopTask", taskId: id })) : [];
}

/** Slots with an earlier canary go first, so that at most two specs remain. */
export function chooseSlots(view: SlotsView, slots: readonly UpdateSlot[]): CanarySlots {
  const { service } = view;
  const count = canaryCountOf(service);
  const stable = stableService(service);
  const isCanary = ({ clean }: UpdateSlot): boolean =>
    clean.some((task) => isCanaryTask(service, task));
  const isEarlier = ({ dirty }: UpdateSlot): boolean =>
    dirty.some(
      (task) =>
        (task.specVersion?.index ?? 0) > (stable.specVersion?.index ?? 0) &&
        isDirty(stable, task, undefined),
    );
  const canaries = slots.filter(isCanary);
  const outdated = slots.filter((slot) => slot.clean.length === 0 && !waitsForRelease(slot, view));
  const earlier = outdated.filter(isEarlier);
  const free = Math.max(0, count - canaries.length);
  return {
    canaries: canaries.slice(0, count),
    next: [...new Set([...earlier, ...outdated])].slice(0, free),
    surplus: [...canaries.slice(count), ...earlier.slice(free)],
  };
}

/** One failure ends a canary, whatever the update tolerates later. */
function strict(service: Service): Service {
  const { spec, updateStatus } = service;
  const { PAUSE, ROLLBACK } = UpdateConfig_FailureAction;
  const config = spec.update ?? DEFAULT_UPDATE;
  const failureAction = config.failureAction === ROLLBACK ? ROLLBACK : PAUSE;
  return {
    ...service,
    spec: { ...spec, update: { ...config, failureAction, maxFailureRatio: 0 } },
    updateStatus: makeUpdateStatus({ ...updateStatus, state: UPDATING }),
  };
}

function failedCanary({ service, tasks }: UpdateView): Task | undefined {
  const sinceMs = timestampMs(service.updateStatus?.startedAt) - START_TOLERANCE_MS;
  return tasks.find(
    (task) =>
      completedOrFailed(task) && createdAtMs(task) >= sinceMs && isCanaryTask(service, task),
  );
}

function failure({ spec }: Service, { id }: Task): UpdateVerdict {
  const cause = `${TASK_FAILURE} ${id}`;
  return spec.update?.failureAction === UpdateConfig_FailureAction.ROLLBACK
    ? { kind: "rollBack", message: `update rolled back due to ${cause}`, cause }
    : status(PAUSED, "failed", `update paused due to ${cause}`);
}

/** Returns the pause that takes the place of a rollback. */
export function refusedRollback(service: Service, cause: string, refusal: string): UpdateVerdict {
  const message = `update paused due to ${cause}; it cannot be rolled back: ${refusal}`;
  return hasCanary(service) ? status(PAUSED, "failed", message) : { kind: "pause", message };
}

/** The canaries are ready once all have run for the monitoring period. */
function judge(
  view: UpdateView,
  { canaries, next }: CanarySlots,
): { readonly verdict: UpdateVerdict; readonly waitMs?: number | undefined } {
  const { service } = view;
  const { annotations, update } = service.spec;
  const agesMs = canaries.map(({ clean, dirty }) => {
    const task = clean.find(
      (each) => isServing(each) && !isInvalidNode(view.findNode(each.nodeId)),
    );
    return task && dirty.length === 0 ? view.ageMs(task, reachedAtMs(task)) : -1;
  });
  const ageMs = Math.min(...agesMs);
  if (next.length > 0 || ageMs < 0) return { verdict: status(UPDATING, "starting", IN_PROGRESS) };
  const monitorMs = durationMs(update?.monitor, DEFAULT_MONITOR_MS);
  if (ageMs < monitorMs && canaryPhaseOf(service) !== "ready")
    return { verdict: status(UPDATING, "starting", IN_PROGRESS), waitMs: monitorMs - ageMs };
  const periodMs = LABELS.promoteAfter.read(annotations.labels);
  if (periodMs === undefined || canaries.length === 0) {
    const advice = `continue with "skein service promote ${annotations.name}", or roll back`;
    return { verdict: status(PAUSED, "ready", advice) };
  }
  if (ageMs >= periodMs) return { verdict: { kind: "promote" } };
  const detail = `the update continues once it has run for ${durationText(periodMs)}`;
  return { verdict: status(UPDATING, "ready", detail), waitMs: periodMs - ageMs };
}

/** Stops a task only while all others run. */
function revertOne(slots: readonly UpdateSlot[], { surplus }: CanarySlots): readonly UpdateStep[] {
  const [first] = surplus;
  const wantedIn = ({ clean, dirty }: UpdateSlot): readonly Task[] =>
    [...clean, ...dirty].filter(isWanted);
  if (!first || !slots.every((slot) => slot === first || wantedIn(slot).every(isServing)))
    return [];
  const { slot, nodeId } = first;
  const stopTaskIds = wantedIn(first).map(({ id }) => id);
  const desiredState = TaskState.READY;
  return [{ kind: "replace", slot, nodeId, stopTaskIds, desiredState, spec: "stable" }];
}

function status(state: UpdateStatus["state"], phase: CanaryPhase, detail: string): UpdateVerdict {
  return { kind: "canary", status: { state, ...canaryFields(phase, detail) } };
}
