import {
  TaskState,
  UpdateStatus_UpdateState,
  makeEndpoint,
  makeTask,
  makeTaskStatus,
  makeUpdateStatus,
  type Service,
  type ServiceSpec,
  type Task,
  type Timestamp,
  type UpdateStatus,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isDirty, specDiffers } from "../dirty.ts";
import type { ClusterView } from "../explain/cluster-view.ts";
import { isJob } from "../mode.ts";
import { isWanted } from "../task-order.ts";
import { canaryFields, canaryPhase } from "../../../model/status/reasons.ts";
import type { CanaryPhase } from "../../../model/status/stored-texts.ts";

// Until its promotion, an update has two specs: the canaries run the service's spec, and all other
// tasks the stable one, which is the previous spec.

export function canaryPhaseOf({ updateStatus }: Service): CanaryPhase | undefined {
  return canaryPhase(updateStatus);
}

export function hasCanary(service: Service): boolean {
  return canaryPhaseOf(service) !== undefined;
}

export function canaryCountOf({ spec }: Service): number {
  return LABELS.canary.read(spec.annotations.labels);
}

/** An old task is no canary, even if its node satisfies the new constraints. */
export function isCanaryTask(service: Service, task: Task): boolean {
  return !isDirty(service, task, undefined);
}

export function stableService(service: Service): Service {
  const { previousSpec: spec = service.spec, previousSpecVersion: specVersion } = service;
  return { ...service, spec, specVersion };
}

/** True if the update is paused or not promoted. Tasks that restart or move then keep their specs. */
export function isHalted(service: Service): boolean {
  const { state, startedAt } = service.updateStatus ?? {};
  // Without a start time, the status is an `Outcome`.
  return (state === UpdateStatus_UpdateState.PAUSED && !!startedAt) || hasCanary(service);
}

/** Returns the slots that scaling down must keep. */
export function canarySlotsOf(service: Service, tasks: readonly Task[]): ReadonlySet<number> {
  const canaries = tasks.filter((task) => isWanted(task) && isCanaryTask(service, task));
  return new Set(canaries.map(({ slot }) => slot));
}

export const IN_PROGRESS = "update in progress";

/** Begins or continues the canary of an update from `before` to `next`, which is no rollback. */
export function withCanary(
  view: ClusterView,
  before: Service,
  next: Service,
  now: Timestamp,
): Service {
  const isWaiting = hasCanary(before);
  if (isJob(next) || (!isWaiting && canaryCountOf(next) === 0)) return next;
  const stable = isWaiting ? stableService(before) : before;
  if (!replacesTasks(stable.spec, next.spec)) return next;
  // A rollback must not undo scaling that the canary's update did not bring.
  const { replicated } = next.spec;
  const isScaled = isWaiting && replicated?.replicas !== before.spec.replicated?.replicas;
  const previousSpec = isScaled ? { ...stable.spec, replicated } : stable.spec;
  const kept = { ...next, previousSpec, previousSpecVersion: stable.specVersion };
  if (canaryCountOf(next) === 0) return kept;
  if (isWaiting && !replacesTasks(before.spec, next.spec))
    return { ...kept, updateStatus: before.updateStatus };
  const isOutdated = (task: Task): boolean =>
    isWanted(task) && isDirty(next, task, view.nodes.get(task.nodeId));
  if (!view.tasks.ofService(next.id).some(isOutdated)) return kept;
  const updateStatus = { ...updatingSince(now), ...canaryFields("starting", IN_PROGRESS) };
  return { ...kept, updateStatus };
}

/** The new start time keeps the canaries out of the update's monitoring. */
export function promoted(service: Service, now: Timestamp): Service {
  return { ...service, updateStatus: updatingSince(now) };
}

export function updatingSince(startedAt: Timestamp): UpdateStatus {
  const state = UpdateStatus_UpdateState.UPDATING;
  return makeUpdateStatus({ state, startedAt, message: IN_PROGRESS });
}

/** True if a running task of `from` is outdated under `to`. */
export function replacesTasks(from: ServiceSpec, to: ServiceSpec): boolean {
  const task = makeTask({
    spec: from.task,
    serviceAnnotations: from.annotations,
    endpoint: makeEndpoint({ spec: from.endpoint }),
    status: makeTaskStatus({ state: TaskState.RUNNING }),
  });
  return specDiffers({ spec: to }, task, undefined);
}
