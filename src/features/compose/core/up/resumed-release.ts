import { deepEqual } from "../../../../base/object/deep-equal.ts";
import {
  TaskState,
  UpdateStatus_UpdateState,
  type Release,
  type Service,
  type Task,
} from "../../../../model/generated/types.ts";
import { serviceNameOf } from "../../../../model/labels/stack-labels.ts";
import { EARLY_MS, hasSucceeded } from "../../../../model/projects/releases.ts";
import { isJobSpec, isScheduledJob } from "../../../../model/task/service-mode.ts";
import { sharedStorageOf, writesStorage } from "../../../../model/task/shared-storage.ts";
import { timestampMs } from "../../../../model/time.ts";
import { isSite } from "../trial/pages.ts";

const { PAUSED, ROLLBACK_COMPLETED } = UpdateStatus_UpdateState;

export interface DeployedProject {
  readonly name: string;
  readonly services: readonly Service[];
  readonly tasksOf: (serviceId: string) => readonly Task[];
}

/**
 * Returns the last good release, if it has kept serving because a later one was rolled back or never
 * started. Its data then ends only with `next`, so that an undo of that gives up no days of writes.
 */
export function resumedRelease(
  releases: readonly Release[],
  next: Release,
  { name, services, tasksOf }: DeployedProject,
): Release | undefined {
  const good = releases.findLast(hasSucceeded);
  const failed = good ? releases.slice(releases.indexOf(good) + 1) : [];
  const last = failed.at(-1);
  if (!good || !last || [...failed, next].some(({ restored }) => restored > 0)) return undefined;
  // A deployer must not take an admin's way back.
  if (!good.isByDeployer && [...failed, next].some(({ isByDeployer }) => isByDeployer))
    return undefined;
  const sinceMs = timestampMs(last.at);
  // Earlier failed releases were judged when `last` began. If they were harmless, `good` got a new rollback point then.
  if (failed.length > 1 && (good.point?.takenMs ?? 0) < sinceMs) return undefined;
  // The old containers may have run the files that `last` has sent. An undo covers their writes for `EARLY_MS`.
  if (last.sendsFiles && timestampMs(next.at) - sinceMs <= EARLY_MS) return undefined;
  const changed = last.changed.map((key) => serviceNameOf(name, key));
  // A job also runs again without a change of its own.
  const involved = services.filter(
    ({ spec }) =>
      changed.includes(spec.annotations.name) || (isJobSpec(spec) && !isScheduledJob(spec)),
  );
  const isKnown = (each: string): boolean =>
    involved.some(({ spec }) => spec.annotations.name === each);
  const returned = involved.filter(
    ({ updateStatus: status }) =>
      status?.state === ROLLBACK_COMPLETED && timestampMs(status.startedAt) >= sinceMs,
  );
  const isHarmless = involved.every(
    (each) =>
      returned.includes(each) ||
      worksBehind(returned, each) ||
      leftDataAlone(each, tasksOf(each.id), sinceMs),
  );
  return changed.length > 0 && changed.every(isKnown) && isHarmless ? good : undefined;
}

/**
 * True for a job or a background worker on whose results the old code of `returned` has since served.
 * One that has failed may have damaged the data. A database may have converted its own files.
 */
function worksBehind(returned: readonly Service[], service: Service): boolean {
  const { spec, updateStatus } = service;
  if (returned.length === 0 || updateStatus?.state === PAUSED) return false;
  const served = returned.flatMap((each) => sharedStorageOf(each.spec.task));
  const hasOwnData = sharedStorageOf(spec.task).some((each) => !served.includes(each));
  return isJobSpec(spec) || (!isSite(service) && !hasOwnData);
}

/** True if the service has started no new code since `sinceMs`. Old tasks leave the store, so their absence proves nothing. */
function leftDataAlone(service: Service, tasks: readonly Task[], sinceMs: number): boolean {
  const { spec, meta, jobStatus } = service;
  if (timestampMs(meta.updatedAt) < sinceMs) return true;
  const recent = tasks.filter((task) => timestampMs(task.meta.createdAt) >= sinceMs);
  if (isJobSpec(spec))
    return recent.length > 0
      ? recent.every(neverStarted)
      : timestampMs(jobStatus?.lastExecution) < sinceMs;
  const added = recent.filter((task) => deepEqual(task.spec, spec.task));
  const running = tasks.filter(
    (task) => task.status.state === TaskState.RUNNING && !added.includes(task),
  );
  const hasStayed = running.some((task) => !recent.includes(task));
  const isOnRecord = added.length > 0 && (running.length > 0 || !writesStorage(spec.task));
  return (hasStayed || isOnRecord) && added.every(neverStarted);
}

function neverStarted({ status: { state } }: Task): boolean {
  return state < TaskState.STARTING || state === TaskState.REJECTED;
}
