import { serviceSpec } from "../../../../api/json/service-spec/service-spec-json.ts";
import type { ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { withStop, withoutStop } from "../../../../model/task/stopped.ts";

export function isStopped({ Labels: labels }: ServiceSpec): boolean {
  return LABELS.stopped.isSet(labels);
}

export function stoppedSpec(spec: ServiceSpec, timeoutS?: number): ServiceSpec {
  const stopped = edited(spec, withStop);
  if (timeoutS === undefined) return stopped;
  return { ...stopped, Labels: { ...stopped.Labels, [LABELS.stopTimeout.key]: String(timeoutS) } };
}

export const startedSpec = (spec: ServiceSpec): ServiceSpec => edited(spec, withoutStop);

/** Converts only the edited fields, so that those of a newer daemon survive. */
function edited(spec: ServiceSpec, edit: typeof withStop): ServiceSpec {
  const TaskTemplate = { ContainerSpec: {}, Placement: spec.TaskTemplate.Placement };
  const known = { Labels: spec.Labels, Mode: spec.Mode, TaskTemplate };
  const { annotations, replicated, task } = edit(serviceSpec.read(known, ""));
  const labelled = { ...spec, Labels: annotations.labels };
  if (replicated) return { ...labelled, Mode: { Replicated: { Replicas: replicated.replicas } } };
  if (!task.placement) return labelled;
  const Placement = { ...spec.TaskTemplate.Placement, Constraints: task.placement.constraints };
  return { ...labelled, TaskTemplate: { ...spec.TaskTemplate, Placement } };
}
