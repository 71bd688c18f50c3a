import type { Service, ServiceSpec } from "../generated/types.ts";
import type { Route } from "../labels/schema/proxy-types.ts";
import { LABELS } from "../labels/table.ts";
import { STACK_LABEL } from "../labels/stack-labels.ts";
import type { Labels } from "../labels/schema/label.ts";

/** With their certificates, this many routes fit into the one secret that configures the proxy. */
export const MAX_ROUTES = 250;

export function routesOf(spec: ServiceSpec | undefined): readonly Route[] {
  return LABELS.route.read(spec?.annotations.labels) ?? [];
}

/** True if only the containers have the label, as after `labels` in a Compose file. */
export function hasMisplacedRoute({ annotations, task }: ServiceSpec): boolean {
  return LABELS.route.isSet(task.container?.labels) && !LABELS.route.isSet(annotations.labels);
}

/** Returns the host names that need a certificate, sorted. Some may be wildcards. */
export function routedHosts(services: readonly Service[]): readonly string[] {
  const hosts = services
    .filter(({ spec }) => LABELS.routeHttp.read(spec.annotations.labels) !== "only")
    .flatMap(({ spec }) => routesOf(spec).map(({ host }) => host));
  return [...new Set(hosts)].sort();
}

/** A wildcard stands for exactly one label. Source: RFC 9525, 6.3. */
export function covers(names: readonly string[], name: string): boolean {
  return names.includes(name) || names.includes(name.replace(/^[^.]+/, "*"));
}

/** Returns the name to which one of the service's names redirects. */
export function redirectOf({ annotations }: ServiceSpec, host: string): string | undefined {
  const all = LABELS.routeRedirect.read(annotations.labels) ?? [];
  if (all.some(({ to }) => to === host)) return undefined;
  return (all.find(({ from }) => from === host) ?? all.find(({ from }) => from === undefined))?.to;
}

export function routeName({ host, path }: Route): string {
  return host + path;
}

export function routeNames(services: readonly Service[]): readonly string[] {
  return services.flatMap(({ spec }) => routesOf(spec).map(routeName));
}

/** A project that asks for another's route is more often a copy of it than its successor. */
export function takenRouteText(route: Route, owner: string, stack: string): string {
  return (
    `${routeName(route)} is already routed to the service ${owner}. Give ${stack} a name of its own, ` +
    `as with "route: \${SITE:-${route.host}}" and the variable SITE. Only to move the site, remove its route from ${owner}`
  );
}

/** Equal for routes that match the same requests. Caddy ignores the case of paths. */
export function routeKey(route: Route): string {
  return routeName(route).toLowerCase();
}

export function routeKeysOf(labels: Labels | undefined): readonly string[] {
  return LABELS.route.read(labels)?.map(routeKey) ?? [];
}

/** A route moves only within a stack, or between services without one. */
export function isSameStack(left: ServiceSpec, right: ServiceSpec): boolean {
  return left.annotations.labels[STACK_LABEL] === right.annotations.labels[STACK_LABEL];
}
