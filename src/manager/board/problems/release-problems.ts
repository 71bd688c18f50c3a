import type { Problem } from "../../../model/board/messages.ts";
import {
  UpdateStatus_UpdateState,
  type Release,
  type Service,
  type Cutover,
} from "../../../model/generated/types.ts";
import { serviceKeyOf } from "../../../model/labels/stack-labels.ts";
import { RESULTS, hasSucceeded, rollbackTargets } from "../../../model/projects/releases.ts";
import { hasDataAdvice, taskFailureIn } from "../../../model/status/stored-texts.ts";
import { wantsPool } from "../../../model/task/history.ts";
import { isStoppedByDeployment, stackNameOf, unfinishedRewind } from "../outages/maintenance.ts";
import type { Remedy, Situation } from "../situation.ts";
import { listNames } from "../../../base/text.ts";
import { timestampMs } from "../../../model/time.ts";

/** For this long, a release counts as a likely cause of errors. */
const RECENT_RELEASE_MS = 3_600_000;
/** For this long after its end, the fault of a host is a likelier cause. */
const RECENT_FAULT_MS = 5 * 60_000;
const HOST_FAULTS = ["host", "sick-host", "managers"];

const { ROLLBACK_STARTED, ROLLBACK_PAUSED, ROLLBACK_COMPLETED } = UpdateStatus_UpdateState;
const ROLLBACKS = [ROLLBACK_STARTED, ROLLBACK_PAUSED, ROLLBACK_COMPLETED];

/** Reports services that are stopped for their data. */
export function unfinishedProblems(situation: Situation): readonly Problem[] {
  const all = situation.facts.volumes(situation.tx).cutovers?.() ?? [];
  const cutovers = new Map(all.map((each) => [each.name, each]));
  const adopted = all.flatMap(({ name, adoption, phase }) =>
    adoption && phase !== "done" ? name : [],
  );
  const projects = new Set([...situation.tx.services.all().map(stackNameOf), ...adopted]);
  return [...projects].flatMap((project) => {
    const cutover = cutovers.get(project);
    if (cutover && cutover.phase !== "done")
      return (cutover.adoption ? adoptionProblem : cutoverProblem)(cutover);
    const newest = unfinishedRewind(situation.facts.volumes(situation.tx), project);
    if (!newest) return stopProblem(situation, project) ?? [];
    return {
      key: `rollback/${project}`,
      isPlanned: newest.result === RESULTS.running,
      tone: "waiting",
      title: `The rollback of ${project} has not finished`,
      detail: newest.isRewound
        ? `Release ${newest.restored} has its data back, but not all its services have started. ${cutover?.error ?? ""}`.trim()
        : `Release ${newest.restored} does not have its data back yet. ${cutover?.error ?? ""}`.trim(),
      advice: "If that command has ended, repeat it:",
      command: undoCommand(project),
    };
  });
}

function cutoverProblem({ name, phase, steps, obstacle }: Cutover): Problem {
  const kind = steps.some(({ release }) => release > 0) ? "rollback" : "deployment";
  const object = phase === "stopping" || phase === "starting" ? "services" : "data";
  return {
    key: `${kind}/${name}`,
    isPlanned: true,
    tone: "waiting",
    title: `The ${kind} of ${name} has not finished`,
    detail: obstacle === "" ? `The leader is ${phase} its ${object}.` : `It waits: ${obstacle}.`,
    advice: "The cluster finishes it, also if the command has ended.",
  };
}

function adoptionProblem({ name, obstacle, adoption }: Cutover): Problem {
  const waiting = obstacle === "" ? "" : ` It waits: ${obstacle}.`;
  const problem = { key: `deployment/${name}`, tone: "waiting" } as const;
  if (!adoption?.isReturning)
    return {
      ...problem,
      isPlanned: true,
      title: `The adoption of ${name} has not finished`,
      detail: `Its services replace the containers of docker compose.${waiting}`,
      advice: "If the command ends before they run, the cluster starts docker compose again.",
    };
  return {
    ...problem,
    title: `The adoption of ${name} has failed, and docker compose does not run yet`,
    detail: `The cluster returns the data, and starts its containers.${waiting}`,
    advice: obstacle === "" ? "It needs no command." : "It continues once that obstacle is gone.",
  };
}

