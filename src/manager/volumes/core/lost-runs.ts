import { serviceKeyOf } from "../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isJobSpec, isScheduledJob } from "../../../model/task/service-mode.ts";
import { timestampMs } from "../../../model/time.ts";
import { isCompletedJobTask } from "../../orchestrator/mode.ts";
import { iterationOf } from "../../orchestrator/schedules/runs.ts";
import { reachedAtMs } from "../../orchestrator/task-order.ts";
import { lossDuring } from "./losses.ts";
import { type VolumeView, mountedVolumes } from "./volume-view.ts";
import type { LostRun, Service } from "../../../model/generated/types.ts";

/** Compares the project's completed jobs with the losses of all its volumes. `dueRuns` picks those that matter. */
export function lostRunsOf(
  view: VolumeView,
  project: string,
  services: readonly Service[],
): readonly LostRun[] {
  const keyOf = ({ spec: { annotations } }: Service): string =>
    serviceKeyOf(project, annotations.name, annotations.labels);
  const members = services.filter(({ spec }) => !LABELS.oneOff.isSet(spec.annotations.labels));
  const jobs = members.filter(({ spec }) => isJobSpec(spec) && !isScheduledJob(spec));
  if (jobs.length === 0) return [];
  const written = members.flatMap((service) =>
    writtenVolumes(view, service).flatMap((volume) => {
      const losses = view.homes.get(volume)?.losses ?? [];
      return losses.length > 0 ? { writer: keyOf(service), volume, losses } : [];
    }),
  );
  if (written.length === 0) return [];
  return jobs.flatMap((job) => {
    const startMs = timestampMs(job.jobStatus?.lastExecution);
    const endMs = completedMs(view, job);
    return written.flatMap(({ writer, volume, losses }) => {
      const loss = lossDuring(losses, startMs, endMs);
      return loss ? { job: keyOf(job), writer, volume, fromMs: loss.fromMs } : [];
    });
  });
}

/** Returns 0 if no task of the last run has completed. */
function completedMs({ tasks }: VolumeView, job: Service): number {
  return tasks
    .ofService(job.id)
    .filter(
      (task) => isCompletedJobTask(task) && (task.jobIteration?.index ?? 0) === iterationOf(job),
    )
    .reduce((latest, task) => Math.max(latest, Math.floor(reachedAtMs(task))), 0);
}

function writtenVolumes(view: VolumeView, service: Service): readonly string[] {
  const written = mountedVolumes(view, service).filter(({ mount }) => !mount.readonly);
  return [...new Set(written.map(({ name }) => name))];
}
