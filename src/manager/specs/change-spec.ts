import {
  TaskState,
  UpdateConfig_FailureAction,
  UpdateStatus_UpdateState,
  makeJobStatus,
  makeUpdateStatus,
  makeVersion,
  type ServiceSpec,
  type Service,
  type Task,
  type Timestamp,
} from "../../model/generated/types.ts";
import { hasReadiness } from "../../model/task/readiness.ts";
import { isScheduledJob } from "../../model/task/service-mode.ts";
import {
  withAutoscaledCount,
  onlyScales,
  onlyScalesAutoscaled,
  replicaRangeOf,
  withReplicaCount,
} from "../../model/labels/autoscaling.ts";
import { SCHEDULE_OFF } from "../../model/labels/schema/schedule-types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { unreachable } from "../../base/assert.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import { withoutCredentials } from "../../model/task/registry-credentials.ts";
import { withCurrentPaths } from "../../model/projects/restored-spec.ts";
import { hasStop, onlyStopsOrStarts, withoutStop } from "../../model/task/stopped.ts";
import { tasksInSlotOf } from "../orchestrator/explain/cluster-view.ts";
import { isJob } from "../orchestrator/mode.ts";
import { iterationOf } from "../orchestrator/schedules/runs.ts";
import { isWanted } from "../orchestrator/task-order.ts";
import {
  isUnproven,
  returnsByDefault,
  withProtectionsOf,
} from "../orchestrator/update/bad-release.ts";
import {
  hasCanary,
  replacesTasks,
  updatingSince,
  withCanary,
} from "../orchestrator/update/canary-specs.ts";
import { hasUnfinishedUpdate } from "../orchestrator/update/unfinished.ts";
import type { ReadTx } from "../store/store.ts";
import { precondition } from "../validation/refuse.ts";
import { checkCanaryPorts, checkSpec } from "./check-spec.ts";

const { UPDATING, PAUSED, ROLLBACK_STARTED, ROLLBACK_PAUSED, ROLLBACK_COMPLETED } =
  UpdateStatus_UpdateState;

export type SpecChange =
  | { readonly kind: "update"; readonly spec: ServiceSpec }
  | { readonly kind: "restore"; readonly spec: ServiceSpec; readonly revision: number }
  | { readonly kind: "reconfigureProxy"; readonly spec: ServiceSpec; readonly hasServed: boolean }
  | { readonly kind: "rollback" }
  | { readonly kind: "automaticRollback"; readonly message: string }
  | { readonly kind: "autoscale"; readonly count: number };

/**
 * Returns the service after a change by Control or by one of the leader's loops. Throws if the
 * resulting spec conflicts with the cluster's other objects.
 */
export function changeSpec(
  tx: ReadTx,
  service: Service,
  change: SpecChange,
  now: Timestamp,
): Service {
  const next = applyChange(tx, service, change, now);
  checkSpec(tx, service.id, next.spec, service);
  if (change.kind === "update") checkCanaryPorts(next);
  return next;
}

function applyChange(tx: ReadTx, service: Service, change: SpecChange, now: Timestamp): Service {
  switch (change.kind) {
    case "update":
      return updated(tx, service, change.spec, now);
    case "restore": {
      const next = updated(tx, service, restoredSpec(tx, change.spec, service.spec), now);
      // Returning to the canaries' own revision must not promote them.
      const waits =
        hasCanary(service) && hasCanary(next) && !replacesTasks(service.spec, next.spec);
      if (isJob(next) || waits) return next;
      return rollingBack(next, `manually requested rollback to revision ${change.revision}`, now);
    }
    case "reconfigureProxy": {
      // A rollback must return to a configuration that worked, so one that never served is not kept.
      // The change skips any canary: waiting for a promotion would delay renewed certificates.
      const { previousSpec, previousSpecVersion } = service;
      const next = withNewSpec(service, change.spec, now);
      return change.hasServed || !previousSpec
        ? next
        : { ...next, previousSpec, previousSpecVersion };
    }
    case "rollback":
      return rolledBack(tx, service, "manually requested rollback", now);
    case "automaticRollback": {
      const next = rolledBack(tx, service, change.message, now);
      const spec = hasReadiness(service.spec)
        ? withProtectionsOf(service.spec, next.spec)
        : next.spec;
      return { ...next, spec, previousSpec: undefined, previousSpecVersion: undefined };
    }
    case "autoscale":
      // The spec's version stays, so that updates, rollbacks and revisions do not notice.
      return { ...service, spec: withReplicaCount(service.spec, change.count) };
    default:
      return unreachable(change);
  }
}

function updated(tx: ReadTx, service: Service, requested: ServiceSpec, now: Timestamp): Service {
  const spec = withAutoscaledCount(requested, service.spec);
  const isSame = deepEqual(spec, service.spec);
  if (isSame && spec !== requested) return withoutOldRollback(service);
  const isRepeated =
    isSame || deepEqual(withoutCredentials(spec), withoutCredentials(service.spec));
  // New credentials start no update: its failure would roll back an update that had succeeded.
  if (isRepeated && !isSame && !needsRetry(tx, service))
    return { ...withoutOldRollback(service), spec };
  const next = withNewSpec(service, spec, now);
  if (!hasCanary(service) && onlyStopsOrStarts(service.spec, spec)) {
    const { previousSpec, previousSpecVersion } = service;
    return { ...next, previousSpec, previousSpecVersion };
  }
  if (!isSame && onlyScales(service.spec, spec) && mayRollBack(tx, service))
    return withUpdateOf(service, next);
  if (needsMonitor(service, spec)) return { ...next, updateStatus: updatingSince(now) };
  const keepsPrevious =
    (isRepeated && service.previousSpec !== undefined) ||
    onlyScalesAutoscaled(service.spec, spec) ||
    (returnsByDefault(service.spec) &&
      !hasCanary(service) &&
      isUnproven(service, tx.tasks.ofService(service.id)));
  return withCanary(tx, service, keepsPrevious ? withPreviousOf(service, next, now) : next, now);
}

