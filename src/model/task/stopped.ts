import { deepEqual } from "../../base/object/deep-equal.ts";
import { makePlacement, type ServiceSpec } from "../generated/types.ts";
import { withReplicaCount } from "../labels/autoscaling.ts";
import { SCHEDULE_OFF } from "../labels/schema/schedule-types.ts";
import type { Labels } from "../labels/schema/label.ts";
import { LABELS } from "../labels/table.ts";

/** No node meets it. Only a replicated service has a count that can be 0. */
const NO_NODE = "node.id==stopped";

export function hasStop(spec: ServiceSpec | undefined): boolean {
  return LABELS.stopped.isSet(spec?.annotations.labels);
}

/** Includes a service that is scaled to 0. */
export function isStopped(spec: ServiceSpec | undefined): boolean {
  return hasStop(spec) || spec?.replicated?.replicas === 0;
}

/** True if the service's ended tasks stay, for their logs and exit codes, although it has no replicas. */
export function keepsStoppedTasks(spec: ServiceSpec | undefined): boolean {
  return hasStop(spec) && spec?.replicated?.replicas === 0;
}

export const MAX_STOP_TIMEOUT_S = 86_400;

/** Returns the seconds that replace the grace period of a stopped service or its task, if valid. */
export function stopTimeoutOf(labels: Labels | undefined): number | undefined {
  const text = LABELS.stopTimeout.read(labels) ?? "";
  return /^\d+$/.test(text) && Number(text) <= MAX_STOP_TIMEOUT_S ? Number(text) : undefined;
}

/** Returns a spec without tasks, for `compose stop`. A label keeps the count or the schedule. */
export function withStop(current: ServiceSpec): ServiceSpec {
  const { annotations, ...started } = withoutStop(current);
  const schedule = LABELS.schedule.read(annotations.labels);
  const labels = {
    ...annotations.labels,
    [LABELS.stopped.key]: schedule ?? String(started.replicated?.replicas ?? 1),
    ...(schedule && { [LABELS.schedule.key]: SCHEDULE_OFF }),
  };
  const spec = { ...started, annotations: { ...annotations, labels } };
  if (schedule) return spec;
  if (spec.replicated) return withReplicaCount(spec, 0);
  const placement = makePlacement(spec.task.placement);
  const constraints = [...placement.constraints, NO_NODE];
  return { ...spec, task: { ...spec.task, placement: { ...placement, constraints } } };
}

/** Undoes `withStop`, but keeps a count or a schedule that was set since. */
export function withoutStop(stopped: ServiceSpec): ServiceSpec {
  const {
    [LABELS.stopped.key]: saved,
    [LABELS.stopTimeout.key]: _timeout,
    ...rest
  } = stopped.annotations.labels;
  if (saved === undefined) return stopped;
  const labels =
    rest[LABELS.schedule.key] === SCHEDULE_OFF ? { ...rest, [LABELS.schedule.key]: saved } : rest;
  const spec = { ...stopped, annotations: { ...stopped.annotations, labels } };
  if (spec.replicated?.replicas === 0 && /^\d{1,6}$/.test(saved))
    return withReplicaCount(spec, Number(saved));
  const { placement } = spec.task;
  if (!placement) return spec;
  const constraints = placement.constraints.filter((each) => each !== NO_NODE);
  return { ...spec, task: { ...spec.task, placement: { ...placement, constraints } } };
}

export function onlyStopsOrStarts(before: ServiceSpec, after: ServiceSpec): boolean {
  const settingsOf = (stored: ServiceSpec): ServiceSpec => {
    const { task, ...spec } = withoutStop(stored);
    return { ...spec, task: { ...task, placement: makePlacement(task.placement), forceUpdate: 0 } };
  };
  return hasStop(before) !== hasStop(after) && deepEqual(settingsOf(before), settingsOf(after));
}
