import { MAYBE_SAVED } from "../../../src/features/proxy/core/plan/caddy-pages.ts";
import {
  SITES,
  VOLUMES,
  type Absence,
  type Allowance,
  type Evidence,
  type Span,
  type Visit,
} from "./evidence.ts";

/** A page that takes this long is slow, but no outage. */
export const SLOW_PAGE_SECONDS = 10;
/** Skein must notice within this time that a site has failed, or works again. */
export const NOTICE_MS = 30_000;
/** A visit that takes longer supports a report of trouble. */
export const PROMPT_MS = 2000;
/** Three missed heartbeats, an election, and the way of the leader's decision to the proxies. */
const EARLY_MS = 5000;

export interface Costs {
  readonly requests: number;
  readonly failed: number;
  readonly waitMs: number;
  readonly lost: number;
  /** Writes that an ordered undo gave up. */
  readonly undone: number;
  readonly alerts: number;
  readonly repairs: number;
}

export interface Outage extends Span {
  readonly site: string;
}

export function costsOf(evidence: Evidence): Costs {
  const { visits, alerts, repairs } = evidence;
  const served = visits.filter(isServed);
  const lost = lostOrders(evidence).length;
  return {
    requests: visits.length,
    failed: visits.length - served.length,
    waitMs: Math.max(
      0,
      ...[...served, ...outagesOf(evidence), ...partialOutages(visits)].map(lengthOf),
    ),
    lost,
    undone: missingOrders(evidence).length - lost,
    alerts: alerts.length,
    repairs: repairs.length,
  };
}

/** Describes each cost above the event's allowance. */
export function excessCosts(evidence: Evidence): readonly string[] {
  const { outageSeconds, lossSeconds } = evidence.allowance;
  const { waitMs, lost } = costsOf(evidence);
  const times = lostOrders(evidence).map((order) => writtenByMs(order, evidence.absences ?? []));
  const lossMs = Math.max(...times) - Math.min(...times);
  const limit = outageSeconds ?? SLOW_PAGE_SECONDS;
  const failed = excessFailures(evidence.visits, evidence.allowance, evidence.absences ?? []);
  return [
    failed.length > 0 && `${failed.length} requests failed, first ${failureText(failed[0]!)}`,
    waitMs > limit * 1000 && `a visitor waited ${secondsText(waitMs)}, and the limit is ${limit} s`,
    lost > 0 &&
      lossMs >= (lossSeconds ?? 0) * 1000 &&
      `${lost} confirmed orders of ${secondsText(lossMs)} are lost`,
  ].filter((text) => text !== false);
}

/** A paused host delivers the confirmation of an earlier write only when it returns. */
function writtenByMs({ host, startMs, endMs }: Visit, absences: readonly Absence[]): number {
  const next = absences.filter((absence) => absence.host === host && absence.startMs >= startMs);
  return Math.min(endMs, ...next.map((absence) => absence.startMs));
}

/** Returns the failed ones of one event's `visits`, except those that it may cost. */
export function excessFailures(
  visits: readonly Visit[],
  { failures }: Allowance,
  absences: readonly Span[],
): readonly Visit[] {
  if (failures === "any") return [];
  const failed = visits.filter((visit) => !isServed(visit));
  if (failures === undefined) return failed;
  if (failures === "held forms") return failed.filter((visit) => !isHeldForm(visit, visits));
  if (failures === "as without waiting")
    return [...Map.groupBy(failed, ({ site }) => site)].flatMap(([site, own]) =>
      own.slice(countWhileAway(visits.filter((visit) => visit.site === site))),
    );
  const early = absences.map(({ startMs }) => ({ startMs, endMs: startMs + EARLY_MS }));
  return failed.filter((visit) => !visit.isOrder || !isWithin(early, visit));
}

/** Its reply must say that the write may be lost, and it must have begun as its site went away. */
function isHeldForm(form: Visit, visits: readonly Visit[]): boolean {
  const own = visits.filter(({ site }) => site === form.site);
  const stop = gapsOf(own, Infinity).find(
    (gap) => lengthOf(gap) >= PROMPT_MS && overlaps(gap, form),
  );
  const isWarned = form.isOrder && form.error === `504 ${MAYBE_SAVED}`;
  return isWarned && stop !== undefined && form.startMs < stop.startMs + PROMPT_MS;
}

/**
 * Counts one site's visits that began while it was away: it gave no good answer for `PROMPT_MS`.
 * A broken backend may take only the pages away.
 */
function countWhileAway(visits: readonly Visit[]): number {
  const pages = visits.filter(({ isOrder }) => !isOrder);
  const begun = [visits, pages].flatMap((lane) => {
    const away = gapsOf(lane, Infinity).filter((gap) => lengthOf(gap) >= PROMPT_MS);
    return lane.filter(({ startMs }) => isWithin(away, { startMs, endMs: startMs }));
  });
  return new Set(begun).size;
}

