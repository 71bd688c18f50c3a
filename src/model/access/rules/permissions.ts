import type { Role } from "./role.ts";

/** What a request wants to do. */
export interface Attempt {
  readonly method: string;
  /** Without the API version and the query, and not decoded. */
  readonly path: string;
  /** A verb and a kind of object, such as `read service`. */
  readonly access: string;
  readonly isUpgrade: boolean;
}

const VIEWED = new Set(
  [
    ...["service", "task", "node", "network", "secret", "config", "volume", "image"],
    ...["log", "event", "system", "metrics", "board", "page", "asset"],
  ].map((kind) => `read ${kind}`),
);

/** Admits no escapes and no `..`, because the engine decodes and cleans a path before it matches it. */
const VIEWED_CONTAINER = /^\/containers\/(json|\w[\w.-]*\/(json|logs|stats))$/;

/** The leader limits each of these to the deployer's stacks. */
const DEPLOYER_CHANGES = [
  /^POST \/(services|secrets|configs|networks)\/create$/,
  /^POST \/(services|secrets|configs)\/[^/]+\/update$/,
  /^POST \/services\/[^/]+\/(rollback|promote)$/,
  /^POST \/(swarm\/(check-stack|plan)|skein\/(jobs\/[^/]+\/(run|renew)|images\/archive|check-tag))$/,
  /^POST \/skein\/projects\/[^/]+\/(lock|update|point|await-standbys|cutover|releases\/[^/]+\/rewind)$/,
  /^DELETE \/((services|secrets|configs|networks|skein\/volumes)\/[^/]+|skein\/images\/.+)$/,
];

/** `docker logs` and `docker exec` inspect the container first. */
const DEPLOYER_ENGINE = [
  /^GET \/(containers\/\w[\w.-]*\/(json|logs)|exec\/\w[\w.]*\/json)$/,
  /^POST \/(containers\/\w[\w.-]*\/(exec|port|attach|resize)|exec\/\w[\w.]*\/(start|resize))$/,
];

/** For `status` and `explain`. Each answer is limited to the deployer's stacks. */
const DEPLOYER_BOARD = /^\/board\/api\/(overview|volumes|timeline)$/;

/** Clients pin a tag with this. It asks only the registry, with the client's own login. */
const TAG_LOOKUP = /^\/distribution(\/\w[\w.:@-]*)+\/json$/;

export function isTagLookup(method: string, path: string): boolean {
  return method === "GET" && TAG_LOOKUP.test(path);
}

/** Returns the rule that refuses the attempt. A restricted role may do only what is listed here. */
export function refusalOf(role: Role, attempt: Attempt): string | undefined {
  if (role === "admin") return undefined;
  return role === "viewer" ? viewerRefusal(attempt) : deployerRefusal(attempt);
}

function deployerRefusal({ method, path, access, isUpgrade }: Attempt): string | undefined {
  const isAmong = (patterns: readonly RegExp[]): boolean =>
    patterns.some((pattern) => pattern.test(`${method} ${path}`));
  if (isTagLookup(method, path) && !isUpgrade) return undefined;
  if (path.startsWith("/board") && !DEPLOYER_BOARD.test(path))
    return "a deployer cannot use the board, which shows all logs";
  if (access.endsWith(" container") || access.endsWith(" engine")) {
    // The body of an upgraded request is passed on unchecked.
    if (isAmong(DEPLOYER_ENGINE) && (!isUpgrade || /\/(start|port|attach)$/.test(path)))
      return undefined;
    return "of an engine, a deployer can use only inspect, logs and exec, for its own tasks";
  }
  if (access === "create volume")
    return "a deployer cannot import files into a volume: mount a named volume, or the directory with :ro";
  const isRead = method === "GET" || method === "HEAD";
  return (isRead ? VIEWED.has(access) : isAmong(DEPLOYER_CHANGES))
    ? undefined
    : "this needs the role admin";
}

function viewerRefusal({ method, path, access, isUpgrade }: Attempt): string | undefined {
  if (access === "exec container") return "a viewer cannot run commands in containers or attach";
  if (method !== "GET" && method !== "HEAD") return "a viewer can only read";
  if (VIEWED.has(access)) return undefined;
  if (access === "read credential") return "a viewer cannot read join tokens or the unlock key";
  if (access !== "read container" && access !== "read engine") return "this needs the role admin";
  // An upgraded request is passed on as it is, so nothing would be hidden in its response.
  if (VIEWED_CONTAINER.test(path) && !isUpgrade) return undefined;
  return "of an engine, a viewer sees only the containers' list, settings, logs and statistics";
}
