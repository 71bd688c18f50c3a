import type { ServiceSpec } from "../../../model/generated/types.ts";
import { isScheduledJob } from "../../../model/task/service-mode.ts";
import { withAutoscaledCount } from "../../../model/labels/autoscaling.ts";
import { SCHEDULE_OFF } from "../../../model/labels/schema/schedule-types.ts";
import { LABELS } from "../../../model/labels/table.ts";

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
