// The first sentences of the board and of `status`: what visitors get, and what Skein does about it.

import { listNames } from "../../../base/text.ts";
import type { BoardOutage, BoardSite, Problem, Summary } from "../../../model/board/messages.ts";
import { NOT_CHECKED, siteStateText, AWAY } from "../../../model/board/site-state.ts";
import { capitalized, compareNames, counted, spelled } from "../../../model/board/text.ts";
import { presenceOf } from "../../../model/node/condition.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { routeName } from "../../../model/proxy/routes.ts";
import { brokenRouteKey } from "../../../model/proxy/status-text.ts";
import { isServing } from "../../orchestrator/task-order.ts";
import { concernsPreview, isPreviewService } from "../problems/preview-problems.ts";
import { releaseAdvice } from "../problems/release-problems.ts";
import { isFailoverKey } from "../problems/standby-problems.ts";
import { serviceName } from "../rows.ts";
import type { Situation } from "../situation.ts";
import { judgeSites, type SiteVerdict } from "../../orchestrator/health/judge-sites.ts";
import { outlookOf } from "./outlook.ts";
import { outageOf, type Outage } from "../../orchestrator/health/service-outage.ts";

const MAX_NAMED = 2;
const REQUESTS_WAIT = "Requests wait for up to a minute instead of failing.";

type Lead = Pick<Summary, "headline" | "outlook" | "sites" | "outages" | "problems">;

/** The previews' sites are listed, but the sentences and `problems` leave them out. */
export function leadOf(
  situation: Situation,
  problems: readonly Problem[],
): Lead & Required<Pick<Summary, "notices">> {
  const verdicts = judgeSites(situation.tx, situation.facts);
  const causes = [
    ...verdicts.filter(({ state }) => state === "failing").flatMap(rootCauses),
    ...hostOutages(situation),
  ].filter(({ service }) => !isPreviewService(service));
  const outages = [...new Map(causes.map((each) => [each.service.id, each])).values()]
    .map((each) => describe(situation, each))
    .sort((left, right) => Number(left.isAutomatic) - Number(right.isAutomatic));
  const broken = brokenRoutes(situation);
  const sites = verdicts.map((each) => siteOf(situation, each, broken.get(each.name)));
  const regular = sites.filter(({ isPreview }) => !isPreview);
  const isBroken = [...broken.keys()].some(
    (name) => !sites.some((site) => site.isPreview && site.name === name),
  );
  const isAutomatic = outages.length > 0 && !isBroken && outages.every((each) => each.isAutomatic);
  const canWait = ({ key, serviceId = "" }: Problem): boolean =>
    causes.some(({ nodeId }) => key === `down/${nodeId}`) ||
    regular.some(({ state, serviceIds }) => state === "failing" && serviceIds.includes(serviceId));
  const errors = verdicts
    .filter(({ name }) => !broken.has(name))
    .flatMap((each) => errorProblems(situation, each));
  const all = Map.groupBy([...errors, ...problems], (each) => concernsPreview(situation, each));
  const notices = (all.get(true) ?? []).map((each) => ({ ...each, isPreview: true }));
  const marked = (all.get(false) ?? []).map((each) =>
    isAutomatic && canWait(each) ? { ...each, canWait: true } : each,
  );
  const text = leadText(regular, outages, marked, isAutomatic);
  const outlook = [text.outlook, awaitedText(situation)].filter(Boolean).join(" ");
  return { ...text, outlook, sites, outages, problems: marked, notices };
}

/** After an election or a recovery, the tasks of a dead host count as running until it is down. */
function awaitedText({ tx }: Situation): string {
  const awaited = tx.nodes
    .all()
    .filter((node) => presenceOf(node) === "awaited" && tx.tasks.onNode(node.id).some(isServing));
  if (awaited.length === 0) return "";
  const names = listNames(awaited.map(displayName).sort(compareNames));
  return `This may be out of date: the leader has no report from ${names} yet.`;
}

/** No task or node explains such a failure, and alerts post only problems. */
function errorProblems(
  situation: Situation,
  { name, service, outages }: SiteVerdict,
): readonly Problem[] {
  if (outages.at(-1)?.cause !== "errors") return [];
  return [
    {
      key: `errors/${name}`,
      tone: "failed",
      title: `Requests to ${name} fail`,
      detail: outages.map(({ text }) => `${text}.`).join(" "),
      advice: `${releaseAdvice(situation, service)} The log may name the cause:`.trim(),
      command: `skein logs ${serviceName(service)}`,
      serviceId: service.id,
    },
  ];
}