export function failureText(visit: Visit): string {
  const { isOrder, site, host, startMs, error } = visit;
  const time = new Date(startMs).toISOString();
  return `${isOrder ? "a form" : "a page"} of ${site} through ${host} at ${time}, after ${secondsText(lengthOf(visit))}: ${error}`;
}

export function missingOrders({ orders, stock }: Evidence): readonly Visit[] {
  const kept = new Set(stock.rows.map(({ id }) => id));
  return orders.filter(({ id }) => !kept.has(id));
}

/** Returns the missing orders that no undo has given up. An undo must also report them. */
export function lostOrders(evidence: Evidence): readonly Visit[] {
  const rewinds = reportedLosses(evidence, "rewinds");
  return missingOrders(evidence).filter(
    (order) => !isWithin(evidence.undos, order) || !isWithin(rewinds, order),
  );
}

/** Returns the times whose writes the database has lost in this step, according to `incidents`. */
export function reportedLosses(evidence: Evidence, by: "rewinds" | "failovers"): readonly Span[] {
  return evidence.survey.incidents
    .filter(({ Kind }) => (Kind === "maintenance") === (by === "rewinds"))
    .flatMap(({ LostWrites }) => LostWrites)
    .filter(({ Volume }) => Volume === VOLUMES[0])
    .map(({ From, To }) => spanOf(From, To))
    .filter((loss) => overlaps(loss, evidence));
}

/** Returns the spans from a request to its site's next good answer, to any visitor. */
export function outagesOf({ visits, endMs }: Evidence): readonly Outage[] {
  return Object.values(SITES).flatMap((site) =>
    gapsOf(
      visits.filter((visit) => visit.site === site),
      endMs,
    ).map((gap) => ({ site, ...gap })),
  );
}

/** A gap without a later good answer lasts until `endMs`. */
function gapsOf(visits: readonly Visit[], endMs: number): readonly Span[] {
  const answers = visits
    .filter(isServed)
    .map((visit) => visit.endMs)
    .toSorted((left, right) => left - right);
  const gaps: Span[] = [];
  let next = 0;
  for (const { startMs } of visits) {
    if (startMs < (gaps.at(-1)?.endMs ?? 0)) continue;
    while ((answers[next] ?? Infinity) < startMs) next++;
    gaps.push({ startMs, endMs: answers[next] ?? endMs });
  }
  return gaps;
}

/** Returns the outages that Skein must report. A long wait is one, even while other visitors are served. */
export function longOutages(evidence: Evidence): readonly Outage[] {
  const isLong = (span: Span): boolean => lengthOf(span) > NOTICE_MS;
  const outages: Outage[] = outagesOf(evidence).filter(isLong);
  for (const visit of evidence.visits.filter(isServed).filter(isLong))
    if (!outages.some((each) => each.site === visit.site && overlaps(each, visit)))
      outages.push(visit);
  return outages;
}

/** Returns the absences that Skein must report, however short. Without a record of them, any host will do. */
export function lostHosts({ allowance, absences, startMs, endMs }: Evidence): readonly Absence[] {
  return allowance.hostLoss ? (absences ?? [{ host: "", startMs, endMs }]) : [];
}

/** Returns the spans in which all pages of a site failed through one host, or all its orders. */
function partialOutages(visits: readonly Visit[]): readonly Span[] {
  const lanes = Map.groupBy(visits, ({ site, host, isOrder }) => [site, host, isOrder].join());
  return [...lanes.values()].flatMap((lane) => {
    let first: Visit | undefined;
    return lane.flatMap((visit) => {
      first = isServed(visit) ? undefined : (first ?? visit);
      return first ? { startMs: first.startMs, endMs: visit.startMs } : [];
    });
  });
}

export function isWithin(spans: readonly Span[], visit: Span): boolean {
  return spans.some((span) => overlaps(span, visit));
}

export function isServed({ error }: Visit): boolean {
  return error === undefined;
}

export function isPrompt(visit: Visit): boolean {
  return isServed(visit) && lengthOf(visit) < PROMPT_MS;
}

export function overlaps(one: Span, other: Span): boolean {
  return one.startMs <= other.endMs && other.startMs <= one.endMs;
}

export function lengthOf({ startMs, endMs }: Span): number {
  return endMs - startMs;
}

/** Reads two times of an incident. An open one has no end. */
export function spanOf(start: string, end: string): Span {
  return { startMs: Date.parse(start), endMs: end === "" ? Infinity : Date.parse(end) };
}

export function secondsText(ms: number): string {
  return `${Math.ceil(ms / 1000)} s`;
}
