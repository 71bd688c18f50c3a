import type { IncidentJson } from "../../../src/api/json/incident-json.ts";
import { falseAlarms, missingAlerts } from "./alerts.ts";
import {
  NOTICE_MS,
  PROMPT_MS,
  isPrompt,
  isServed,
  lengthOf,
  longOutages,
  lostHosts,
  outagesOf,
  overlaps,
  secondsText,
  spanOf,
} from "./costs.ts";
import { SITES, type Evidence, type Span, type Visit } from "./evidence.ts";

/** A site may be called working this long before a visitor happens to get its first page. */
const START_MS = 4000;
/** With fewer, the visitors may have missed a short outage. */
const MIN_WITNESSES = 10;

/** Describes each statement of Skein's that the visitors contradict, and each one that is missing. */
export function untruths(evidence: Evidence): readonly string[] {
  return [
    exitStatuses,
    releases,
    omittedSites,
    statuses,
    falseAlarms,
    missingAlerts,
    incidents,
    hostIncidents,
    waits,
  ].flatMap((check) => check(evidence));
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

function hostIncidents(evidence: Evidence): readonly string[] {
  const { allowance, visits, survey } = evidence;
  if (allowance.hostLoss === "announced" && visits.every(isPrompt)) return [];
  return lostHosts(evidence)
    .filter(
      (loss) =>
        !survey.incidents.some(
          ({ Kind, Cause, Steps, Start, End }) =>
            Kind.endsWith("host") &&
            [Cause, ...Steps.map(({ Text }) => Text)].some((text) => text.includes(loss.host)) &&
            overlaps(spanOf(Start, End), loss),
        ),
    )
    .map(({ host }) => `no incident names the lost host ${host}`);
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

function wasFine({ visits }: Evidence, site: string, span: Span): boolean {
  const witnesses = visits.filter((visit) => visit.site === site && overlaps(visit, span));
  return witnesses.length >= MIN_WITNESSES && witnesses.every(isPrompt);
}
