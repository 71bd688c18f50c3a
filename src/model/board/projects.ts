import { listNames } from "../../base/text.ts";
import { PROXY_NAME } from "../proxy/proxy-service.ts";
import type { BoardService, Summary } from "./messages.ts";
import { affects, allProblems } from "./problem-text.ts";
import { compareNames } from "./text.ts";

/** Groups the user's services by project. Those without one are last, under "". */
export function projectsOf(
  services: readonly BoardService[],
): readonly (readonly [name: string, services: readonly BoardService[]])[] {
  const sorted = services
    .filter(({ name }) => name !== PROXY_NAME)
    .sort((left, right) => compareNames(left.name, right.name));
  // The board's oldest browsers lack `Map.groupBy`.
  return [...new Set(sorted.map(({ project = "" }) => project))]
    .sort((left, right) => Number(left === "") - Number(right === "") || compareNames(left, right))
    .map((name) => [name, sorted.filter(({ project = "" }) => project === name)]);
}

/** True if no task runs, other than after a stop or a successful end. */
export function isAway(summary: Summary, service: BoardService): boolean {
  const { id, mode, running } = service;
  if (mode === "job" || running > 0) return false;
  return (
    summary.outages?.some(({ serviceId }) => serviceId === id) === true ||
    allProblems(summary).some((each) => affects(each, id))
  );
}

export function projectText(summary: Summary, services: readonly BoardService[]): string {
  if (!summary.managers.some(({ isLeader }) => isLeader)) return "unknown";
  const away = services.filter((each) => isAway(summary, each)).map(({ name }) => name);
  if (away.length > 0) return `${listNames(away)} ${away.length === 1 ? "is" : "are"} down`;
  const troubled = services
    .filter(({ id }) => allProblems(summary).some((each) => affects(each, id)))
    .map(({ name }) => name);
  if (troubled.length > 0) return `trouble with ${listNames(troubled)}`;
  if (services.some(({ running }) => running > 0)) return "running";
  return services.every(({ mode }) => mode === "job") ? "its jobs are idle" : "no task runs";
}
