import { listNames } from "../../../base/text.ts";
import { enforcedLease } from "../../board/outages/leaderless.ts";
import { serviceName } from "../../board/rows.ts";
import type { TaskLease } from "../../../model/generated/types.ts";
import type { Review } from "./review.ts";

export interface LeaderlessTime {
  readonly startMs: number;
  readonly electedMs: number;
  readonly isForced: boolean;
}

/** A closed gate changes no task, so the outages are derived from the leases that ran out. */
export function recordLeaderless(
  { tx, book, sitesOf }: Review,
  { startMs, electedMs, isForced }: LeaderlessTime,
  leaseOf: (taskId: string) => TaskLease | undefined,
): void {
  const cause = "The cluster had no leader: too many managers were off or unreachable";
  const incident = book.open("managers", "", startMs, cause);
  if (!incident) return;
  const endMs = Math.round(electedMs);
  const step = isForced ? "Recovered by force, with a single manager" : "Elected a leader";
  book.note(incident.id, endMs, step);
  const outages = tx.services.all().flatMap((service) => {
    const expiredMs = incident.startMs + (enforcedLease(tx, service, leaseOf)?.leaseMs ?? Infinity);
    if (expiredMs >= endMs) return [];
    return { serviceId: service.id, name: serviceName(service), startMs: expiredMs, endMs };
  });
  if (outages.length === 0 || incident.outages.length > 0) return;
  const sites = sitesOf(new Set(outages.map(({ serviceId }) => serviceId)));
  book.change(incident.id, () => ({ outages, sites }));
  const names = listNames(outages.map(({ name }) => name));
  book.note(
    incident.id,
    endMs,
    `${names} had stopped answering, so that no second copy could write`,
  );
}