function stopProblem({ tx, facts }: Situation, project: string): Problem | undefined {
  const view = facts.volumes(tx);
  const lock = view.projectOf?.(project)?.lock;
  if (!lock || lock.isReleased) return undefined;
  const names = tx.services
    .all()
    .filter((each) => stackNameOf(each) === project && isStoppedByDeployment(view, each))
    .map(({ spec }) => spec.annotations.name);
  if (names.length === 0) return undefined;
  return {
    key: `deployment/${project}`,
    isPlanned: true,
    tone: "waiting",
    title: `The deployment of ${project} has not finished`,
    detail: `It has stopped ${listNames(names.sort())}.`,
    advice: `If "skein ${lock.command}" has ended, repeat it with the same options.`,
  };
}

/** For an update that has paused because the old version may not match the data. */
export function dataRemedy(service: Service): Remedy | undefined {
  if (!hasDataAdvice(service.updateStatus?.message)) return undefined;
  const project = stackNameOf(service);
  const fix = "The new version may have changed the data. Deploy a fix, or";
  return wantsPool(service.spec.annotations.labels)
    ? { advice: `${fix} return to the old version and its data:`, command: undoCommand(project) }
    : { advice: `${fix} if the old version can read it:`, command: `skein rollback -p ${project}` };
}

/** Reports a rollback by the leader that the command did not see, because it had ended. */
export function rolledBackProblems(situation: Situation): readonly Problem[] {
  return situation.tx.services.all().flatMap((service) => {
    const { state, message, startedAt } = service.updateStatus ?? {};
    const failure = state === ROLLBACK_COMPLETED ? taskFailureIn(message) : undefined;
    const newest = failure && releasesOf(situation, stackNameOf(service)).at(-1);
    if (!newest || (newest.result === RESULTS.failed && !newest.isUnreported)) return [];
    if (timestampMs(startedAt) < timestampMs(newest.at)) return [];
    const { name } = service.spec.annotations;
    return {
      key: `rolled-back/${service.id}`,
      isPlanned: true,
      tone: "waiting",
      title: `The update of ${name} was rolled back`,
      detail: `Its old version runs, after the ${failure.cause}.`,
      serviceId: service.id,
      advice: 'Correct it, and run "skein up". The log may name the cause:',
      command: `skein service logs ${name}`,
    };
  });
}

/** For a job of a failed release. Running it again could damage the data further. */
export function undoRemedy(situation: Situation, service: Service): Remedy | undefined {
  if (!service.spec.replicatedJob) return undefined;
  const releases = releasesOf(situation, stackNameOf(service));
  const good = releases.findLast(hasSucceeded);
  if (!good?.point || good === releases.at(-1)) return undefined;
  return {
    advice: `Correct the job and run "skein up". If it has damaged the data, return to release ${good.number}:`,
    command: undoCommand(stackNameOf(service)),
  };
}

/** Returns the newest release of the service's project if it may be why the service fails, and can be undone. */
export function recentRelease(situation: Situation, service: Service): Release | undefined {
  const releases = releasesOf(situation, stackNameOf(service));
  const newest = releases.at(-1);
  if (!newest?.at || newest.restored > 0 || rollbackTargets(releases).length === 0)
    return undefined;
  const { name, labels } = service.spec.annotations;
  const atMs = timestampMs(newest.at);
  const isSuspect =
    situation.nowMs - atMs < RECENT_RELEASE_MS &&
    newest.changed.includes(serviceKeyOf(stackNameOf(service), name, labels)) &&
    !ROLLBACKS.some((state) => state === service.updateStatus?.state) &&
    !hasHostFaultSince(situation, atMs);
  return isSuspect ? newest : undefined;
}

function hasHostFaultSince({ tx, facts, nowMs }: Situation, sinceMs: number): boolean {
  return (facts.incidents?.(tx) ?? []).some(
    ({ kind, startMs, endMs }) =>
      HOST_FAULTS.includes(kind) &&
      startMs > sinceMs &&
      (endMs === 0 || nowMs - endMs < RECENT_FAULT_MS),
  );
}

export function releaseAdvice(situation: Situation, service: Service): string {
  const release = recentRelease(situation, service);
  if (!release) return "";
  const command = `skein compose rollback -p ${stackNameOf(service)}`;
  return `If this began with release ${release.number}, run "${command}". Adding --data also undoes its migrations and all later writes.`;
}

function releasesOf({ tx, facts }: Situation, project: string): readonly Release[] {
  return facts.volumes(tx).projectOf?.(project)?.releases ?? [];
}

function undoCommand(project: string): string {
  return `skein compose rollback -p ${project} --data`;
}
