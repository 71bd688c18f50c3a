import { isServed, overlaps } from "./costs.ts";
import { SITES, type Absence, type Visit } from "./evidence.ts";

/** A host joins the entry list this long after its return, and must serve by then. */
const RETURN_MS = 60_000;

/** Extends an absence until the host has given a good answer for each site. A request may wait for that. */
export function untilServing(absence: Absence, visits: readonly Visit[]): Absence {
  const later = visits.filter(
    (visit) => visit.host === absence.host && visit.startMs >= absence.endMs && isServed(visit),
  );
  const firsts = Object.values(SITES).map((site) =>
    Math.min(...later.filter((visit) => visit.site === site).map(({ endMs }) => endMs)),
  );
  return { ...absence, endMs: Math.min(Math.max(...firsts), absence.endMs + RETURN_MS) };
}

/** DNS would lead around an absent host. A drained one must answer each connection that it accepts. */
export function isExcused(
  visit: Pick<Visit, "host" | "startMs" | "endMs" | "error">,
  absences: readonly Absence[],
): boolean {
  return absences.some(
    (absence) =>
      absence.host === visit.host &&
      overlaps(absence, visit) &&
      (!absence.isDrain || visit.error?.includes("ECONNREFUSED")),
  );
}
