import type { Problem } from "../../../model/board/messages.ts";
import type { Release, Service } from "../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { isScheduledJob } from "../../../model/task/service-mode.ts";
import { hasSucceeded } from "../../../model/projects/releases.ts";
import { timestampMs } from "../../../model/time.ts";
import type { Remedy, Situation } from "../situation.ts";

/** A killed `rollback --data` leaves its project stopped. */
export function rollbackProblems(situation: Situation): readonly Problem[] {
  return [...new Set(situation.tx.services.all().map(projectOf))].flatMap((project) => {
    const newest = releasesOf(situation, project).at(-1);
    if (!newest?.withData || hasSucceeded(newest)) return [];
    return {
      key: `rollback/${project}`,
      tone: "waiting",
      title: `The rollback of ${project} has not finished`,
      detail: `Its services stop until release ${newest.restored} has its data back.`,
      advice: "If that command has ended, repeat it:",
      command: undoCommand(project),
    };
  });
}

/** For a job of a failed release. Running it again could damage the data further. */
export function undoRemedy(situation: Situation, service: Service): Remedy | undefined {
  if (!service.spec.replicatedJob) return undefined;
  const releases = releasesOf(situation, projectOf(service));
  const good = releases.findLast(hasSucceeded);
  if (!good?.point || good === releases.at(-1)) return undefined;
  return {
    advice: `Correct the job and run "skein up". If it has damaged the data, return to release ${good.number}:`,
    command: undoCommand(projectOf(service)),
  };
}

/** A rollback leaves the jobs as they are. With its data, it has also undone what a failed one did. */
export function isUndoneJob(situation: Situation, service: Service): boolean {
  if (!service.spec.replicatedJob || isScheduledJob(service.spec)) return false;
  const newest = releasesOf(situation, projectOf(service)).at(-1);
  return (
    newest?.withData === true &&
    situation.tx.tasks
      .ofService(service.id)
      .every(({ meta }) => timestampMs(meta.createdAt) <= timestampMs(newest.at))
  );
}

function projectOf({ spec }: Service): string {
  return spec.annotations.labels[STACK_LABEL] ?? "";
}

function releasesOf({ tx, facts }: Situation, project: string): readonly Release[] {
  return facts.volumes(tx).projectOf?.(project)?.releases ?? [];
}

function undoCommand(project: string): string {
  return `skein compose rollback -p ${project} --data`;
}
