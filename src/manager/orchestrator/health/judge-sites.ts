import { memoize } from "../../../base/object/memoize.ts";
import { compareNames } from "../../../model/board/text.ts";
import type { ReleaseDependency, Service, SiteCheck } from "../../../model/generated/types.ts";
import { findProxy } from "../../../model/proxy/proxy-service.ts";
import { redirectOf, routeName, routesOf } from "../../../model/proxy/routes.ts";
import { isOfProject } from "../../../model/task/project-habits.ts";
import { dependenciesOf, presumedNeeds } from "./dependencies.ts";
import { isJob } from "../mode.ts";
import type { ClusterView } from "../explain/cluster-view.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { outageOf, type Outage, type OutageCause } from "./service-outage.ts";

/** A web server also exits, or fails its check, while its database's host is down. */
const ROOT_FIRST: readonly OutageCause[] = [
  "hostDown",
  "hostSick",
  "stopped",
  "release",
  "unplaced",
  "crash",
  "restarting",
  "unhealthy",
  "new",
];

export type SitesView = ClusterView & {
  readonly services: { all(): readonly Service[]; byName(name: string): Service | undefined };
};

export interface SiteFacts<View> {
  dependencies(tx: View, service: Service): readonly ReleaseDependency[];
  /** Returns the result of the requests to a route. Without it, only the tasks count. */
  check?(tx: View, name: string): SiteCheck | undefined;
  /** True while the proxies make the requests to the service wait. */
  isAway?(tx: View, serviceId: string): boolean;
}

/** A route, or the first published port of a service without one. */
export interface SiteVerdict {
  /** Such as `shop.example.org/api` or `shop_web:8080`. */
  readonly name: string;
  /** Empty for a port. */
  readonly host: string;
  readonly service: Service;
  readonly needed: readonly Service[];
  readonly state: "working" | "failing" | "starting" | "stopped";
  /** False without evidence from requests. "working" then means only that its tasks run. */
  readonly isChecked: boolean;
  /** True while its requests wait. It is then never "working". */
  readonly isAway: boolean;
  /** Of its service, of those that it needs, and of the proxy. The likely root cause is first. */
  readonly outages: readonly Outage[];
}

/** Judges what visitors get from each site. Sorted by name. */
export function judgeSites<View extends SitesView>(
  tx: View,
  facts: SiteFacts<View>,
): readonly SiteVerdict[] {
  const proxy = findProxy(tx.services);
  const outagesOf = memoize((service: Service) => [outageOf(tx, service) ?? []].flat());
  const projects = Map.groupBy(
    tx.services.all().filter((each) => isOfProject(each.spec.annotations) && !isJob(each)),
    ({ spec }) => spec.annotations.labels[STACK_LABEL],
  );
  const verdicts = tx.services.all().flatMap((service) => {
    const sites = service === proxy || isJob(service) ? [] : namesOf(service, proxy !== undefined);
    if (sites.length === 0) return [];
    const declared = facts.dependencies(tx, service);
    const named = dependenciesOf(tx, service, declared).toReversed();
    const needed =
      named.length + declared.length > 0
        ? named
        : presumedNeeds(service, projects.get(service.spec.annotations.labels[STACK_LABEL]));
    return sites.map(({ name, host }): SiteVerdict => {
      const found = [...needed, service, ...(proxy && host ? [proxy] : [])]
        .flatMap((each) => outagesOf(each))
        .sort((left, right) => ROOT_FIRST.indexOf(left.cause) - ROOT_FIRST.indexOf(right.cause));
      const check = facts.check?.(tx, name);
      const errors = failedRequests(service, check);
      // The operator may know that the site works without a service.
      const isDoubtful = found.every(
        (each) => each.cause === "stopped" && each.service !== service,
      );
      const outages = !isDoubtful ? found : errors.length > 0 ? [...found, ...errors] : [];
      const isAway = host !== "" && facts.isAway?.(tx, service.id) === true;
      return {
        name,
        host,
        service,
        needed,
        state: stateOf(service, outages, isAway),
        isAway,
        isChecked: check !== undefined,
        outages,
      };
    });
  });
  // Two services have the same route while it moves between them.
  const byName = new Map<string, SiteVerdict>();
  for (const each of verdicts)
    if (byName.get(each.name)?.state !== "working") byName.set(each.name, each);
  return [...byName.values()].sort((left, right) => compareNames(left.name, right.name));
}

function namesOf(service: Service, hasProxy: boolean): readonly { name: string; host: string }[] {
  const routes = (hasProxy ? routesOf(service.spec) : [])
    .filter(({ host }) => redirectOf(service.spec, host) === undefined)
    .map((route) => ({ name: routeName(route), host: route.host }));
  if (routes.length > 0) return routes;
  const port = service.endpoint?.ports[0];
  return port ? [{ name: `${service.spec.annotations.name}:${port.publishedPort}`, host: "" }] : [];
}

function failedRequests(service: Service, check: SiteCheck | undefined): readonly Outage[] {
  if (!check?.fault) return [];
  const text = `${service.spec.annotations.name} runs, but ${check.fault}`;
  return [{ cause: "errors", service, nodeId: "", text }];
}

function stateOf(
  service: Service,
  outages: readonly Outage[],
  isAway: boolean,
): SiteVerdict["state"] {
  if (outages.length === 0) return isAway ? "starting" : "working";
  if (outages.some((each) => each.service === service && each.cause === "stopped"))
    return "stopped";
  return outages.every(({ cause }) => cause === "new") ? "starting" : "failing";
}
