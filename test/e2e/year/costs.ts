import type { IncidentJson } from "../../../src/api/json/incident-json.ts";
import { groupBy } from "../../../src/base/object/group-by.ts";
import {
  SITES,
  VOLUMES,
  type Allowance,
  type Evidence,
  type Span,
  type Visit,
} from "./evidence.ts";

/** A page that takes this long is slow, but no outage. */
export const SLOW_PAGE_SECONDS = 10;
/** Time for the proxies to hear of the leader's decision. */
const SPREAD_MS = 500;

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
  const times = lostOrders(evidence).map(({ endMs }) => endMs);
  const lossMs = Math.max(...times) - Math.min(...times);
  const limit = outageSeconds ?? SLOW_PAGE_SECONDS;
  const failed = excessFailures(evidence.visits, evidence.allowance, evidence.survey.incidents);
  return [
    failed.length > 0 && `${failed.length} requests failed, first ${failureText(failed[0]!)}`,
    waitMs > limit * 1000 && `a visitor waited ${secondsText(waitMs)}, and the limit is ${limit} s`,
    lost > 0 &&
      lossMs >= (lossSeconds ?? 0) * 1000 &&
      `${lost} confirmed orders of ${secondsText(lossMs)} are lost`,
  ].filter((text) => text !== false);
}

/** Returns the failed ones of one event's `visits`, except those that it may cost. */
export function excessFailures(
  visits: readonly Visit[],
  { failures }: Allowance,
  incidents: readonly IncidentJson[],
): readonly Visit[] {
  if (failures === "any") return [];
  const failed = visits.filter((visit) => !isServed(visit));
  if (failures === undefined) return failed;
  const downMs = incidents
    .flatMap(({ Steps }) => Steps)
    .filter(({ Text }) => /^Marked \S+ as down/.test(Text))
    .map(({ Time }) => Date.parse(Time))
    .filter((atMs) => atMs >= (visits[0]?.startMs ?? 0));
  const lateMs = downMs.length > 0 ? Math.min(...downMs) + SPREAD_MS : 0;
  return failed.filter(({ isOrder, startMs }) => !isOrder || startMs >= lateMs);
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

/** Returns the missing orders that no undo has given up. An undo must also keep to its own report. */
export function lostOrders(evidence: Evidence): readonly Visit[] {
  const rewinds = reportedLosses(evidence, "rewinds");
  return missingOrders(evidence).filter(
    (order) =>
      !isWithin(evidence.undos, order) || (rewinds.length > 0 && !isWithin(rewinds, order)),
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
  return Object.values(SITES).flatMap((site) => {
    const own = visits.filter((visit) => visit.site === site);
    const answers = own.filter(isServed).toSorted((left, right) => left.endMs - right.endMs);
    const outages: Outage[] = [];
    for (const { startMs } of own) {
      if (startMs < (outages.at(-1)?.endMs ?? 0)) continue;
      const next = answers.find((answer) => answer.endMs >= startMs);
      outages.push({ site, startMs, endMs: next?.endMs ?? endMs });
    }
    return outages;
  });
}

/** Returns the spans in which all pages of a site failed through one host, or all its orders. */
function partialOutages(visits: readonly Visit[]): readonly Span[] {
  const lanes = groupBy(visits, ({ site, host, isOrder }) => [site, host, isOrder].join());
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
