import { isWanted } from "../../../../manager/orchestrator/task-order.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import {
  makeProxyProblem,
  makeProxyStatus,
  makeRouteStatus,
  type ProxyProblem,
  type ProxyStatus,
  type RouteStatus,
  type Service,
  type Task,
  type NamespaceListeners,
  type SiteCheck,
} from "../../../../model/generated/types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { PROXY_NAME, findProxy } from "../../../../model/proxy/proxy-service.ts";
import { hasMisplacedRoute, routeName } from "../../../../model/proxy/routes.ts";
import type { ProxySettings } from "../../../../model/proxy/settings.ts";
import { troubleOf } from "../../../../model/task/health.ts";
import {
  certificateProblems,
  reportName,
  type NameReport,
} from "../../core/certificates/report.ts";
import { readReportInput } from "../issuance/read-state.ts";
import type { ConfigContents } from "../../core/plan/config-contents.ts";
import { proxyHealth } from "../../core/plan/proxy-health.ts";
import { servingTasks } from "../../core/plan/proxy-state.ts";
import type { PlannedRoute } from "../../core/plan/route-table.ts";
import type { Certificate } from "../../core/plan/site.ts";
import { findRevision, loadedConfigs, readWanted } from "./revisions.ts";
import { brokenRouteKey } from "../../../../model/proxy/status-text.ts";
import { listNames } from "../../../../base/text.ts";
import {
  closedPortProblem,
  exposureProblem,
  hostPortProblems,
  strandedConfigs,
} from "./observed.ts";
import { reloadReportOf } from "../../../../model/proxy/reload.ts";

export { listenerRequest } from "./observed.ts";

/** `observed` has the nodes' answers to `listenerRequest`. */
export function proxyStatus(
  tx: ReadTx,
  settings: ProxySettings,
  nowMs: number,
  observed: readonly NamespaceListeners[] = [],
  checkOf?: (name: string) => SiteCheck | undefined,
): ProxyStatus {
  const wanted = readWanted(tx, settings, nowMs);
  const { problem, ...health } = proxyHealth(tx, findRevision(tx, wanted), nowMs);
  const all = health.state === "running" ? [] : loadedConfigs(tx);
  // Without a failure, the proxies are at most seconds behind.
  const loaded = problem ? all : [];
  const routes = wanted.routes
    .map((route) => ({
      ...route,
      problem:
        problemOf(tx, route, loaded) ??
        closedPortProblem(tx, route, observed) ??
        faultOf(tx, route, checkOf?.(routeName(route))),
    }))
    .toSorted((a, b) => (routeName(a) < routeName(b) ? -1 : 1));
  const stranded = strandedConfigs(tx);
  const input = readReportInput(tx, settings, nowMs);
  const reports = new Map(input.hosts.map((name) => [name, reportName(input, name)]));
  return makeProxyStatus({
    ...health,
    routes: routes.map((route) => ({
      ...routeStatus(tx, route, reports.get(route.host), loaded),
      hasAnswered: checkOf?.(routeName(route))?.fault === "",
      settings: describeSettings(route, [...all, ...stranded.map(({ config }) => config)]),
    })),
    problems: [
      ...(problem ? [problem] : []),
      ...routes.flatMap((route) => routeProblem(route) ?? []),
      ...routes.flatMap((route) => exposureProblem(route, stranded) ?? []),
      ...routes.flatMap((route) => moveProblem(tx, route) ?? []),
      ...hostPortProblems(tx, observed),
      ...tx.services
        .all()
        .filter(({ spec }) => hasMisplacedRoute(spec))
        .map(labelProblem),
      ...certificateProblems([...reports.values()], (names) => serviceIdsOf(routes, names)),
      ...wanted.pageless.map(pageProblem),
      ...wanted.omitted.map((certificate) => sizeProblem(certificate, routes)),
    ],
  });
}

function routeStatus(
  tx: ReadTx,
  route: PlannedRoute,
  report: NameReport | undefined,
  loaded: readonly ConfigContents[],
): RouteStatus {
  const { host, path, port, service } = route;
  const id = report?.certificate?.id;
  const isPending = id !== undefined && loaded.some((config) => !config.hasCertificate(id));
  const { replicated, annotations } = service.spec;
  return makeRouteStatus({
    host,
    path,
    port,
    serviceId: service.id,
    serviceName: annotations.name,
    certificate: (report?.state ?? "none") + (isPending ? ", not served yet" : ""),
    expiresMs: report?.certificate?.notAfterMs ?? 0,
    redirect: route.redirect ?? "",
    isHttpOnly: route.http === "only",
    healthyTasks: reachableTasks(tx, route).filter((task) => troubleOf(task) === undefined).length,
    desiredTasks: Number(
      replicated?.replicas ?? tx.tasks.ofService(service.id).filter(isWanted).length,
    ),
  });
}

