import { deepEqual } from "../../base/object/deep-equal.ts";
import { makePlacement, type ServiceSpec } from "../generated/types.ts";
import { withReplicaCount } from "../labels/autoscaling.ts";
import { SCHEDULE_OFF } from "../labels/schema/schedule-types.ts";
import { LABELS } from "../labels/table.ts";

/** No node meets it. Only a replicated service has a count that can be 0. */
export const NO_NODE = "node.id==stopped";

/** Undoes `compose stop` in a stored spec, as `compose start` would. */
export function withoutStop(stopped: ServiceSpec): ServiceSpec {
  const { [LABELS.stopped.key]: saved, ...rest } = stopped.annotations.labels;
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
  const isStopped = ({ annotations }: ServiceSpec): boolean =>
    LABELS.stopped.isSet(annotations.labels);
  const settingsOf = (stored: ServiceSpec): ServiceSpec => {
    const { task, ...spec } = withoutStop(stored);
    return { ...spec, task: { ...task, placement: makePlacement(task.placement), forceUpdate: 0 } };
  };
  return isStopped(before) !== isStopped(after) && deepEqual(settingsOf(before), settingsOf(after));
}