export function leadText(
  sites: readonly BoardSite[],
  outages: readonly BoardOutage[],
  problems: readonly Problem[],
  isAutomatic: boolean,
): Pick<Lead, "headline" | "outlook"> {
  const headline = sitesHeadline(sites);
  const only = problems.length === 1 ? problems[0] : undefined;
  const sentences =
    outages.length > 0
      ? outageSentences(outages)
      : [
          ...(headline ? [`${only?.title ?? problemCount(problems)}.`] : []),
          ...failovers(problems),
        ];
  const waits = sites.some(({ isAway }) => isAway) ? [REQUESTS_WAIT] : [];
  const rest = problems.every((each) => each.canWait) ? "" : " about that";
  return {
    headline: headline ?? problemCount(problems),
    outlook: [
      ...waits,
      ...sentences,
      ...(isAutomatic ? [`There is nothing to do${rest}.`] : []),
    ].join(" "),
  };
}

/** Leaves out the services that may fail only because they need the first. */
function rootCauses({ outages }: SiteVerdict): readonly Outage[] {
  return outages.filter(
    ({ cause, nodeId }, at) => at === 0 || nodeId !== "" || cause === "unplaced",
  );
}

/** Includes the services that no site needs. */
function hostOutages({ tx, projection }: Situation): readonly Outage[] {
  return [...projection.services.values()]
    .filter(({ mode, running }) => mode === "replicated" && running === 0)
    .flatMap(({ id }) => tx.services.get(id) ?? [])
    .flatMap((service) => outageOf(tx, service) ?? [])
    .filter(({ nodeId }) => nodeId !== "");
}

function describe(situation: Situation, outage: Outage): BoardOutage {
  return {
    serviceId: outage.service.id,
    nodeId: outage.nodeId,
    cause: `${outage.text}.`,
    ...outlookOf(situation, outage),
  };
}

/** Returns the reason for each route that the proxy cannot serve. */
function brokenRoutes({ facts }: Situation): ReadonlyMap<string, string> {
  const { routes = [], problems = [] } = facts.proxy() ?? {};
  const byKey = new Map(problems.map((each) => [each.key, each]));
  const broken = new Map<string, string>();
  const served = new Set<string>();
  for (const route of routes) {
    const uncertified = route.isHttpOnly ? undefined : byKey.get(`certificate/${route.host}`);
    const detail =
      byKey.get(brokenRouteKey(route.serviceId, route))?.detail ??
      (uncertified && `${uncertified.title}.`);
    if (detail === undefined) served.add(routeName(route));
    else broken.set(routeName(route), detail);
  }
  return new Map([...broken].filter(([name]) => !served.has(name)));
}

export function siteRow({ name, host, service, needed, state, isChecked }: SiteVerdict): BoardSite {
  const serviceIds = [service, ...needed].map(({ id }) => id);
  const row = { name, isRoute: host !== "", serviceIds, state, isChecked, detail: "" };
  return isPreviewService(service) ? { ...row, isPreview: true } : row;
}

function siteOf(situation: Situation, verdict: SiteVerdict, fault: string | undefined): BoardSite {
  const row = siteRow(verdict);
  if (fault !== undefined && (row.state === "working" || verdict.outages[0]?.cause === "errors"))
    return { ...row, state: "failing", detail: fault };
  const outages = rootCauses(verdict).map((each) => describe(situation, each));
  if (!verdict.isAway) return { ...row, detail: outageSentences(outages).join(" ") };
  return { ...row, isAway: true, detail: [REQUESTS_WAIT, ...outageSentences(outages)].join(" ") };
}

function outageSentences(outages: readonly BoardOutage[]): readonly string[] {
  const rest = outages.length - MAX_NAMED;
  return [
    ...outages.slice(0, MAX_NAMED).flatMap(({ cause, outlook }) => [cause, outlook]),
    ...(rest > 0 ? [`${counted(rest, "more service is", "more services are")} away.`] : []),
  ];
}

function failovers(problems: readonly Problem[]): readonly string[] {
  return problems
    .flatMap(({ consequences = [] }) => consequences)
    .filter(({ key }) => isFailoverKey(key))
    .slice(0, MAX_NAMED)
    .map(({ title }) => `${title}.`);
}

/** A published port need not have visitors, so it is named only if it fails. */
function sitesHeadline(sites: readonly BoardSite[]): string | undefined {
  for (const state of ["failing", AWAY, "starting", "working", NOT_CHECKED]) {
    const names = sites.flatMap((site) =>
      siteStateText(site) === state && (site.isRoute || state === "failing") ? site.name : [],
    );
    if (names.length > MAX_NAMED)
      return `${capitalized(spelled(names.length, "site"))} are ${state}`;
    if (names.length > 0)
      return `${names.join(" and ")} ${names.length > 1 ? "are" : "is"} ${state}`;
  }
  return undefined;
}

function problemCount({ length }: readonly Problem[]): string {
  if (length === 0) return "Nothing is wrong";
  return `${capitalized(spelled(length, "thing is", "things are"))} wrong`;
}
