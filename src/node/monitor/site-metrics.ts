import { isPreviewService } from "../../manager/board/problems/preview-problems.ts";
import { judgeSites } from "../../manager/orchestrator/health/judge-sites.ts";
import { SITE_FACTS } from "../../manager/replicated-store/records/site-checks.ts";
import type { ReadTx } from "../../manager/store/store.ts";
import { gauge, type MetricFamily, type Sample } from "../../system/metrics.ts";

export function siteMetric(tx: ReadTx, maxSeries: number): MetricFamily {
  const samples = judgeSites(tx, SITE_FACTS)
    .filter(({ service }) => !isPreviewService(service))
    .map(({ name: site, state }): Sample => [{ site }, Number(state === "failing")])
    .sort((left, right) => right[1] - left[1])
    .slice(0, maxSeries);
  return gauge(
    "skein_site_down",
    "1 if a service that the site needs has no healthy task, or if its requests fail.",
    samples,
  );
}
