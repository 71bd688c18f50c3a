import { allProjects } from "../../../manager/replicated-store/records/project-records.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { gauge, type MetricFamily, type Sample } from "../../../system/metrics.ts";
import { hasSucceeded } from "../../../model/projects/releases.ts";
import { withPromotion } from "./rollback-points.ts";

export function projectMetrics(tx: ReadTx): MetricFamily {
  return gauge(
    "skein_project_release_succeeded",
    "1 if the newest release of the Compose project has succeeded.",
    allProjects(tx)
      .map((each) => withPromotion(tx, each))
      .flatMap(({ name, releases }) =>
        releases.slice(-1).map((each): Sample => [{ project: name }, Number(hasSucceeded(each))]),
      ),
  );
}
