import type { ServiceSpec } from "../generated/types.ts";
import { isScheduledJob } from "../task/service-mode.ts";
import { withAutoscaledCount } from "./autoscaling.ts";
import { SCHEDULE_OFF } from "./schema/schedule-types.ts";
import { LABELS } from "./table.ts";

/**
 * Returns the spec that a rollback to `earlier` stores. An autoscaled service keeps its count. A job
 * that would lose its schedule gets `off`, because an ordinary job would run at once.
 */
export function restoredSpec(earlier: ServiceSpec, current: ServiceSpec): ServiceSpec {
  if (!isScheduledJob(current) || isScheduledJob(earlier))
    return withAutoscaledCount(earlier, current);
  const labels = { ...earlier.annotations.labels, [LABELS.schedule.key]: SCHEDULE_OFF };
  return { ...earlier, annotations: { ...earlier.annotations, labels } };
}