/** True during an update that is neither a canary nor a rollback. */
function mayRollBack(tx: ReadTx, service: Service): boolean {
  const state = service.updateStatus?.state;
  if (state === ROLLBACK_STARTED || state === ROLLBACK_PAUSED || hasCanary(service)) return false;
  return hasUnfinishedUpdate(tx, service);
}

/** After scaling, a running update continues and a paused one resumes. Its rollback keeps the new count. */
function withUpdateOf(before: Service, scaled: Service): Service {
  const { previousSpec: previous, previousSpecVersion, updateStatus } = before;
  return {
    ...scaled,
    previousSpec: previous && { ...previous, replicated: scaled.spec.replicated },
    previousSpecVersion,
    updateStatus: updateStatus?.state === UPDATING ? updateStatus : undefined,
  };
}

/** A stopped service has no outdated task that would begin an update, so none could roll back. */
function needsMonitor(service: Service, spec: ServiceSpec): boolean {
  if (isJob(service) || hasCanary(service) || !hasStop(service.spec) || hasStop(spec)) return false;
  return spec.update?.failureAction === UpdateConfig_FailureAction.ROLLBACK;
}

/** Clients would report a completed rollback as the outcome of their request. */
function withoutOldRollback(service: Service): Service {
  const isOld = service.updateStatus?.state === ROLLBACK_COMPLETED;
  return isOld ? { ...service, updateStatus: undefined } : service;
}

/** True if the update or a slot has given up, possibly because of the old credentials. */
function needsRetry(tx: ReadTx, service: Service): boolean {
  if (isJob(service)) return false;
  const state = service.updateStatus?.state;
  const isGivenUp = (task: Task): boolean =>
    task.status.state === TaskState.REJECTED && !tasksInSlotOf(tx, task).some(isWanted);
  return (
    state === PAUSED || state === ROLLBACK_PAUSED || tx.tasks.ofService(service.id).some(isGivenUp)
  );
}

/**
 * The service's current version becomes the new spec version. The updater checks all tasks with a
 * different one, and a job without a schedule runs again. Source: swarmkit manager/controlapi.
 */
function withNewSpec(service: Service, spec: ServiceSpec, now: Timestamp): Service {
  const next = {
    ...service,
    spec,
    specVersion: service.meta.version,
    previousSpec: service.spec,
    previousSpecVersion: service.specVersion,
    updateStatus: undefined,
  };
  if (!service.jobStatus || isScheduledJob(spec)) return next;
  const jobIteration = makeVersion({ index: iterationOf(service) + 1 });
  return { ...next, jobStatus: makeJobStatus({ jobIteration, lastExecution: now }) };
}

/** Keeps the spec that a rollback returns to. */
function withPreviousOf(before: Service, next: Service, now: Timestamp): Service {
  const { previousSpec: previous, previousSpecVersion, updateStatus } = before;
  const isAutoscaled = previous && replicaRangeOf(previous) && replicaRangeOf(next.spec);
  const previousSpec = isAutoscaled ? { ...previous, replicated: next.spec.replicated } : previous;
  const kept = { ...next, previousSpec, previousSpecVersion };
  // As an update, an unfinished rollback could fail and return to the spec that it abandoned.
  if (updateStatus?.state === ROLLBACK_PAUSED) return rollingBack(kept, "rollback resumed", now);
  return updateStatus?.state === ROLLBACK_STARTED ? { ...kept, updateStatus } : kept;
}

/** Restores the previous spec and its version, so that tasks still running it are not replaced. */
function rolledBack(tx: ReadTx, service: Service, message: string, now: Timestamp): Service {
  if (!service.previousSpec) precondition(`service ${service.id} does not have a previous spec`);
  const next = withNewSpec(service, restoredSpec(tx, service.previousSpec, service.spec), now);
  // A job has no rolling update to track.
  if (isJob(next)) return next;
  return rollingBack({ ...next, specVersion: service.previousSpecVersion }, message, now);
}

function rollingBack(service: Service, message: string, startedAt: Timestamp): Service {
  const updateStatus = makeUpdateStatus({ state: ROLLBACK_STARTED, message, startedAt });
  return { ...service, updateStatus };
}

/**
 * Returns the spec that a rollback to `target` stores. An autoscaled service keeps its count. A job
 * that would lose its schedule gets `off`, because an ordinary job would run at once.
 */
function restoredSpec(tx: ReadTx, target: ServiceSpec, current: ServiceSpec): ServiceSpec {
  const earlier = withCurrentPaths(withoutStop(target), (name) => labelledPath(tx, name));
  if (!isScheduledJob(current) || isScheduledJob(earlier))
    return withAutoscaledCount(earlier, current);
  const labels = { ...earlier.annotations.labels, [LABELS.schedule.key]: SCHEDULE_OFF };
  return { ...earlier, annotations: { ...earlier.annotations, labels } };
}

/** Returns a directory's present path, from the label of its home. */
export function labelledPath(tx: ReadTx, name: string): string | undefined {
  const key = LABELS.tiedPath.key + name;
  const paths = tx.nodes.all().flatMap(({ spec }) => spec.annotations.labels[key] ?? []);
  return paths.length === 1 ? paths[0] : undefined;
}
