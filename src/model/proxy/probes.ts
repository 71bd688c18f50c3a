import { memoize } from "../../base/object/memoize.ts";
import type { Service, ServiceSpec } from "../generated/types.ts";
import type { Route } from "../labels/schema/proxy-types.ts";
import { LABELS } from "../labels/table.ts";
import { routesOf } from "./routes.ts";

/** Names Skein in the application's log, and keeps its requests out of the visitors' counts. */
export const PROBE_AGENT = "Skein-Probe";

/** Limits a task's label. With more routes below its own, a request follows no redirect. */
const MAX_INNER_ROUTES = 32;

/** The URLs that the proxy forwards to one route. */
export interface RouteScope {
  /** The first is that of the request. The proxy redirects any other to it. */
  readonly origins: readonly string[];
  readonly path: string;
  /** Paths of other routes below `path`. */
  readonly inner: readonly string[];
}

export interface PageRequest extends Pick<Route, "host" | "path"> {
  /** If absent, no redirect is followed. */
  readonly scope?: RouteScope | undefined;
  /** The prefix that visitors write before `path`, and that the proxy removes. */
  readonly stripped?: string | undefined;
}

export function isProbed({ annotations }: ServiceSpec): boolean {
  return LABELS.probe.read(annotations.labels) !== "off";
}

/** Returns the page that Skein requests of a route, as a visitor would write it. */
export function probedPage(
  { annotations: { labels } }: ServiceSpec,
  route: Route,
  services: readonly Service[],
): PageRequest {
  const chosen = LABELS.probe.read(labels);
  const host = route.host.replace("*", "skein-probe");
  const path = `${chosen}/`.startsWith(`${route.path}/`) ? chosen : route.path + chosen;
  const inner = routesWithPath(services)
    .filter((each) => each.host === route.host && each.path.length > route.path.length)
    .flatMap((each) => (hasPathPrefix(each.path, route.path) ? each.path : []));
  if (LABELS.routeGrpc.read(labels) || inner.length > MAX_INNER_ROUTES) return { host, path };
  const [https, http] = [`https://${host}`, `http://${host}`];
  const origins = { redirect: [https, http], serve: [https], only: [http] };
  const scope = { origins: origins[LABELS.routeHttp.read(labels)], path: route.path, inner };
  return { host, path, scope };
}

const routesWithPath = memoize((services: readonly Service[]) =>
  services.flatMap(({ spec }) => routesOf(spec).filter(({ path }) => path !== "")),
);

export function isInScope(
  { origins, path, inner }: RouteScope,
  { origin, pathname }: { readonly origin: string; readonly pathname: string },
): boolean {
  const contains = (prefix: string): boolean => hasPathPrefix(pathname, prefix);
  return origins.includes(origin) && contains(path) && !inner.some(contains);
}

/** Caddy ignores the case of paths. */
function hasPathPrefix(path: string, prefix: string): boolean {
  return `${path}/`.toLowerCase().startsWith(`${prefix}/`.toLowerCase());
}

/** A gRPC server without this method answers "unimplemented", which has the status 200. */
export const GRPC_PROBE_PATH = "/grpc.health.v1.Health/Check";
/** A flag and a length of zero. */
export const EMPTY_GRPC_MESSAGE = new Uint8Array(5);
/** As in browsers. Cookies and security policies can exceed the 16 KiB of Node.js. */
export const MAX_PAGE_HEADER_BYTES = 256 * 1024;
