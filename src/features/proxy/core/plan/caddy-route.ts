import type { Route } from "../../../../model/labels/schema/proxy-types.ts";
import type { User } from "../../../../model/proxy/protection.ts";
import { forward } from "./caddy-forward.ts";
import { pageHandlers } from "./caddy-pages.ts";
import type { ServedRoute, Site } from "./site.ts";
import { waitMark } from "../waits/caddy-waiting.ts";

export const TO_HTTPS = redirectTo("https://{http.request.host}");
const UNAVAILABLE = respond(503, "Service unavailable.\n");
/** A CDN would otherwise serve its copy to every client. */
const PRIVATE = { handler: "headers", response: { add: { "Cache-Control": ["private"] } } };

const COMPRESSED_TYPES = [
  ...["html", "css", "plain", "javascript", "xml", "csv"].map((each) => `text/${each}*`),
  ...["json", "javascript", "xml", "wasm"].map((each) => `application/${each}*`),
  ...["*+json*", "*+xml*"],
];
/** The encoder delays the headers until the first data, which a stream may send much later. */
const COMPRESS = when(
  [{ not: [{ header: { Accept: ["*text/event-stream*"] } }, { protocol: "grpc" }] }],
  {
    handler: "encode",
    encodings: { zstd: {}, gzip: {} },
    prefer: ["zstd", "gzip"],
    match: { headers: { "Content-Type": COMPRESSED_TYPES } },
  },
);

/** `seesHttp` is true if the route also gets the requests of port 80. */
export function renderRoute(site: Site, route: ServedRoute, seesHttp: boolean): object {
  const needsHttps = seesHttp && !servesHttp(route) && route.redirect === undefined;
  const upgrade = needsHttps ? [when([{ vars: { scheme: ["http"] } }], TO_HTTPS)] : [];
  return { match: matcherOf(route), handle: [...upgrade, ...handlersOf(site, route)] };
}

export function servesHttp({ http = "redirect" }: ServedRoute): boolean {
  return http !== "redirect";
}

/** A broken route answers too, or its requests would reach the service of a shorter path. */
function handlersOf(site: Site, route: ServedRoute): readonly object[] {
  const { redirect, upstream, path } = route;
  if (redirect !== undefined)
    return [redirectTo(`${servesHttp(route) ? "{http.vars.scheme}" : "https"}://${redirect}`)];
  if (!upstream || route.protection?.ok === false) return [UNAVAILABLE];
  const strip = [
    { handler: "rewrite", strip_path_prefix: path },
    { handler: "headers", request: { set: { "X-Forwarded-Prefix": [path] } } },
  ];
  return [
    ...guardsOf(site, route),
    // A stopped route keeps the handlers below, from which the leader reads which service has the route.
    ...pageHandlers(route.isStopped === true, route.page),
    ...(route.stripsPrefix && path !== "" ? strip : []),
    ...(route.compresses ? [COMPRESS] : []),
    ...(route.waits ? waitMark(route.waits) : []),
    forward(site, route),
  ];
}

/** The address comes first, so that other clients cannot try passwords. */
function guardsOf(site: Site, { protection, excluded = [] }: ServedRoute): readonly object[] {
  const { allowed, users } = protection?.ok ? protection.value : {};
  const guards = [
    ...(allowed ? [allowOnly(site, allowed, excluded)] : []),
    ...(users ? logIn(users) : []),
  ];
  return guards.length > 0 ? [PRIVATE, ...guards] : [];
}

function allowOnly(
  { trustedProxies, meshSubnets = [] }: Site,
  allowed: readonly string[],
  excluded: readonly string[],
): object {
  // Caddy 2.6 has no `client_ip`, and one route must not make it reject the configuration.
  const matcher = trustedProxies ? "client_ip" : "remote_ip";
  return when(
    [
      { not: [{ [matcher]: { ranges: allowed } }] },
      { remote_ip: { ranges: meshSubnets } },
      ...(excluded.length > 0 ? [{ [matcher]: { ranges: excluded } }] : []),
    ],
    respond(403, "This address is not allowed.\n"),
  );
}

function logIn(users: readonly User[]): readonly object[] {
  return [
    {
      handler: "authentication",
      providers: { http_basic: { accounts: accountsOf(users), hash_cache: {} } },
    },
    // An application with its own users would reject the password, or log it.
    { handler: "headers", request: { delete: ["Authorization"] } },
  ];
}

export function accountsOf(users: readonly User[]): readonly object[] {
  return users.map(({ name, hash }) => ({ username: name, password: hash }));
}

function when(match: readonly object[], handler: object): object {
  return { handler: "subroute", routes: [{ match, handle: [handler] }] };
}

function redirectTo(origin: string): object {
  const headers = { Location: [`${origin}{http.request.uri}`] };
  return { handler: "static_response", status_code: 308, headers };
}

export function matcherOf({ host, path }: Route): object {
  return [{ host: [host], ...(path !== "" && { path: [path, `${path}/*`] }) }];
}

export function respond(status: number, body: string): object {
  const headers = { "Content-Type": ["text/plain; charset=utf-8"] };
  return { handler: "static_response", status_code: status, headers, body };
}
