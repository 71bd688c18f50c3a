import type { Incident, VolumeHome } from "../../../model/generated/types.ts";
import { isUp } from "../../../model/node/condition.ts";
import { isLossless } from "../../../model/status/standby-status.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { isLive, reachedAtMs } from "../../orchestrator/task-order.ts";
import { faultOf, type HostFault } from "./host-faults.ts";
import { isAboutHost, reaches, RELATED_MS, type Review } from "./review.ts";
import { hasTwins } from "./twin-incidents.ts";
import { addRequests } from "../../../model/board/traffic.ts";

/** The error of a host's estimated start. A service that failed earlier has its own cause. */
const START_ERROR_MS = 10_000;

/** Opens, continues or closes the node's incident. Returns it while the fault lasts. */
export function reviewHost(
  review: Review,
  nodeId: string,
  hasOutage = false,
): Incident | undefined {
  const { tx, book, nowMs } = review;
  const node = tx.nodes.get(nodeId);
  const fault = node && faultOf(tx, node);
  let incident = book.latest(
    (each) => each.subjectId === nodeId && isAboutHost(each) && !each.isClosed,
  );
  if (fault) {
    const isNews = !fault.isPlanned && nowMs - fault.noticedMs < RELATED_MS;
    if (isNews || hasOutage) incident ??= openForHost(review, nodeId, fault);
    if (incident) book.note(incident.id, fault.noticedMs, fault.reaction);
  } else if (incident && (!node || isUp(node))) {
    const text = node ? `${nodeName(tx, nodeId)} works again` : "The host was removed";
    book.note(incident.id, nowMs, text);
    book.change(incident.id, () => ({ isClosed: true }));
  }
  return fault && incident;
}

/** Ends the incidents whose services all answer. */
export function endIncidents({ tx, book, nowMs }: Review): void {
  for (const incident of book.filter(({ endMs }) => endMs === 0)) {
    const { id, subjectId, outages, startMs } = incident;
    if (hasTwins(incident)) continue;
    const node = tx.nodes.get(subjectId);
    if (node && isAboutHost(incident) && faultOf(tx, node)?.isUnhandled) continue;
    if (outages.every(({ endMs }) => endMs > 0))
      book.change(id, () => ({ endMs: Math.max(startMs, nowMs) }));
  }
}

/** Records a volume's move off a faulty host, with the writes that it lost. */
export function reviewHome(review: Review, home: VolumeHome, before: VolumeHome | undefined): void {
  const { tx, book, nowMs } = review;
  const { name: volume, failover, nodeId } = home;
  const host = nodeName(tx, nodeId);
  const incidentOf = (id: string): Incident | undefined =>
    book.latest(
      (each) =>
        each.subjectId === id &&
        isAboutHost(each) &&
        (!each.isClosed || reaches(each, nowMs - RELATED_MS)),
    );
  if (failover && failover.atMs !== before?.failover?.atMs && nowMs - failover.atMs < RELATED_MS) {
    const {
      lostSinceMs: fromMs,
      atMs: toMs,
      nodeId: formerId,
      hostname,
      keepsConfirmed,
    } = failover;
    const incident =
      incidentOf(formerId) ?? book.open("host", formerId, toMs, `The data left ${hostname}`);
    if (!incident) return;
    book.note(incident.id, toMs, `Failed over to the copy of ${volume} on ${host}`);
    book.change(incident.id, ({ lostWrites }) =>
      isLossless(failover) ||
      lostWrites.some((each) => each.volume === volume && each.toMs === toMs)
        ? {}
        : { lostWrites: [...lostWrites, { volume, fromMs, toMs, keepsConfirmed }] },
    );
    reviewHost(review, formerId);
  } else if (before && before.nodeId !== nodeId) {
    const isUndone = before.failover?.nodeId === nodeId && before.failover.unusedSnapshot !== "";
    const id = incidentOf(isUndone ? nodeId : before.nodeId)?.id ?? "";
    book.note(id, nowMs, `${volume} is ${isUndone ? "back" : "now"} on ${host}`);
    if (isUndone)
      book.change(id, ({ lostWrites }) => ({
        lostWrites: lostWrites.filter((each) => each.volume !== volume),
      }));
  }
}

function openForHost(review: Review, nodeId: string, fault: HostFault): Incident | undefined {
  const { tx, book, lostLeader } = review;
  const startMs = Math.min(
    fault.startMs,
    review.missingSinceMs(nodeId) ?? Infinity,
    lostLeader?.nodeId === nodeId ? lostLeader.atMs : Infinity,
  );
  const incident = book.open(fault.kind, nodeId, startMs, fault.cause);
  if (!incident) return undefined;
  const tasks = tx.tasks
    .onNode(nodeId)
    .filter((each) => isLive(each) || reachedAtMs(each) > startMs);
  const serviceIds = new Set(tasks.map(({ serviceId }) => serviceId));
  book.change(incident.id, () => ({ sites: review.sitesOf(serviceIds) }));
  // A service often fails before its host is found to be the cause.
  const isConsequence = (other: Incident): boolean => {
    const service = tx.services.get(other.subjectId);
    if (!service || other.kind !== "service" || other.startMs < startMs - START_ERROR_MS)
      return false;
    return [service, ...review.dependenciesOf(service)].some(({ id }) => serviceIds.has(id));
  };
  for (const other of book.filter(isConsequence)) {
    book.change(incident.id, (own) => ({
      startMs: Math.min(own.startMs, other.startMs),
      outages: [...own.outages, ...other.outages],
      steps: [...own.steps, ...other.steps],
      requests: other.requests ? addRequests(other.requests, own.requests) : own.requests,
    }));
    book.remove(other.id);
  }
  return incident;
}
