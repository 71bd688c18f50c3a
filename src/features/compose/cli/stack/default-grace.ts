// A database that is killed must recover, so a project gives it a minute to stop. Changing that time
// replaces the container, which the default alone must never do.

import { serviceSpec } from "../../../../api/json/service-spec/service-spec-json.ts";
import type { ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { replacesTasks } from "../../../../manager/orchestrator/update/canary-specs.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { isDatabaseWithData } from "../../../../model/task/second-writer.ts";
import { isJobService } from "../../core/project/project-services.ts";
import { isSameSpec } from "./same-spec.ts";

const GRACE_NS = 60e9;

/** Returns `spec` itself unless it is a database without a grace period. */
export function withDefaultGrace(spec: ServiceSpec): ServiceSpec {
  const { ContainerSpec: container = {} } = spec.TaskTemplate;
  if (container.StopGracePeriod !== undefined || isJobService({ Spec: spec })) return spec;
  // Its replacement on another host would wait for the whole period.
  if (LABELS.atMostOne.read(spec.Labels)) return spec;
  if (!isDatabaseWithData(serviceSpec.read(spec, "").task)) return spec;
  const ContainerSpec = { ...container, StopGracePeriod: GRACE_NS };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
}

/** Adds the default only if the deployed service has a grace period, so that its absence is no change. */
export function keepGrace(spec: ServiceSpec, current: ServiceSpec): ServiceSpec {
  const hasGrace = current.TaskTemplate.ContainerSpec?.StopGracePeriod !== undefined;
  return hasGrace ? withDefaultGrace(spec) : spec;
}

/** True if the update replaces the tasks wherever they run. New constraints may not, and a deployer's aliases are dropped. */
export function certainlyReplaces(
  spec: ServiceSpec,
  current: ServiceSpec,
  namesOfNetworks: ReadonlyMap<string, string>,
): boolean {
  const taskOf = ({ TaskTemplate: task, EndpointSpec = {} }: ServiceSpec): ServiceSpec => {
    const Networks = (task.Networks ?? []).map(({ Target }) => ({ Target }));
    return { TaskTemplate: { ...task, Placement: {}, Networks }, EndpointSpec };
  };
  const labelled = ({ Labels }: ServiceSpec) =>
    serviceSpec.read({ Labels, TaskTemplate: { ContainerSpec: {} } }, "");
  return (
    !isSameSpec(taskOf(spec), taskOf(current), namesOfNetworks) ||
    replacesTasks(labelled(current), labelled(spec))
  );
}
