import type { LoopDeps } from "../../../manager/leader/loop-deps.ts";
import type { Reconciler } from "../../../manager/leader/reconciler.ts";
import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import { isOpenTrial } from "../../../model/projects/trials.ts";
import { PROJECTS, CUTOVERS } from "../../../manager/replicated-store/records/project-records.ts";
import { STACK_LABEL, serviceNameOf } from "../../../model/labels/stack-labels.ts";
import { judgeTrial, type TrialFailure } from "../core/trial/judge-trial.ts";
import { TrialTimers } from "../core/trial/trial-timers.ts";
import { servicesOf } from "./rollback-points.ts";
import { isWanted } from "../../../manager/orchestrator/task-order.ts";
import { readinessText, readinessOf } from "../../../model/task/readiness.ts";
import { updateTask } from "../../../manager/store/update-task.ts";
import { withLabelValue } from "../../../model/labels/task-cause.ts";
import { LABELS } from "../../../model/labels/table.ts";
import type { ProjectRecord, Trial } from "../../../model/generated/types.ts";
import {
  type WatchedPage,
  nameOf,
  isRoundAnswered,
  watchedPages,
  withFirstPages,
  type ProjectFacts,
} from "../core/trial/pages.ts";
import { excuseTrials } from "../../../manager/leader/loops/outages.ts";
import { runningJobOf } from "../../../manager/orchestrator/health/release-needs.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import { planReturn, type ServiceReturn } from "../core/trial/plan-return.ts";
import { TASK_FAILURE } from "../../../model/status/stored-texts.ts";
import { writeUpdateStatus } from "../../../manager/leader/loops/update-status.ts";
import { isPaused } from "../../../manager/orchestrator/update/unfinished.ts";
import { RESULTS } from "../../../model/projects/releases.ts";

/** A verdict also depends on nodes and on the time. */
const POLL_MS = 500;

/** Judges each project's last release. Its timers are in memory, so a new leader restarts them. */
export function releaseTrials(deps: LoopDeps): Reconciler {
  const timers = new Map<string, TrialTimers>();
  const isActive = (tx: ReadTx, name: string): boolean =>
    timers.has(name) || isOpenTrial(PROJECTS.get(tx, name)?.trial);
  return {
    name: "trials",
    batchDelayMs: 5,

    allKeys: (tx) => PROJECTS.keys(tx).filter((name) => isActive(tx, name)),

    keysFor(change, tx) {
      const name =
        change.kind === "task"
          ? change.object.serviceAnnotations.labels[STACK_LABEL]
          : PROJECTS.keyChangedBy(change);
      return name !== undefined && isActive(tx, name) ? [name] : [];
    },

    reconcile(tx, name) {
      const project = PROJECTS.get(tx, name);
      const release = project?.trial?.release ?? 0;
      const timer = new TrialTimers(release, deps.clock.monotonicMs(), timers.get(name));
      const services = servicesOf(tx, name);
      const watched =
        project && isOpenTrial(project.trial)
          ? advance(tx, deps, { ...project, trial: project.trial }, timer)
          : [];
      const { trial } = PROJECTS.get(tx, name) ?? {};
      const round = isOpenTrial(trial) ? trial.round : undefined;
      // The label asks a task's node to report its pages.
      for (const task of services.flatMap(({ id }) => tx.tasks.ofService(id)).filter(isWanted)) {
        const watchRound = watched.some((each) => each.task?.id === task.id) ? round : undefined;
        const text = readinessText({ ...readinessOf(task), watchRound });
        if (readinessOf(task).watchRound !== watchRound)
          updateTask(tx, withLabelValue(task, LABELS.readiness.key, text));
      }
      if (round === undefined) timers.delete(name);
      else timers.set(name, timer);
      return round === undefined ? undefined : POLL_MS;
    },
  };
}

type OnTrial = ProjectRecord & { readonly trial: Trial };

/** Stores the trial's next state, and returns the pages to watch. */
function advance(
  tx: WriteTx,
  deps: LoopDeps,
  project: OnTrial,
  timers: TrialTimers,
): readonly WatchedPage[] {
  const { name, trial, lock, releases } = project;
  const services = servicesOf(tx, name);
  for (const each of services) if (trial.returnable.includes(nameOf(each))) excuseTrials(tx, each);
  const facts = { view: tx, trial, services, dependencies: trial.dependencies };
  const planned = (releases.at(-1)?.changed ?? []).map((key) => serviceNameOf(name, key));
  const pages = watchedPages(facts, trial, planned);
  const isAnswered = isRoundAnswered(trial, pages, timers.lastedMs(`round ${trial.round}`, true));
  let next = isAnswered ? { ...trial, answeredRound: trial.round } : trial;
  if (trial.phase === "asking") {
    if (isAnswered) next = withFirstPages(next, pages, services);
  } else {
    const isWorking = !!lock?.cutover || runningJobOf(tx, trial) !== undefined;
    const verdict = judgeTrial({ ...facts, pages, isWorking, timers });
    if (verdict.phase === "failed") {
      fail(tx, deps, project, { ...facts, failure: verdict });
      return [];
    }
    next = { ...next, ...verdict };
  }
  if (!deepEqual(next, trial)) PROJECTS.put(tx, name, { ...project, trial: next });
  return pages;
}

function fail(
  tx: WriteTx,
  deps: LoopDeps,
  project: OnTrial,
  { failure, ...facts }: ProjectFacts & { readonly failure: TrialFailure },
): void {
  const { name, trial } = project;
  const cutover = CUTOVERS.get(tx, name);
  const moved = (cutover?.steps ?? []).flatMap(({ isDone, services }) => (isDone ? services : []));
  const { rollBack, pause, ...outcome } = planReturn({ ...facts, trial }, failure, moved);
  const causeOf = ({ taskId }: ServiceReturn): string =>
    `${TASK_FAILURE} ${taskId}: ${failure.cause}`;
  for (const each of rollBack) {
    const verdict = {
      kind: "rollBack",
      cause: causeOf(each),
      message: `update rolled back due to ${causeOf(each)}`,
    } as const;
    writeUpdateStatus(tx, deps, { ...each.service, previousSpec: each.previous }, verdict);
  }
  if (pause && !isPaused(pause.service)) {
    const message = `update paused due to ${causeOf(pause)}; it is not rolled back: ${pause.obstacle ?? ""}`;
    writeUpdateStatus(tx, deps, pause.service, { kind: "pause", message });
  }
  deps.log.warn("release failed its trial", {
    serviceId: failure.service.id,
    reason: failure.cause,
  });
  const releases = project.releases.map((each) =>
    each.number < trial.release ? each : { ...each, result: RESULTS.failed, isUnreported: true },
  );
  PROJECTS.put(tx, name, {
    ...project,
    releases,
    trial: { ...trial, ...outcome, phase: "failed", problem: "" },
  });
}
