import type { LostRun, Release } from "../../../model/generated/types.ts";
import { dueRuns } from "../../../model/projects/due-runs.ts";
import { hasSucceeded } from "../../../model/projects/releases.ts";
import { timestampMs, pointTimeText } from "../../../model/time.ts";
import { lostRunsOf } from "../../volumes/core/lost-runs.ts";
import type { Finding, Situation } from "../situation.ts";
import { stackNameOf } from "../outages/maintenance.ts";

/** Reports code that runs on data from before its migration. */
export function dueJobProblems({ tx, facts }: Situation): readonly Finding[] {
  const view = facts.volumes(tx);
  return [...Map.groupBy(tx.services.all(), stackNameOf)].flatMap(([project, services]) => {
    const releases = view.projectOf?.(project)?.releases;
    const [member] = services;
    if (!releases || !member) return [];
    const lost = lostRunsOf(view, project, services).filter((run) => !isRolledBack(releases, run));
    if (lost.length === 0) return [];
    return dueRuns(lost, facts.dependencies(tx, member)).map(({ job, volume, fromMs }) => ({
      key: `due/${project}/${job}`,
      tone: "waiting",
      title: `The job ${job} of ${project} is due again`,
      detail: `Volume ${volume} went back to ${pointTimeText(fromMs)}, before the job's last run had ended.`,
      advice:
        "Roll back if you wanted to undo that run. Otherwise repeat it, in the project's folder:",
      command: `skein up -p ${project}`,
    }));
  });
}

/** True if the code has gone back at least as far as the data. */
function isRolledBack(releases: readonly Release[], { fromMs }: LostRun): boolean {
  // A later release updates a job's dependents only after it has run the job again.
  const restored =
    releases.findLast((each) => each.restored > 0 || hasSucceeded(each))?.restored ?? 0;
  const target = releases.find(({ number }) => number === restored);
  // This point is taken after the start of the target, but before its jobs.
  const before = releases.find(({ number }) => number === restored - 1)?.point;
  return restored > 0 && Math.max(timestampMs(target?.at), before?.takenMs ?? 0) < fromMs;
}
