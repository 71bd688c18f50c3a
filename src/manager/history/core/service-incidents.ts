import { textBefore } from "../../../base/text.ts";
import {
  TaskState,
  UpdateStatus_UpdateState,
  type Incident,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import { isEvacuated } from "../../../model/node/findings.ts";
import { exitCodeIn } from "../../../model/status/stored-texts.ts";
import { timestampMs } from "../../../model/time.ts";
import type { Maintenance } from "../../board/outages/maintenance.ts";
import { isPreviewService } from "../../board/problems/preview-problems.ts";
import {
  outageOf,
  type Outage,
  type OutageCause,
} from "../../orchestrator/health/service-outage.ts";
import { serviceName } from "../../board/rows.ts";
import { nodeName, tasksInSlotOf } from "../../orchestrator/explain/cluster-view.ts";
import { OUTAGE_MARGIN_MS, isAway } from "../../orchestrator/health/outages.ts";
import { isJob } from "../../orchestrator/mode.ts";
import { mayRestart } from "../../orchestrator/restart.ts";
import {
  createdAtMs,
  isServing,
  isWanted,
  newestOf,
  reachedAtMs,
} from "../../orchestrator/task-order.ts";
import type { ReadTx } from "../../store/store.ts";
import { reviewHost } from "./host-incidents.ts";
import { maintenanceIncident } from "./maintenance-incidents.ts";
import { RELATED_MS, isAboutHost, reaches, type Review } from "./review.ts";
import { hasFailed } from "../../orchestrator/health/failures.ts";

/** An update or a move may stop a service for this long without an incident. */
const PLANNED_MS = 30_000;
/** A service that fails again this soon continues its incident. */
const RELAPSE_MS = 120_000;
/** A task that ran for less has probably answered no request. */
const BRIEF_RUN_MS = 3000;

const { PAUSED, ROLLBACK_STARTED, ROLLBACK_PAUSED, ROLLBACK_COMPLETED } = UpdateStatus_UpdateState;
const REACTIONS: Partial<Record<UpdateStatus_UpdateState, string>> = {
  [PAUSED]: "Paused the update of",
  [ROLLBACK_STARTED]: "Began to roll back",
  [ROLLBACK_PAUSED]: "Paused the rollback of",
  [ROLLBACK_COMPLETED]: "Rolled back",
};
const FAILURES: Partial<Record<OutageCause, string>> = {
  release: "failed",
  crash: "failed",
  unhealthy: "stopped answering, or failed its health check",
  errors: "ran, but its requests failed",
};

interface Gap {
  readonly startMs: number;
  endMs: number;
  /** Kept from the gap's beginning, because the work ends before the service answers again. */
  readonly maintenance?: Maintenance | undefined;
}

interface Seen {
  /** A service that has never worked has no outage. */
  hasWorked: boolean;
  /** The latest time without an answering task. A bad release may run for a moment after it. */
  gap?: Gap;
  reaction: string | undefined;
}

/** Records the outages of services, each in the incident that explains it. */
export class ServiceIncidents {
  readonly #seen = new Map<string, Seen>();

  /** `isErring`: its tasks run, but its site fails. Returns true if the service needs another review soon. */
  review(review: Review, id: string, isErring: boolean): boolean {
    const { tx, book, nowMs } = review;
    const service = tx.services.get(id);
    const current = book.latest(
      ({ endMs, outages }) =>
        endMs === 0 && outages.some((each) => each.serviceId === id && each.endMs === 0),
    );
    // A preview has no standby, so it would keep a dead host's incident open.
    if (!service || isJob(service) || isPreviewService(service)) {
      this.#seen.delete(id);
      if (current) endOutage(review, current, id, "was removed");
      return false;
    }
    const outage = findOutage(tx, service) ?? (isErring ? errorsOf(review, service) : undefined);
    const seen = this.#seenOf(review, service);
    const isStopped = outage?.cause === "stopped";
    const work =
      outage?.nodeId === "" && !FAILURES[outage.cause] ? review.maintenanceOf(service) : undefined;
    // A command can end without starting the service, and so without changing it.
    let isPending = isStopped && work !== undefined && current !== undefined;
    if (!outage || (isStopped && !work)) {
      seen.hasWorked = !outage;
      if (seen.gap?.endMs === 0) seen.gap.endMs = nowMs;
      if (current) endOutage(review, current, id, outage ? "was stopped" : runsOn(tx, id));
    } else if (isStopped && current && current.kind !== "maintenance") {
      Object.assign(seen, { hasWorked: true, gap: { startMs: nowMs, endMs: 0 } });
      endOutage(review, current, id, "was stopped");
    } else if (!current && seen.hasWorked) {
      const gap = seen.gap && reaches(seen.gap, nowMs - BRIEF_RUN_MS) ? seen.gap : undefined;
      const startMs = gap?.startMs ?? nowMs;
      const maintenance = FAILURES[outage.cause]
        ? this.#inheritedMaintenance(review, outage)
        : work?.losesWrites
          ? work
          : (gap?.maintenance ?? work);
      seen.gap = { startMs, endMs: 0, maintenance };
      isPending = beginOutage(review, outage, seen.gap) ? isStopped : nowMs - startMs <= PLANNED_MS;
    }
    if (!current) noteReplacements(review, service);
    if (seen.reaction !== reactionOf(service)) noteReaction(review, service);
    seen.reaction = reactionOf(service);
    return isPending;
  }

  /** A web server may exit, or fail its check, while its database moves. */
  #inheritedMaintenance(review: Review, { cause, service }: Outage): Maintenance | undefined {
    if (cause === "release") return undefined;
    return review
      .dependenciesOf(service)
      .flatMap(({ id }) => this.#seen.get(id)?.gap ?? [])
      .find((gap) => gap.maintenance && reaches(gap, review.nowMs - BRIEF_RUN_MS))?.maintenance;
  }

  #seenOf({ tx, nowMs }: Review, service: Service): Seen {
    const seen = this.#seen.get(service.id) ?? {
      // The previous leader may not have had the time to record an outage.
      hasWorked: tx.tasks
        .ofService(service.id)
        .some(
          (task) =>
            nowMs - timestampMs(task.meta.updatedAt) < RELATED_MS &&
            nowMs - createdAtMs(task) > RELAPSE_MS,
        ),
      reaction: reactionOf(service),
    };
    this.#seen.set(service.id, seen);
    return seen;
  }
}

