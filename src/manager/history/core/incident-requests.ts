import { addRequests } from "../../../model/board/traffic.ts";
import type { SiteTraffic, Visits } from "../../../model/generated/types.ts";
import type { IncidentBook } from "./incident-book.ts";
import { reaches } from "./review.ts";

/** The error of an incident's estimated start and end, and of the nodes' clocks. */
const MARGIN_MS = 10_000;
/** An incident may be opened this long after its first request, as for a slow move. */
const UNCLAIMED_MS = 120_000;
const MAX_PENDING = 20_000;

/** Adds the requests that waited or failed to the incident of their site. */
export class RequestCounts {
  #pending: (Visits & { readonly site: string })[] = [];

  add(parts: readonly SiteTraffic[]): void {
    for (const { name: site, visits } of parts) {
      for (const each of visits) {
        if (each.waits + each.failures > 0 && this.#pending.length < MAX_PENDING)
          this.#pending.push({ ...each, site });
      }
    }
  }

  /** Returns true if an incident has changed. */
  assign(book: IncidentBook, nowMs: number): boolean {
    const pending = this.#pending;
    this.#pending = [];
    let hasChanged = false;
    for (const [site, own] of Map.groupBy(pending, (each) => each.site)) {
      const incidents = book.filter(({ sites }) => sites.includes(site));
      const byIncident = Map.groupBy(own, ({ atMs, longestWaitMs }) => {
        // A request is counted at its end, which may follow the incident's.
        const overlapping = incidents.filter(
          (each) =>
            each.startMs - MARGIN_MS <= atMs && reaches(each, atMs - longestWaitMs - MARGIN_MS),
        );
        return overlapping.findLast(({ startMs }) => startMs <= atMs) ?? overlapping[0];
      });
      for (const [incident, visits] of byIncident) {
        if (incident)
          book.change(incident.id, ({ requests }) => ({
            requests: visits.reduce((sum, each) => addRequests(each, sum), requests),
          }));
        else
          this.#pending.push(...visits.filter(({ atMs }) => Math.abs(nowMs - atMs) < UNCLAIMED_MS));
        hasChanged ||= incident !== undefined;
      }
    }
    return hasChanged;
  }
}
