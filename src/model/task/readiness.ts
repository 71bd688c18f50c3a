// The leader lists a project's probes in a label of each task, and the node reports the answers in the
// task's status. Neither is part of the spec, so a new route or an upgrade replaces no task.
import { memoize } from "../../base/object/memoize.ts";
import {
  PortConfig_Protocol,
  type Service,
  type ServiceSpec,
  type Task,
  TaskState,
  type TaskStatus,
} from "../generated/types.ts";
import type { Labels } from "../labels/schema/label.ts";
import type { Route } from "../labels/schema/proxy-types.ts";
import { LABELS } from "../labels/table.ts";
import { type PageRequest, isProbed, probedPage } from "../proxy/probes.ts";
import { redirectOf, routeName, routesOf } from "../proxy/routes.ts";
import { encodeReason, reasonIn } from "../status/reasons.ts";
import { isOfProject } from "./project-habits.ts";
import { type Page, pageOfLetter, PAGES } from "../proxy/page.ts";

/** Each includes the ones before it. `works` is a page for which `pageWorks` holds. */
export const ANSWERS = { none: 0, listens: 1, responds: 2, works: 3 } as const;
export type Answer = (typeof ANSWERS)[keyof typeof ANSWERS];

/** A report has room for 127 bytes. */
const MAX_PROBES = 8;

export interface ProbeRequest extends PageRequest {
  /** As the visitor uses it. The container gets no TLS. */
  readonly protocol: "http" | "https" | "grpc";
}

export interface TaskProbe {
  /** The route or the published port, which stays when the container's port changes. */
  readonly name: string;
  readonly port: number;
  /** Absent for a published port, which needs only a listener. */
  readonly request?: ProbeRequest;
  /** The task runs once it has given this answer. */
  readonly needs: Answer;
  /** The page of the task that this one replaces. A worse page counts as `responds`, not as `works`. */
  readonly before?: Page | undefined;
}

export interface Readiness {
  readonly probes: readonly TaskProbe[];
  /** Set if the task replaces one of a working site, until its update is over. */
  readonly isTrial?: true | undefined;
  /** Set while the task runs without the answers that it needs, because the update limit has passed. */
  readonly isLate?: true | undefined;
  /** Set if an earlier task of its spec and slot may have written to the volumes. */
  readonly followsWrites?: true | undefined;
  /** Set while a release's trial follows the task's pages. Each new round asks for a new report. */
  readonly watchRound?: number | undefined;
  /** The version of the spec whose update asks for new answers, and when it did. */
  readonly round?: number;
  readonly askedMs?: number;
}

export interface ProbeReport {
  readonly round: number;
  /** By port. */
  readonly answers: Readonly<Record<number, number>>;
  /** By port, for the routes. Releases up to 0.6.0 report none. */
  readonly pages?: Readonly<Record<number, Page | undefined>>;
  /** True if a trial has ended without a write to its volumes. */
  readonly wroteNothing?: boolean;
  /** The present pages of `watchedProbes`, in their order. */
  readonly watch?: { readonly round: number; readonly pages: readonly Page[] } | undefined;
}

/** For a service whose ports the files do not name. */
export const ANY_PORT: TaskProbe = { name: "*", port: 0, needs: ANSWERS.listens };

const NO_READINESS: Readiness = { probes: [] };

/** Returns one probe for each port of the container that visitors use. `services` may have routes below its own. */
export function probesOf(
  spec: ServiceSpec,
  services: readonly Service[] = [],
): readonly TaskProbe[] {
  if (!hasReadiness(spec)) return [];
  const routed = routesOf(spec)
    .filter(({ host }) => redirectOf(spec, host) === undefined)
    .map((route) => ({
      name: routeName(route),
      port: route.port,
      request: requestOf(spec, route, services),
    }));
  const published = (spec.endpoint?.ports ?? [])
    .filter(({ protocol }) => protocol === PortConfig_Protocol.TCP)
    .slice(0, MAX_PROBES)
    .map(({ publishedPort, targetPort: port }) => ({ name: `:${publishedPort || port}`, port }));
  return [...routed, ...published]
    .filter(({ port }, index, all) => all.findIndex((each) => each.port === port) === index)
    .slice(0, MAX_PROBES)
    .map((probe) => ({ ...probe, needs: ANSWERS.none }));
}

/** Returns what a trial follows: the pages of the routes, or else whether the container listens. */
export function watchedProbes(probes: readonly TaskProbe[]): readonly TaskProbe[] {
  const routed = probes.filter(({ request }) => request);
  return routed.length > 0 ? routed : [ANY_PORT];
}

export function hasReadiness(spec: ServiceSpec): boolean {
  return isOfProject(spec.annotations) && !!(spec.replicated ?? spec.global) && isProbed(spec);
}