function findOutage(tx: ReadTx, service: Service): Outage | undefined {
  if (!isAway(tx, service) || hasFinished(tx, service)) return undefined;
  const sick = tx.tasks
    .ofService(service.id)
    .find((task) => isServing(task) && isEvacuated(tx.nodes.get(task.nodeId)));
  return sick
    ? { cause: "hostSick", service, nodeId: sick.nodeId, text: "" }
    : outageOf(tx, service);
}

/** A script's task is still wanted for a moment after its end. */
function hasFinished(tx: ReadTx, { id }: Service): boolean {
  const wanted = tx.tasks.ofService(id).filter(isWanted);
  const isDone = (task: Task): boolean =>
    task.status.state === TaskState.COMPLETE && !mayRestart(task, tasksInSlotOf(tx, task));
  return wanted.length > 0 && wanted.every(isDone);
}

/** The counts lag, so they would prolong an incident that has just ended. */
function errorsOf(review: Review, service: Service): Outage | undefined {
  const sites = review.sitesOf(new Set([service.id]));
  const isExplained = review.book.latest(
    (each) =>
      reaches(each, review.nowMs - RELATED_MS) &&
      each.sites.some((site) => sites.includes(site)) &&
      !each.isCounted,
  );
  return isExplained ? undefined : { cause: "errors", service, nodeId: "", text: "" };
}

/** Returns false if it is no incident yet. */
function beginOutage(
  review: Review,
  outage: Outage,
  { startMs: noticedMs, maintenance }: Gap,
): boolean {
  const { service, nodeId } = outage;
  const blamed = nodeId === "" ? undefined : reviewHost(review, nodeId, true);
  // A host that has been down for long explains no new outage.
  const ofHost = blamed && reaches(blamed, review.nowMs - RELAPSE_MS) ? blamed : undefined;
  const incident =
    ofHost ??
    (maintenance
      ? openPlanned(review, outage, maintenance, noticedMs)
      : (relatedIncident(review, service) ?? openOwn(review, outage, noticedMs)));
  if (!incident) return false;
  const hasBegunWithIt = ofHost?.endMs === 0;
  review.book.change(incident.id, ({ outages, sites, startMs: firstMs }) => {
    const earlier = outages.find(({ serviceId }) => serviceId === service.id);
    const startMs =
      incident.kind === "managers"
        ? firstMs
        : (earlier?.startMs ?? (hasBegunWithIt ? firstMs : noticedMs));
    const own = { serviceId: service.id, name: serviceName(service), startMs, endMs: 0 };
    return {
      startMs: incident.kind === "maintenance" ? Math.min(firstMs, startMs) : firstMs,
      endMs: 0,
      isCounted: outage.cause === "errors",
      outages: [...outages.filter((each) => each !== earlier), own],
      sites: [...sites, ...review.sitesOf(new Set([service.id]))],
    };
  });
  return true;
}

function endOutage({ book, nowMs }: Review, incident: Incident, id: string, how: string): void {
  const { name = id } = incident.outages.find(({ serviceId }) => serviceId === id) ?? {};
  const text = `${name} ${how}`;
  book.change(incident.id, ({ outages, steps }) => ({
    outages: outages.map((each) => (each.serviceId === id ? { ...each, endMs: nowMs } : each)),
    // In a restart loop, the last start is the one that counts.
    steps: steps.filter((each) => each.text !== text),
  }));
  book.note(incident.id, nowMs, text);
}

