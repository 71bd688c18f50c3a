// People read a chat, so it gets outages of sites in place of their causes, and other problems only if they last.

import { listNames, textBefore } from "../../base/text.ts";
import { NO_LEADER_KEY } from "../../manager/board/problems/cluster-problems.ts";
import { NEWER_IMAGES_KEY } from "../../manager/board/problems/newer-images.ts";
import { isFailoverKey } from "../../manager/board/problems/standby-problems.ts";
import type { BoardSite, Problem, Summary } from "../../model/board/messages.ts";
import { adviceLines, affects, failingSites } from "../../model/board/problem-text.ts";
import { ageText } from "../../model/board/text.ts";
import type { Incident } from "../../model/generated/types.ts";
import { FAILOVER_PATIENCE_MS } from "../../model/node/timers.ts";
import { siteStateText } from "../../model/board/site-state.ts";

/** A good update may stop a site for this long. */
const RESTART_MS = 30_000;
/** Lets the outage of a site show first. */
const FAILURE_MS = 60_000;
/** Outlasts a reboot. */
export const LASTING_MS = 5 * 60_000;

const SITE = "site/";
const PAST_OUTAGE = "past-outage/";
/** These lists have the first parts of keys. */
const DATA_DANGERS = [
  "backup",
  "disk",
  "removed",
  "standby",
  "survivor",
  "twin",
  "volume",
  "volume-risk",
  "writer",
];
const WARNINGS = ["canary", "certificate-expiry", "proxy", "renewal", "scaling", "shared-node"];

/** A problem with the rules for posting it. */
export interface Topic extends Problem {
  /** How long it must last, if longer than any problem. */
  readonly waitMs?: number;
  readonly isDaily?: boolean;
  /** It is posted again for each new value. */
  readonly stage?: string | undefined;
  /** Keys of the topics whose post makes this one unnecessary for `LASTING_MS`. */
  readonly coveredBy?: readonly string[];
}

export type Findings = Pick<Summary, "problems" | "sites" | "outages">;

export function siteIn(key: string): string | undefined {
  return key.startsWith(SITE) ? key.slice(SITE.length) : undefined;
}

/** True for a topic that has no end to post. */
export function isPastEvent(key: string): boolean {
  return isFailoverKey(key) || key.startsWith(PAST_OUTAGE) || key === NEWER_IMAGES_KEY;
}

export function chatTopics(findings: Findings): readonly Topic[] {
  const { problems } = findings;
  const failing = failingSites(findings).map((site) => ({
    site,
    causes: causesOf(site, findings),
  }));
  return [
    ...failing.map(({ site, causes }) => siteTopic(site, causes, findings)),
    ...problems.map((problem) => ({
      ...problemTopic(problem, findings),
      coveredBy: failing.flatMap(({ site, causes }) =>
        causes.includes(problem) && !isDataDanger(problem) ? SITE + site.name : [],
      ),
    })),
  ];
}

function causesOf(site: BoardSite, { problems, outages = [] }: Findings): readonly Problem[] {
  const { serviceIds, isRoute } = site;
  const hostIds = outages.flatMap((each) =>
    serviceIds.includes(each.serviceId) ? each.nodeId : [],
  );
  return problems.filter((problem) => {
    const kind = kindOf(problem);
    if (WARNINGS.includes(kind) && problem.tone !== "failed") return false;
    const isHostFault = ["down", "held", "sick"].includes(kind);
    return (
      serviceIds.some((id) => affects(problem, id)) ||
      (isHostFault && hostIds.some((id) => problem.nodeIds?.includes(id))) ||
      (isRoute && kind === "proxy")
    );
  });
}

function siteTopic(site: BoardSite, causes: readonly Problem[], { outages = [] }: Findings): Topic {
  const own = outages.filter(({ serviceId }) => site.serviceIds.includes(serviceId));
  // A restart loop alternates between a failure and a start.
  const isAutomatic =
    own.length > 0 &&
    own.every((each) => each.isAutomatic) &&
    !causes.some((each) => kindOf(each) === "failing" && own.every(({ nodeId }) => nodeId === ""));
  const steps = causes.flatMap((each) => [
    ...(kindOf(each) === "errors" || site.detail === each.detail
      ? []
      : [`${each.title}. ${each.detail}`]),
    ...adviceLines(each, ""),
  ]);
  return {
    key: SITE + site.name,
    tone: "failed",
    title: `${site.name} is ${siteStateText(site)}`,
    detail: site.detail,
    ...(!isAutomatic && { stage: "needs a command", advice: steps.join("\n") }),
    ...(causes.length === 0 && { waitMs: RESTART_MS }),
    isPlanned: causes.length > 0 && causes.every(({ isPlanned }) => isPlanned),
    isDaily: causes.some(endangersData),
  };
}

function problemTopic(problem: Problem, { sites = [], outages = [] }: Findings): Topic {
  if (problem.key === NO_LEADER_KEY) return noLeaderTopic(problem, sites);
  if (isPastEvent(problem.key)) return problem;
  // The title changes when a late copy turns out to be missing or damaged.
  if (kindOf(problem) === "standby")
    return { ...problem, waitMs: LASTING_MS, isDaily: true, stage: problem.title };
  const hasFailed =
    problem.tone === "failed" || outages.some(({ serviceId }) => affects(problem, serviceId));
  return {
    ...problem,
    waitMs: hasFailed || isDataDanger(problem) ? FAILURE_MS : LASTING_MS,
    isDaily: endangersData(problem),
    stage: hasFailed ? "failed" : undefined,
  };
}

/** Offers no recovery: this manager cannot know whether the others have a leader. */
function noLeaderTopic({ key, tone, title, detail }: Problem, sites: readonly BoardSite[]): Topic {
  const names = sites.flatMap((site) => (site.detail === "" || site.isPreview ? [] : site.name));
  return {
    key,
    tone,
    title: names.length > 0 ? `${listNames(names)} may be failing, because ${title}` : title,
    detail,
    advice: "The other managers may still have a leader. To find out, and for the steps to take:",
    command: "skein status",
    waitMs: names.length > 0 ? FAILOVER_PATIENCE_MS : FAILURE_MS,
  };
}

/** Managers that were off or offline could not post an outage while it lasted. */
export function pastOutages(incidents: readonly Incident[], wallMs: number): readonly Topic[] {
  return incidents.flatMap(({ id, kind, cause, sites, outages, endMs }) => {
    const agoMs = endMs === 0 ? 0 : wallMs - endMs;
    if (kind !== "managers" || sites.length === 0 || agoMs > LASTING_MS - FAILURE_MS) return [];
    const lastedMs = endMs - Math.min(endMs, ...outages.map(({ startMs }) => startMs));
    return {
      key: PAST_OUTAGE + id,
      tone: "failed",
      title: `${listNames(sites)} failed for about ${ageText(lastedMs)}`,
      detail: `${cause}. It has one again.`,
      // The incident continues if a host then reports dead containers.
      waitMs: agoMs < RESTART_MS ? Infinity : 0,
      coveredBy: [NO_LEADER_KEY, ...sites.map((name) => SITE + name)],
    };
  });
}

function endangersData(problem: Problem): boolean {
  return [problem, ...(problem.consequences ?? [])].some(isDataDanger);
}

function isDataDanger(problem: Pick<Problem, "key">): boolean {
  return DATA_DANGERS.includes(kindOf(problem));
}

function kindOf({ key }: Pick<Problem, "key">): string {
  return textBefore(key, "/");
}
