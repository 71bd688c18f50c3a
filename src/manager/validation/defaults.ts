import {
  RestartPolicy_RestartCondition,
  makePlacement,
  makeResourceRequirements,
  makeRestartPolicy,
  type ContainerSpec,
  type ServiceSpec,
  type TaskSpec,
  type UpdateConfig,
} from "../../model/generated/types.ts";
import { durationOf } from "../../model/time.ts";
import { DEFAULT_UPDATE } from "../../model/task/update-defaults.ts";

// Source of the values: swarmkit api/defaults.
const RESTART = makeRestartPolicy({
  condition: RestartPolicy_RestartCondition.ANY,
  delay: durationOf(5_000),
});
const STOP_GRACE = durationOf(10_000);

/** Returns the effective spec, with defaults for omitted fields. */
export function withDefaults(spec: ServiceSpec): ServiceSpec {
  return {
    ...spec,
    task: taskWithDefaults(spec.task),
    update: updateWithDefaults(spec.update),
    rollback: updateWithDefaults(spec.rollback),
  };
}

function taskWithDefaults(task: TaskSpec): TaskSpec {
  const { restart } = task;
  return {
    ...task,
    container: task.container && containerWithDefaults(task.container),
    resources: task.resources ?? makeResourceRequirements(),
    restart: restart ? { ...restart, delay: restart.delay ?? RESTART.delay } : RESTART,
    placement: task.placement ?? makePlacement(),
  };
}

function containerWithDefaults(container: ContainerSpec): ContainerSpec {
  return {
    ...container,
    stopGracePeriod: container.stopGracePeriod ?? STOP_GRACE,
    dnsConfig: container.dnsConfig ?? { nameservers: [], search: [], options: [] },
  };
}

function updateWithDefaults(update: UpdateConfig | undefined): UpdateConfig {
  return update ? { ...update, monitor: update.monitor ?? DEFAULT_UPDATE.monitor } : DEFAULT_UPDATE;
}
