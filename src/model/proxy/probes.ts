import type { ServiceSpec } from "../generated/types.ts";
import type { Route } from "../labels/schema/proxy-types.ts";
import { LABELS } from "../labels/table.ts";

/** Names Skein in the application's log, and keeps its requests out of the visitors' counts. */
export const PROBE_AGENT = "Skein-Probe";

export function isProbed({ annotations }: ServiceSpec): boolean {
  return LABELS.probe.read(annotations.labels) !== "off";
}

/** Returns the page that Skein requests of a route, as a visitor would write it. */
export function probedPage(
  { annotations }: ServiceSpec,
  route: Route,
): Pick<Route, "host" | "path"> {
  const chosen = LABELS.probe.read(annotations.labels);
  const isInRoute = `${chosen}/`.startsWith(`${route.path}/`);
  return {
    host: route.host.replace("*", "skein-probe"),
    path: isInRoute ? chosen : route.path + chosen,
  };
}

/** A gRPC server without this method answers "unimplemented", which has the status 200. */
export const GRPC_PROBE_PATH = "/grpc.health.v1.Health/Check";
/** A flag and a length of zero. */
export const EMPTY_GRPC_MESSAGE = new Uint8Array(5);
/** As in browsers. Cookies and security policies can exceed the 16 KiB of Node.js. */
export const MAX_PAGE_HEADER_BYTES = 256 * 1024;
