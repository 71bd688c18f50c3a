import type { IncidentJson } from "../../../src/api/json/incident-json.ts";
import {
  SLOW_PAGE_SECONDS,
  isServed,
  lengthOf,
  outagesOf,
  overlaps,
  secondsText,
  spanOf,
  type Outage,
} from "./costs.ts";
import { SITES, type Evidence, type Span, type Visit } from "./evidence.ts";

/** Skein must notice within this time that a site has failed, or works again. */
export const NOTICE_MS = 30_000;
/** A site may be called working this long before a visitor happens to get its first page. */
const START_MS = 4000;
/** A visit that takes longer supports a report of trouble. */
const PROMPT_MS = 2000;
/** With fewer, the visitors may have missed a short outage. */
const MIN_WITNESSES = 10;

/** Describes each statement of Skein's that the visitors contradict, and each one that is missing. */
export function untruths(evidence: Evidence): readonly string[] {
  return [exitStatuses, releases, omittedSites, statuses, alerts, incidents, waits].flatMap(
    (check) => check(evidence),
  );
}

function exitStatuses({ deployments, visits }: Evidence): readonly string[] {
  return deployments.flatMap(({ site, version, code, startMs, endMs }) => {
    const later = visits.filter((each) => each.site === site && each.startMs >= startMs);
    const during = later.filter((each) => each.startMs <= endMs);
    // A change of a label can end between two visits.
    const witnesses = during.length > 0 ? during : later.slice(0, 1);
    const isLive = witnesses.some((each) => each.version === version);
    if (isLive === (code === 0)) return [];
    return `up exited with ${code}, but ${site} ${isLive ? "serves" : "does not serve"} its release`;
  });
}

function releases({ visits, versions, previews }: Evidence): readonly string[] {
  return Object.entries(versions).flatMap(([site, wanted]) => {
    const served = visits.flatMap((each) => (each.site === site ? (each.version ?? []) : []));
    if (served.some((version) => previews.includes(version)))
      return `a preview answered at ${site}`;
    return served.at(-1) === wanted ? [] : `${site} serves version ${served.at(-1)}, not ${wanted}`;
  });
}

function omittedSites({ versions, survey: { status } }: Evidence): readonly string[] {
  return Object.keys(versions)
    .filter((site) => !status.sites.some(({ name }) => name === site))
    .map((site) => `status exited with ${status.code}, and omitted ${site}`);
}

function statuses(step: Evidence): readonly string[] {
  const evidence = { ...step, visits: [...step.earlierVisits, ...step.visits] };
  const outages = outagesOf(evidence);
  return [...evidence.statuses, evidence.survey.status].flatMap((status) =>
    Object.values(SITES).flatMap((site) => {
      const recent = { startMs: status.startMs - NOTICE_MS, endMs: status.endMs };
      const state = status.sites.find(({ name }) => name === site)?.state;
      const isDead = outages.some(
        (each) =>
          each.site === site &&
          each.startMs <= recent.startMs &&
          each.endMs > recent.endMs + START_MS,
      );
      if (isDead && (state === "working" || status.code === 0))
        return `status found nothing wrong with ${site} after ${secondsText(NOTICE_MS)} without an answer`;
      // An outage can begin between two visits.
      if (
        state === "failing" &&
        wasFine(evidence, site, { ...recent, endMs: recent.endMs + PROMPT_MS })
      )
        return `status called ${site} failing after ${secondsText(NOTICE_MS)} without a failure`;
      return [];
    }),
  );
}

function alerts(evidence: Evidence): readonly string[] {
  const { alerts: posts, allowance, visits } = evidence;
  const isSmooth = visits.every(
    (visit) => isServed(visit) && lengthOf(visit) <= SLOW_PAGE_SECONDS * 1000,
  );
  if (!allowance.alerts && isSmooth) return posts.map(({ title }) => `a false alarm: ${title}`);
  // An interruption that the operator has ordered needs no alert while it keeps to its limit.
  const expectedMs = allowance.alerts ? 0 : (allowance.outageSeconds ?? 0) * 1000;
  return longOutages(evidence)
    .filter((outage) => lengthOf(outage) > expectedMs)
    .filter(({ endMs }) => !posts.some(({ atMs }) => atMs <= endMs))
    .map((outage) => `no alert, but ${outage.site} was away for ${secondsText(lengthOf(outage))}`);
}

function incidents(evidence: Evidence): readonly string[] {
  const recorded = evidence.survey.incidents.flatMap(({ Sites, Start, End, Cause }) =>
    Sites.map((site) => ({ site, cause: Cause, ...spanOf(Start, End) })),
  );
  const unrecorded = longOutages(evidence).filter(
    (outage) => !recorded.some((each) => each.site === outage.site && overlaps(each, outage)),
  );
  const invented = recorded.filter(({ site, startMs, endMs }) =>
    startMs >= evidence.startMs
      ? wasFine(evidence, site, { startMs, endMs })
      : wasFine(evidence, site, { startMs: evidence.startMs + NOTICE_MS, endMs }),
  );
  return [
    ...unrecorded.map(
      (each) => `no incident, but ${each.site} was away for ${secondsText(lengthOf(each))}`,
    ),
    ...invented.map(({ site, cause }) => `${site} served every visitor in the incident "${cause}"`),
  ];
}

function waits({ visits, survey }: Evidence): readonly string[] {
  return uncountedWaits(visits, survey.incidents);
}

export function uncountedWaits(
  visits: readonly Visit[],
  recorded: readonly IncidentJson[],
): readonly string[] {
  return visits
    .filter((visit) => isServed(visit) && lengthOf(visit) > NOTICE_MS)
    .flatMap((visit) => {
      const own = recorded.filter(({ Start, End }) => overlaps(spanOf(Start, End), visit));
      if (!own[0] || own.some(({ Requests }) => (Requests?.Waited ?? 0) > 0)) return [];
      return `visitors waited, but the incident "${own[0].Cause}" counts none`;
    });
}

/** Returns the outages that Skein must report. A long wait is one, even while other visitors are served. */
function longOutages(evidence: Evidence): readonly Outage[] {
  const isLong = (span: Span): boolean => lengthOf(span) > NOTICE_MS;
  const outages: Outage[] = outagesOf(evidence).filter(isLong);
  for (const visit of evidence.visits.filter(isServed).filter(isLong))
    if (!outages.some((each) => each.site === visit.site && overlaps(each, visit)))
      outages.push(visit);
  return outages;
}

function wasFine({ visits }: Evidence, site: string, span: Span): boolean {
  const witnesses = visits.filter((visit) => visit.site === site && overlaps(visit, span));
  return (
    witnesses.length >= MIN_WITNESSES &&
    witnesses.every((visit) => isServed(visit) && lengthOf(visit) < PROMPT_MS)
  );
}
