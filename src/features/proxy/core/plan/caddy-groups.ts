// Caddy tries routes in turn, each in a nested call. With HTTP/2, every request has a new goroutine,
// whose stack must grow to that depth. Groups let a request skip most routes.
// Only nodes group: leaders and nodes of earlier releases expect a flat list in the secret.

/** Up to this many names, groups save nothing. */
const MAX_FLAT_NAMES = 20;

interface RenderedRoute {
  readonly match?: readonly { readonly host?: readonly string[] }[];
  readonly handle: readonly object[];
}

interface Rendered {
  readonly apps: { http: { servers: { https: { routes: RenderedRoute[] } } } };
}

/**
 * Nests neighbouring routes of sites under a matcher for their names. They keep their order, and a
 * request that no route of a group answers continues after it. Apply this after `waitingConfig` and
 * `countingConfig`, which see only the top level.
 */
export function groupedConfig(config: string): string {
  const parsed = JSON.parse(config) as Rendered;
  const { https } = parsed.apps.http.servers;
  const start = https.routes.findIndex(isSite);
  const end = https.routes.findLastIndex(isSite) + 1;
  const sites = https.routes.slice(start, end);
  // A route without a name between the sites must stay visible to all requests.
  if (namesOf(sites).length <= MAX_FLAT_NAMES || !sites.every(isSite)) return config;
  https.routes = https.routes.toSpliced(start, sites.length, ...split(sites).map(groupOf));
  return JSON.stringify(parsed);
}

/**
 * The square root minimizes the routes that a request passes. It also keeps each matcher below 100
 * names, beyond which older releases of Caddy compare them case-sensitively.
 */
function split(routes: readonly RenderedRoute[]): readonly (readonly RenderedRoute[])[] {
  const count = Math.round(Math.sqrt(routes.length));
  const startOf = (index: number): number => Math.floor((index * routes.length) / count);
  return Array.from({ length: count }, (_, index) =>
    routes.slice(startOf(index), startOf(index + 1)),
  );
}

function groupOf(routes: readonly RenderedRoute[]): RenderedRoute {
  return { match: [{ host: namesOf(routes) }], handle: [{ handler: "subroute", routes }] };
}

function isSite({ match }: RenderedRoute): boolean {
  return match?.every(({ host }) => host !== undefined) ?? false;
}

/** Caddy rejects a matcher that repeats a name. */
function namesOf(routes: readonly RenderedRoute[]): readonly string[] {
  return [...new Set(routes.flatMap(({ match = [] }) => match.flatMap(({ host = [] }) => host)))];
}
