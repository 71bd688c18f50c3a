import { unresolvedRun } from "../../manager/orchestrator/schedules/runs.ts";
import { JOB_HISTORIES } from "../../manager/replicated-store/records/job-histories.ts";
import type { ReadTx } from "../../manager/store/store.ts";
import { JobRun_State } from "../../model/generated/types.ts";
import { isScheduledJob } from "../../model/task/service-mode.ts";
import { gauge, type MetricFamily, type Sample } from "../../system/metrics.ts";

/** Has series for at most `limit` scheduled jobs, the failing ones first. */
export function jobMetrics(tx: ReadTx, limit: number): readonly MetricFamily[] {
  const jobs = tx.services
    .all()
    .flatMap(({ id, spec }) => {
      const history = isScheduledJob(spec) ? JOB_HISTORIES.get(tx, id) : undefined;
      if (!history) return [];
      const isFailing = history.error !== "" || unresolvedRun(history) !== undefined;
      const success = history.runs.findLast(({ state }) => state === JobRun_State.SUCCEEDED);
      return { labels: { service: spec.annotations.name }, failing: Number(isFailing), success };
    })
    .sort((a, b) => b.failing - a.failing)
    .slice(0, limit);
  return [
    gauge(
      "skein_job_failing",
      "1 if a run of the scheduled job failed or was missed, and no later one has succeeded.",
      jobs.map(({ labels, failing }): Sample => [labels, failing]),
    ),
    gauge(
      "skein_job_last_success_timestamp_seconds",
      "End of the last successful run that the scheduled job still keeps.",
      jobs.flatMap(({ labels, success }): Sample[] =>
        success ? [[labels, success.endedMs / 1000]] : [],
      ),
    ),
  ];
}
