import type { Post } from "../sick/chat.ts";
import {
  NOTICE_MS,
  isPrompt,
  lengthOf,
  longOutages,
  lostHosts,
  overlaps,
  secondsText,
} from "./costs.ts";
import { PREVIEW_PREFIX, type Absence, type Evidence, type Span } from "./evidence.ts";

/** Kinds of problem, as in their keys. */
const HOST_KINDS = new Set(["down", "sick"]);
const SERVICE_KINDS = new Set([
  "errors",
  "failing",
  "waiting",
  "lease",
  "node-down",
  "silent",
  "unhealthy",
]);

/** It is the cause of an outage after a restore. */
const DUE_MIGRATION = "due";
/** The manual says that planned work is posted once it has lasted this long. */
const PLANNED_MS = 120_000;

/** Returns the alerts that had not ended at `atMs`. */
export function openAlerts(posts: readonly Post[], atMs: number): readonly Post[] {
  const earlier = posts.filter((post) => post.atMs < atMs);
  return [...new Map(earlier.map((post) => [post.key, post])).values()].filter(
    ({ state }) => state === "open",
  );
}

export function falseAlarms(evidence: Evidence): readonly string[] {
  return evidence.alerts
    .filter((post) => !hasCause(post, evidence))
    .map(({ key, title }) => `a false alarm: ${title} (${kindOf(key)})`);
}

export function missingAlerts(evidence: Evidence): readonly string[] {
  const { allowance, absences = [] } = evidence;
  const posts = [...(evidence.openAlerts ?? []), ...evidence.alerts];
  // An interruption that the operator has ordered needs no alert while it keeps to its limit.
  const isOrdered = !allowance.hostLoss && !allowance.alerts;
  const expectedMs = isOrdered ? (allowance.outageSeconds ?? 0) * 1000 : 0;
  const explains = (post: Post): boolean =>
    SERVICE_KINDS.has(kindOf(post.key)) ||
    kindOf(post.key) === DUE_MIGRATION ||
    absences.some(({ host }) => isAboutHost(post, host));
  const outages = longOutages(evidence)
    .filter((outage) => lengthOf(outage) > expectedMs)
    .filter(({ endMs }) => !posts.some((post) => post.atMs <= endMs && explains(post)));
  const hosts = lostHosts(evidence).filter(
    ({ host, endMs }) => !posts.some((post) => post.atMs <= endMs && isAboutHost(post, host)),
  );
  return [
    ...outages.map(
      (each) => `no alert, but ${each.site} was away for ${secondsText(lengthOf(each))}`,
    ),
    ...hosts.map(({ host }) => `no alert names the lost host ${host}`),
  ];
}

function hasCause(post: Post, evidence: Evidence): boolean {
  const { allowance, absences = [], earlierVisits, visits } = evidence;
  const { key, title = "" } = post;
  const kind = kindOf(key);
  const isRecent = (span: Span): boolean =>
    overlaps(span, { startMs: post.atMs - NOTICE_MS, endMs: post.atMs });
  // A preview's problems are notices.
  if (title.includes(PREVIEW_PREFIX)) return false;
  // A new leader repeats the open alerts.
  if (evidence.openAlerts?.some((open) => open.key === key)) return true;
  if (allowance.alerts?.includes(kind)) return true;
  if (SERVICE_KINDS.has(kind))
    return [...earlierVisits, ...visits].some((visit) => !isPrompt(visit) && isRecent(visit));
  const explains = ({ isDrain, startMs }: Absence): boolean =>
    !isDrain || (kind === "volume-drain" && post.atMs - startMs >= PLANNED_MS);
  return absences.some((each) => explains(each) && isRecent(each) && title.includes(each.host));
}

function isAboutHost({ key, title = "" }: Post, host: string): boolean {
  return HOST_KINDS.has(kindOf(key)) && title.includes(host);
}

function kindOf(key = ""): string {
  return key.split("/")[0]!;
}
