import { deepEqual } from "../../../base/object/deep-equal.ts";
import {
  type Service,
  type ServiceSpec,
  type Task,
  TaskState,
  UpdateConfig_FailureAction,
  UpdateStatus_UpdateState,
} from "../../../model/generated/types.ts";
import { type IpSubnet, containsIp, parseIpSubnet } from "../../../model/ip-address.ts";
import type { Labels } from "../../../model/labels/schema/label.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { failsOverAlone } from "../../../model/node/leases.ts";
import { usersReferenceOf } from "../../../model/proxy/protection.ts";
import { DATA_ADVICE, wasInterrupted } from "../../../model/status/stored-texts.ts";
import { isExcused } from "../../../model/task/health.ts";
import { historyMsOf, wantsPool } from "../../../model/task/history.ts";
import {
  hasReadiness,
  isTrial,
  probeReportOf,
  readinessOf,
  probesOf,
} from "../../../model/task/readiness.ts";
import { sharedStorageOf, writesStorage } from "../../../model/task/shared-storage.ts";
import { isDirty } from "../dirty.ts";
import { completedOrFailed } from "../restart.ts";
import { hasSpecVersion, isServing, stateOf } from "../task-order.ts";
import { hasCanary } from "./canary-specs.ts";
import { isFromBeforeScaling, type SlotsView } from "./update-slots.ts";

/** True unless the files choose what follows a failed update. */
export function returnsByDefault(spec: ServiceSpec): boolean {
  const { PAUSE } = UpdateConfig_FailureAction;
  return (
    hasReadiness(spec) &&
    (spec.update?.failureAction ?? PAUSE) === PAUSE &&
    !LABELS.composePause.isSet(spec.annotations.labels)
  );
}

/** True if the failed task shows that the release breaks a working site. */
export function breaksSite(service: Service, task: Task): boolean {
  if (!isTrial(task) || !returnsByDefault(service.spec) || hasCanary(service)) return false;
  if (!completedOrFailed(task)) return stateOf(task) === TaskState.STARTING;
  // Without visitors, it may be a script that has done its work.
  if (stateOf(task) === TaskState.COMPLETE) return readinessOf(task).probes.length > 0;
  return !wasInterrupted(task.status) && !isExcused(task);
}

/**
 * Returns why the service must not be rolled back to `previous` automatically. `hasBrokenPage` means
 * that `failed` serves a page that is worse than before, so it is not merely slow to start.
 */
export function returnObstacle(
  view: SlotsView,
  previous: ServiceSpec,
  failed: Task,
  hasBrokenPage = false,
): string | undefined {
  const { service, tasks } = view;
  const { task: wanted, annotations } = service.spec;
  const storage = sharedStorageOf(wanted);
  const advice = wantsPool(annotations.labels)
    ? DATA_ADVICE.withHistory
    : DATA_ADVICE.withoutHistory;
  if (sharedStorageOf(previous.task).some((each) => !storage.includes(each)) && storage.length > 0)
    return `its data is in another place now. ${advice}`;
  const portsOf = (spec: ServiceSpec): string =>
    probesOf(spec)
      .map(({ port }) => port)
      .join();
  // The same program on another port is not slow: the port is wrong.
  const isMisrouted =
    deepEqual(wanted.container, previous.task.container) &&
    portsOf(previous) !== portsOf(service.spec);
  if (!writesStorage(wanted) || isMisrouted) return undefined;
  const hasSameImage = wanted.container?.image === previous.task.container?.image;
  if (!completedOrFailed(failed) && !(hasSameImage && hasBrokenPage))
    return `it keeps running, because it may be migrating its data. ${advice}`;
  if (hasSameImage) return undefined;
  const isNew = (task: Task): boolean =>
    hasSpecVersion(task, service.specVersion) ||
    isFromBeforeScaling(task, service) ||
    (completedOrFailed(task) && !isDirty(service, task, undefined));
  return tasks.filter(isNew).every(wroteNothing)
    ? undefined
    : `the new image may have changed its data. ${advice}`;
}

export function wroteNothing(task: Task): boolean {
  if (readinessOf(task).followsWrites) return false;
  if (stateOf(task) < TaskState.STARTING || stateOf(task) === TaskState.REJECTED) return true;
  return completedOrFailed(task) && probeReportOf(task.status).wroteNothing === true;
}

/** Keeps a rollback from weakening the access rules of routes, or the copies and history of data. */
export function withProtectionsOf(current: ServiceSpec, restored: ServiceSpec): ServiceSpec {
  const [now, then] = [current.annotations.labels, restored.annotations.labels];
  const sizeOf = (each: Labels): number => LABELS.historySize.read(each) ?? 0;
  const kept = [
    LABELS.routeAuth.key in now && LABELS.routeAuth,
    LABELS.routeAllow.key in now && !allowsAllOf(current, restored) && LABELS.routeAllow,
    LABELS.standby.isSet(now) && !failsOverAlone(then) && LABELS.standby,
    LABELS.confirm.read(now) && LABELS.confirm,
    // Its absence counts too: `history: off` would delete the points that were taken since.
    historyMsOf(now) >= historyMsOf(then) && LABELS.history,
    sizeOf(now) > sizeOf(then) && LABELS.historySize,
  ].flatMap((label) => (label ? label.key : []));
  const labels = Object.fromEntries([
    ...Object.entries(then).filter(([key]) => !kept.includes(key)),
    ...Object.entries(now).filter(([key]) => kept.includes(key)),
  ]);
  return withUsersOf(current, { ...restored, annotations: { ...restored.annotations, labels } });
}

/** A revoked password must not work again. */
function withUsersOf(current: ServiceSpec, restored: ServiceSpec): ServiceSpec {
  const wanted = usersReferenceOf(current);
  const former = usersReferenceOf(restored);
  const { container } = restored.task;
  if (!wanted || !container || deepEqual(wanted, former)) return restored;
  const secrets = [...container.secrets.filter((each) => each !== former), wanted];
  return { ...restored, task: { ...restored.task, container: { ...container, secrets } } };
}

function allowsAllOf(wide: ServiceSpec, narrow: ServiceSpec): boolean {
  const subnetsOf = ({ annotations }: ServiceSpec): readonly IpSubnet[] =>
    LABELS.routeAllow.read(annotations.labels)?.flatMap((each) => parseIpSubnet(each) ?? []) ?? [];
  const isCovered = (inner: IpSubnet): boolean =>
    subnetsOf(wide).some(
      (outer) => outer.prefixBits <= inner.prefixBits && containsIp(outer, inner.address),
    );
  return subnetsOf(narrow).length > 0 && subnetsOf(narrow).every(isCovered);
}

/** True if the service's spec is on trial and has never served. No rollback should return to it. */
export function isUnproven(service: Service, tasks: readonly Task[]): boolean {
  const own = tasks.filter((task) => !isDirty(service, task, undefined));
  return (
    service.updateStatus?.state === UpdateStatus_UpdateState.UPDATING &&
    own.some(isTrial) &&
    !own.some(isServing)
  );
}
