import type { ServiceSpec } from "../../../cli/engine-api/service.ts";
import { SCHEDULE_OFF } from "../../../model/labels/schema/schedule-types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { NO_NODE } from "../../../model/task/stopped.ts";

export function isStopped({ Labels: labels }: ServiceSpec): boolean {
  return LABELS.stopped.isSet(labels);
}

/** Returns a spec without tasks. A label keeps the count or the schedule for `startedSpec`. */
export function stoppedSpec(current: ServiceSpec): ServiceSpec {
  const spec = startedSpec(current);
  const schedule = LABELS.schedule.read(spec.Labels);
  const Labels = {
    ...spec.Labels,
    [LABELS.stopped.key]: schedule ?? String(spec.Mode?.Replicated?.Replicas ?? 1),
  };
  if (schedule) return { ...spec, Labels: { ...Labels, [LABELS.schedule.key]: SCHEDULE_OFF } };
  if (spec.Mode?.Replicated) return { ...spec, Labels, Mode: { Replicated: { Replicas: 0 } } };
  return withConstraints({ ...spec, Labels }, (all) => [...all, NO_NODE]);
}

/** Undoes `stoppedSpec`, but keeps a count or a schedule that was set since. */
export function startedSpec(current: ServiceSpec): ServiceSpec {
  const { [LABELS.stopped.key]: saved, ...Labels } = current.Labels ?? {};
  if (saved === undefined) return current;
  const spec = { ...current, Labels };
  if (LABELS.schedule.read(Labels) === SCHEDULE_OFF)
    return { ...spec, Labels: { ...Labels, [LABELS.schedule.key]: saved } };
  const { Replicated: replicated } = spec.Mode ?? {};
  if (!replicated) return withConstraints(spec, (all) => all.filter((each) => each !== NO_NODE));
  return {
    ...spec,
    Mode: { Replicated: { Replicas: Number(replicated.Replicas) || Number(saved) } },
  };
}

function withConstraints(
  spec: ServiceSpec,
  change: (all: readonly string[]) => string[],
): ServiceSpec {
  const { TaskTemplate: task } = spec;
  const Placement = { ...task.Placement, Constraints: change(task.Placement?.Constraints ?? []) };
  return { ...spec, TaskTemplate: { ...task, Placement } };
}
