// A trial watches one task of each site, which is a service with a route or a published TCP port.
// At the start, it also watches one task of each backend that is about to change.

import type { Service, Task, ReleaseDependency, Trial } from "../../../../model/generated/types.ts";
import { isWorse, type Page, pageWorks } from "../../../../model/proxy/page.ts";
import {
  probesOf,
  hasReadiness,
  awaitsAnswers,
  probeReportOf,
  watchedProbes,
  readinessOf,
} from "../../../../model/task/readiness.ts";
import type { ClusterView } from "../../../../manager/orchestrator/explain/cluster-view.ts";
import { newestOf, isWanted } from "../../../../manager/orchestrator/task-order.ts";
import { works } from "../../../../manager/orchestrator/health/outages.ts";
import { isJob } from "../../../../manager/orchestrator/mode.ts";
import {
  dependenciesOf,
  presumedNeeds,
} from "../../../../manager/orchestrator/health/dependencies.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";

/** Outlasts a request that gets no answer. The trial then continues without the node's report. */
export const ASK_LIMIT_MS = 8000;
/** A site that fails at the start is asked for this long, so that one error does not lower the bar. */
const FIRST_PAGE_MS = 2500;

export interface WatchedPage {
  /** The route, or the name of a service without one. */
  readonly name: string;
  readonly service: Service;
  /** Undefined if no container could answer. */
  readonly task: Task | undefined;
  /** Undefined until the task's node has reported. */
  readonly page: Page | undefined;
  readonly round: number | undefined;
}

export function nameOf({ spec }: Service): string {
  return spec.annotations.name;
}

export function isSite({ spec }: Service): boolean {
  return probesOf(spec).length > 0;
}

/**
 * `planned` names the services that the release will change.
 * A route that is moving counts for the service that the release gives it to.
 */
export function watchedPages(
  facts: ProjectFacts,
  { phase, changed }: Trial,
  planned: readonly string[],
): readonly WatchedPage[] {
  const sites = facts.services.filter(isSite);
  const needed = phase === "asking" ? sites.flatMap((each) => needsOf(facts, each)) : [];
  const backends = needed.filter((each) => planned.includes(nameOf(each)));
  const rank = (service: Service): number => Number(changed.includes(nameOf(service)));
  const pages = [...new Set([...sites, ...backends])]
    .filter(({ spec }) => hasReadiness(spec) && spec.replicated?.replicas !== 0)
    .sort((left, right) => rank(left) - rank(right))
    .flatMap((service) => pagesOf(facts.view, service));
  return [...new Map(pages.map((each) => [each.name, each])).values()];
}

function pagesOf(view: ClusterView, service: Service): readonly WatchedPage[] {
  const tasks = view.tasks.ofService(service.id);
  const working = newestOf(tasks.filter((each) => works(view, each)));
  const task = working ?? newestOf(tasks.filter((each) => isWanted(each) && isAsked(each)));
  const { round, pages = [] } = (task && probeReportOf(task.status).watch) ?? {};
  return watchedProbes(probesOf(service.spec)).map((probe, index) => ({
    name: probe.request ? probe.name : nameOf(service),
    service,
    task,
    page: pages[index] ?? (working ? undefined : "silent"),
    round,
  }));
}

/** True if the task's node still probes it, although it is not ready. */
function isAsked(task: Task): boolean {
  return awaitsAnswers(task) || readinessOf(task).isLate === true;
}

/** True once the nodes have reported the pages of the trial's round, which began `askedMs` ago. */
export function isRoundAnswered(
  { phase, round }: Trial,
  pages: readonly WatchedPage[],
  askedMs: number,
): boolean {
  const mayRecover = ({ service, page }: WatchedPage): boolean =>
    phase === "asking" && askedMs < FIRST_PAGE_MS && isSite(service) && !pageWorks(page);
  return (
    askedMs >= ASK_LIMIT_MS ||
    pages.every((each) => !each.task || (each.round === round && !mayRecover(each)))
  );
}

/** Opens the trial, unless no site works. It may already have the pages of an earlier release. */
export function withFirstPages(
  trial: Trial,
  watched: readonly WatchedPage[],
  services: readonly Service[],
): Trial {
  const pages = { ...trial.pages };
  for (const { name, service, page = "" } of watched.filter((each) => pageWorks(each.page))) {
    if (pages[name] !== "ok") pages[name] = page;
    // If the release replaces all routes of the site, the new ones must only answer, even with 404.
    if (isSite(service)) pages[renamedKey(service)] = "answer";
  }
  const working = watched.filter(({ name }) => pageWorks(pages[name])).map((each) => each.service);
  const broken = watched.map((each) => each.service).filter((each) => !working.includes(each));
  // An earlier release has left a site broken, and no rollback can repair it. All services then count as
  // away from the start, so that no failure is excused as an outage.
  const isRepair =
    trial.returnable.length === 0 &&
    watched.some(
      ({ name, service, page }) => isSite(service) && page && isWorse(trial.pages[name], page),
    );
  const away = (isRepair ? services : broken.filter(isSite)).map(nameOf);
  return {
    ...trial,
    phase: working.some(isSite) ? "open" : "ended",
    pages,
    away: [...new Set([...trial.away, ...away])],
  };
}

/** Returns how the page answered at the start. If all routes of a site are new, its former ones count. */
export function firstPageOf(
  { pages }: Trial,
  watched: readonly WatchedPage[],
  { name, service }: WatchedPage,
): string | undefined {
  const isRenamed = watched.every((each) => each.service !== service || !pages[each.name]);
  return pages[isRenamed ? renamedKey(service) : name];
}

function renamedKey(service: Service): string {
  return `routes of ${nameOf(service)}`;
}

/** Returns the services that `service` needs. A project's only site may name them only in its configuration. */
export function needsOf(
  { view, services, dependencies }: ProjectFacts,
  service: Service,
): readonly Service[] {
  const servers = services.filter((each) => !isJob(each));
  const named = dependenciesOf(view, service, dependencies);
  const isOnlySite = isSite(service) && servers.filter(isSite).length === 1;
  if (named.length === 0 && isOnlySite) return servers.filter((each) => each !== service);
  return [...new Set([...named, ...presumedNeeds(service, servers)])];
}

export interface ProjectFacts {
  readonly view: ReadTx;
  readonly services: readonly Service[];
  /** Those of the release and of the one before it. */
  readonly dependencies: readonly ReleaseDependency[];
}