function describeSettings(route: PlannedRoute, loaded: readonly ConfigContents[]): string[] {
  if (route.redirect !== undefined) return [`redirect to ${route.redirect}`];
  const { allowed, users } = route.protection?.ok ? route.protection.value : {};
  return Object.entries({
    password: users,
    "allowed addresses": allowed,
    "not enforced yet": loaded.some((config) => config.exposes(route)),
    "plain HTTP": route.http !== "redirect",
    "strip prefix": route.stripsPrefix,
    sticky: route.stickyCookie,
    gRPC: route.hasGrpc,
    compression: route.compresses,
    "own page": route.page,
    maintenance: route.isStopped,
  }).flatMap(([name, value]) => (value ? name : []));
}

function reachableTasks(
  tx: ReadTx,
  { service, network, earlierNetwork }: PlannedRoute,
): readonly Task[] {
  return servingTasks(tx, service).filter(({ networks }) =>
    networks.some((each) => [network?.id, earlierNetwork?.id].includes(each.network.id)),
  );
}

function problemOf(
  tx: ReadTx,
  route: PlannedRoute,
  loaded: readonly ConfigContents[],
): string | undefined {
  const { service, network } = route;
  if (route.isIncluded && loaded.some((config) => config.exposes(route))) {
    return `A proxy still serves it without its new password or allowed addresses. Run "skein explain ${PROXY_NAME}", and stop the service if it must be closed now.`;
  }
  if (route.problem !== undefined) return route.problem;
  const proxies = route.waits?.confirms ? servingTasks(tx, findProxy(tx.services)) : [];
  if (proxies.some(({ status }) => reloadReportOf(status) === undefined))
    return `A proxy refuses its forms, because confirm needs Caddy 2.11.6 or newer and skeind 0.6.0. Run "skein proxy enable --image default", or upgrade the nodes.`;
  if (loaded.length > 0 && !loaded.some((config) => config.hasRoute(route))) {
    return `The proxy cannot load its new configuration. Run "skein explain ${PROXY_NAME}".`;
  }
  if (!network || reachableTasks(tx, route).length > 0 || servingTasks(tx, service).length === 0)
    return undefined;
  const { name, labels } = service.spec.annotations;
  const undo = LABELS.composeService.key in labels ? "rollback" : `service rollback ${name}`;
  return (
    `No healthy task is on the network ${network.spec.annotations.name} yet. ` +
    `Wait for the update, or run "skein ${undo}".`
  );
}

function faultOf(
  tx: ReadTx,
  { service }: PlannedRoute,
  check: SiteCheck | undefined,
): string | undefined {
  if (!check?.fault || servingTasks(tx, service).length === 0) return undefined;
  return `${service.spec.annotations.name} runs, but ${check.fault}.`;
}

function routeProblem(route: PlannedRoute): ProxyProblem | undefined {
  if (route.problem === undefined) return undefined;
  return makeProxyProblem({
    key: brokenRouteKey(route.service.id, route),
    serviceIds: [route.service.id],
    title: `The route ${routeName(route)} does not work`,
    detail: route.problem,
    isUrgent: !route.owner,
  });
}

function moveProblem(tx: ReadTx, route: PlannedRoute): ProxyProblem | undefined {
  const { service, successor } = route;
  if (successor === undefined) return undefined;
  const next = tx.services.byName(successor);
  return makeProxyProblem({
    key: `route-move/${routeName(route)}`,
    serviceIds: next ? [service.id, next.id] : [service.id],
    title: `The route ${routeName(route)} has not moved to ${successor} yet`,
    detail: `${service.spec.annotations.name} serves it until ${successor} is deployed and has a healthy task.`,
  });
}

function labelProblem({ id, spec: { annotations } }: Service): ProxyProblem {
  return makeProxyProblem({
    key: `route-label/${id}`,
    serviceIds: [id],
    title: `The route of ${annotations.name} has no effect`,
    detail: "It is a label of the containers, but must be one of the service.",
    advice: "In a Compose file, move it from labels to deploy.labels. Otherwise:",
    command: `skein service update --route ROUTE ${annotations.name}`,
  });
}

function pageProblem(route: PlannedRoute): ProxyProblem {
  return makeProxyProblem({
    key: `route-page/${routeName(route)}`,
    serviceIds: [route.service.id],
    title: `The page of ${routeName(route)} does not fit into the proxy's configuration`,
    detail: "Visitors would get a plain text instead. Make the pages of the sites smaller.",
  });
}

function sizeProblem(
  { id, hostNames }: Certificate,
  routes: readonly PlannedRoute[],
): ProxyProblem {
  return makeProxyProblem({
    key: `certificate-size/${id}`,
    serviceIds: serviceIdsOf(routes, hostNames),
    title: `The certificate of ${listNames(hostNames)} does not fit into the proxy's configuration`,
    detail: "Use a wildcard for several names, a shorter chain, or fewer names.",
    isUrgent: true,
  });
}

function serviceIdsOf(routes: readonly PlannedRoute[], hosts: readonly string[]): string[] {
  const ids = routes.filter(({ host }) => hosts.includes(host)).map(({ service }) => service.id);
  return [...new Set(ids)];
}