function requestOf(spec: ServiceSpec, route: Route, services: readonly Service[]): ProbeRequest {
  const { labels } = spec.annotations;
  const page = probedPage(spec, route, services);
  const stripped = LABELS.routeStripPrefix.read(labels) ? route.path : "";
  const scheme = LABELS.routeHttp.read(labels) === "only" ? "http" : "https";
  return {
    ...page,
    ...(stripped && { stripped, path: page.path.slice(stripped.length) || "/" }),
    protocol: LABELS.routeGrpc.read(labels) ? "grpc" : scheme,
  };
}

export function bestAnswerTo({ request }: TaskProbe): Answer {
  return request ? ANSWERS.works : ANSWERS.listens;
}

export function readinessOf({ annotations }: Task): Readiness {
  return readinessIn(annotations.labels);
}

export function readinessIn(labels: Labels | undefined): Readiness {
  return labels && LABELS.readiness.isSet(labels) ? parsedReadiness(labels) : NO_READINESS;
}

const parsedReadiness = memoize(
  (labels: Labels) => JSON.parse(LABELS.readiness.read(labels) ?? "") as Readiness, // Only `readinessText` writes it.
);

/** Returns undefined if the task needs no label. */
export function readinessText(readiness: Readiness): string | undefined {
  const { probes, isTrial, followsWrites, watchRound } = readiness;
  const isNeeded = probes.length > 0 || (isTrial ?? followsWrites ?? watchRound);
  return isNeeded ? JSON.stringify(readiness) : undefined;
}

export function isTrial(task: Task): boolean {
  return readinessOf(task).isTrial === true;
}

/** True if the task has yet to give the answers that let it run. */
export function awaitsAnswers(task: Task): boolean {
  const { probes, isLate } = readinessOf(task);
  return (
    task.status.state === TaskState.STARTING &&
    !isLate &&
    probes.some(({ needs }) => needs > ANSWERS.none)
  );
}

/** True if the task runs only because the update limit has passed, and does not even listen. */
export function hasNeverListened(task: Task): boolean {
  const { probes, isLate = false } = readinessOf(task);
  return isLate && probes.every((each) => answerOf(task, each) === ANSWERS.none);
}

/** Reads a reason such as `probes:2:80=3o,5432=1:0:7:o`: round, answers with pages, `wroteNothing` and `watch`. */
export function probeReportOf({ unknownFields }: TaskStatus): ProbeReport {
  const [kind, round, list = "", writes, watchRound, letters = ""] =
    reasonIn(unknownFields, "")?.split(":") ?? [];
  if (kind !== "probes") return { round: 0, answers: {} };
  const answers: Record<number, number> = {};
  const ofPorts: Record<number, Page> = {};
  for (const [, port, answer, letter] of list.matchAll(/(\d+)=(\d)([a-z])?/g)) {
    answers[Number(port)] = Number(answer);
    if (letter) ofPorts[Number(port)] = pageOfLetter(letter);
  }
  const report = { round: Number(round), answers, pages: ofPorts, wroteNothing: writes === "0" };
  const pages = Array.from(letters, pageOfLetter);
  return watchRound ? { ...report, watch: { round: Number(watchRound), pages } } : report;
}

/** Keeps the status's time, which counts as that of the task's start. */
export function withProbeReport(status: TaskStatus, report: ProbeReport): TaskStatus {
  const list = Object.entries(report.answers).map(([port, answer]) => {
    const page = report.pages?.[Number(port)];
    return `${port}=${answer}${page ? PAGES[page] : ""}`;
  });
  const { round, wroteNothing, watch } = report;
  const watched = watch ? `:${watch.round}:${watch.pages.map((page) => PAGES[page]).join("")}` : "";
  const reason = `probes:${round}:${list.join()}:${wroteNothing ? "0" : ""}${watched}` as const;
  return { ...status, unknownFields: encodeReason(reason, "") };
}

export function answerOf({ status }: Task, { port }: TaskProbe): Answer {
  const reported = probeReportOf(status).answers[port];
  return Object.values(ANSWERS).find((each) => each === reported) ?? ANSWERS.none;
}

/** True if all routes and at least one port answer as they must. A release may close other ports on purpose. */
export function hasMainAnswers(
  probes: readonly TaskProbe[],
  answerTo: (probe: TaskProbe) => Answer,
): boolean {
  const isMet = (probe: TaskProbe): boolean => answerTo(probe) >= probe.needs;
  const needed = probes.filter(({ needs }) => needs > ANSWERS.none);
  return needed.some(isMet) && needed.every((each) => !each.request || isMet(each));
}

export function reportedPage({ status }: Task, { port }: TaskProbe): Page | undefined {
  return probeReportOf(status).pages?.[port];
}

export function lesserAnswer(left: Answer, right: Answer): Answer {
  return left < right ? left : right;
}
