import { splitVersion } from "../../../rpc/engine-api/version.ts";

/** Actions allowed on remote containers. Lifecycle actions are reserved for the orchestrator. */
const CONTAINER_ACTIONS: Readonly<Record<string, readonly string[]>> = {
  archive: ["GET", "HEAD", "PUT"],
  attach: ["POST"],
  changes: ["GET"],
  exec: ["POST"],
  export: ["GET"],
  json: ["GET"],
  logs: ["GET"],
  // Skein's own, in port-tunnel.ts.
  port: ["POST"],
  resize: ["POST"],
  stats: ["GET"],
  top: ["GET"],
  wait: ["POST"],
};

const EXEC_ACTIONS: Readonly<Record<string, readonly string[]>> = {
  json: ["GET"],
  resize: ["POST"],
  start: ["POST"],
};

const AUDITED_PARAMETERS: Readonly<Record<string, string>> = { archive: "path", port: "number" };

const PATH = /^\/(containers|exec)\/([^/]+)\/([a-z]+)$/;

/** Parsed container or exec request that may be forwarded to another node. */
export interface ContainerRoute {
  readonly method: string;
  /** Version prefix such as `/v1.47`, or empty. */
  readonly version: string;
  readonly kind: "containers" | "exec";
  /** URL-decoded name or id. */
  readonly reference: string;
  readonly action: string;
  /** Includes the leading `?` unless empty. */
  readonly query: string;
}

/** Returns undefined if the request cannot be forwarded to another node. */
export function parseContainerRoute(method: string, url: string): ContainerRoute | undefined {
  const [path = "", ...rest] = url.split("?");
  const { prefix: version, rest: plain } = splitVersion(path);
  const [, kind, reference = "", action = ""] = PATH.exec(plain) ?? [];
  if (kind !== "containers" && kind !== "exec") return undefined;
  const allowed = kind === "containers" ? CONTAINER_ACTIONS : EXEC_ACTIONS;
  if (!Object.hasOwn(allowed, action) || allowed[action]?.includes(method) !== true) {
    return undefined;
  }
  const query = rest.length === 0 ? "" : `?${rest.join("?")}`;
  const decoded = tryDecode(reference);
  if (decoded === undefined) return undefined;
  return { method, version, kind, reference: decoded, action, query };
}

/** Rebuilds the URL with a different reference. */
export function urlFor(route: ContainerRoute, reference: string): string {
  const { version, kind, action, query } = route;
  return `${version}/${kind}/${encodeURIComponent(reference)}/${action}${query}`;
}

/** Drops the query, except for the file path of `docker cp` and a forwarded port. */
export function pathForAudit({ kind, reference, action, query }: ContainerRoute): string {
  const key = AUDITED_PARAMETERS[action];
  const value = key === undefined ? null : new URLSearchParams(query).get(key);
  const path = `/${kind}/${reference}/${action}`;
  return value === null ? path : `${path}?${key}=${value}`;
}

function tryDecode(text: string): string | undefined {
  try {
    return decodeURIComponent(text);
  } catch {
    return undefined; // Let the engine reject the invalid escape.
  }
}