function runsOn(tx: ReadTx, serviceId: string): string {
  const task = newestOf(tx.tasks.ofService(serviceId).filter(isServing));
  return task ? `runs on ${nodeName(tx, task.nodeId)}` : "has finished";
}

function relatedIncident(review: Review, service: Service): Incident | undefined {
  const { tx, book, nowMs } = review;
  const ids = new Set([service, ...review.dependenciesOf(service)].map(({ id }) => id));
  const updatedMs = timestampMs(service.updateStatus?.startedAt);
  return book.latest((each) => {
    if (each.kind !== "release" && !reaches(each, updatedMs)) return false;
    if (each.subjectId === service.id) return reaches(each, nowMs - RELAPSE_MS);
    const isJustOver = (span: { endMs: number }): boolean =>
      reaches(span, nowMs - OUTAGE_MARGIN_MS);
    if (each.outages.some((outage) => ids.has(outage.serviceId) && isJustOver(outage))) return true;
    // After a power cut, the hosts report their dead containers only once there is a leader again.
    if (each.kind === "managers") return nowMs - (each.steps[0]?.atMs ?? 0) < RELATED_MS;
    const isThere = ({ nodeId }: Task): boolean => nodeId === each.subjectId;
    return each.endMs > 0 && isJustOver(each) && tx.tasks.ofService(service.id).some(isThere);
  });
}

function openPlanned(
  review: Review,
  { cause }: Outage,
  work: Maintenance,
  startMs: number,
): Incident | undefined {
  const isNoteworthy =
    work.losesWrites === true || cause in FAILURES || review.nowMs - startMs > PLANNED_MS;
  return (
    maintenanceIncident(review, work, startMs) ??
    (isNoteworthy
      ? review.book.open("maintenance", work.subjectId, startMs, work.cause)
      : undefined)
  );
}

function openOwn(
  review: Review,
  { cause, service }: Outage,
  startMs: number,
): Incident | undefined {
  const { book, nowMs } = review;
  const failure = FAILURES[cause];
  if (failure === undefined && nowMs - startMs <= PLANNED_MS) return undefined;
  const { startedAt, completedAt } = service.updateStatus ?? {};
  const isRelease =
    cause === "release" || startMs - timestampMs(completedAt ?? startedAt) < RELATED_MS;
  const predicate = failure ?? (cause === "unplaced" ? "found no host" : "was slow to start");
  const text = causeOf(review, service, predicate, isRelease);
  return book.open(isRelease ? "release" : "service", service.id, startMs, text);
}

/** Every role reads incidents, so this quotes neither a task's error nor its output. */
function causeOf(review: Review, service: Service, predicate: string, isRelease: boolean): string {
  const failed = lastFailure(review, service);
  const code = failed && exitCodeIn(failed.status.err);
  const image = textBefore((failed?.spec ?? service.spec.task).container?.image ?? "", "@");
  return (
    `${serviceName(service)} ${code === undefined ? predicate : `exited with status ${code}`}` +
    (isRelease ? ` after an update (image ${image})` : "")
  );
}

function lastFailure({ tx, nowMs }: Review, { id }: Service): Task | undefined {
  const isRecent = (task: Task): boolean => nowMs - reachedAtMs(task) < RELATED_MS;
  return newestOf(tx.tasks.ofService(id).filter((task) => hasFailed(task) && isRecent(task)));
}

function reactionOf({ updateStatus }: Service): string | undefined {
  return updateStatus && REACTIONS[updateStatus.state];
}

/** A failed update is an incident even if the old tasks have kept serving. */
function noteReaction(review: Review, service: Service): void {
  const { book, nowMs } = review;
  const reaction = reactionOf(service);
  if (reaction === undefined) return;
  const concerns = ({ subjectId, outages }: Incident): boolean =>
    subjectId === service.id ||
    outages.some(({ serviceId, endMs }) => serviceId === service.id && endMs === 0);
  const failed = lastFailure(review, service);
  const cause = causeOf(review, service, "failed", true);
  const incident =
    book.latest((each) => concerns(each) && reaches(each, nowMs - RELAPSE_MS)) ??
    (failed && book.open("release", service.id, createdAtMs(failed), cause));
  if (incident) book.note(incident.id, nowMs, `${reaction} ${serviceName(service)}`);
}

function noteReplacements({ tx, book, nowMs }: Review, service: Service): void {
  const isRecent = (each: Incident): boolean =>
    !each.isClosed && isAboutHost(each) && reaches(each, nowMs - RELAPSE_MS);
  for (const { id, subjectId, startMs, outages } of book.filter(isRecent)) {
    if (outages.some(({ serviceId }) => serviceId === service.id)) continue;
    const successor = tx.tasks
      .ofService(service.id)
      .filter(({ nodeId }) => nodeId === subjectId)
      .flatMap((task) => tasksInSlotOf(tx, task))
      .find((task) => isServing(task) && task.nodeId !== subjectId && createdAtMs(task) > startMs);
    if (successor)
      book.note(id, reachedAtMs(successor), `Replaced its containers of ${serviceName(service)}`);
  }
}
