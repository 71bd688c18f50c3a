import type { ProxyProblem, ProxyStatus, RouteStatus } from "../generated/types.ts";

export const DISABLED =
  'The proxy is not enabled, so routes have no effect. Run "skein proxy enable".';

export function routeUrl({ host, path, isHttpOnly }: RouteStatus): string {
  return `${isHttpOnly ? "http" : "https"}://${host}${path}`;
}

export function settingsNote({ settings }: RouteStatus): string {
  return settings.length === 0 ? "" : ` (${settings.join(", ")})`;
}

function effectOf(route: RouteStatus): string {
  if (route.redirect !== "") return `redirects to ${route.redirect}`;
  return `leads to port ${route.port} of ${route.healthyTasks} of its tasks${settingsNote(route)}`;
}

export function problemText({ title, detail, advice, command }: ProxyProblem): string {
  return [`${title}.`, detail, advice, command].filter((each) => each !== "").join(" ");
}

/** The key of the problem that keeps a route from working. */
export function brokenRouteKey(
  serviceId: string,
  { host, path }: Pick<RouteStatus, "host" | "path">,
): string {
  return `route/${serviceId}/${host}${path}`;
}

export function isBroken({ problems }: ProxyStatus, route: RouteStatus): boolean {
  const key = brokenRouteKey(route.serviceId, route);
  return problems.some((problem) => problem.key === key);
}

/** Returns the sentences of `explain` for one routed service, or for the proxy itself. */
export function explainRoutes(status: ProxyStatus, serviceId?: string): readonly string[] {
  const routes = status.routes
    .filter((route) => route.serviceId === serviceId && !isBroken(status, route))
    .map((route) => `${routeUrl(route)} ${effectOf(route)}. Certificate: ${route.certificate}.`);
  const problems = status.problems.filter(
    ({ serviceIds }) =>
      serviceId === undefined || serviceIds.length === 0 || serviceIds.includes(serviceId),
  );
  // A failed proxy is one of the problems.
  const summary = ["disabled", "updating"].includes(status.state) ? [status.summary] : [];
  return [...routes, ...summary, ...problems.map(problemText)];
}
