// Caddy's JSON configuration. It loads in Caddy 2.6.2 and newer, except where noted.

import type { Route } from "../../model/labels/schema/proxy-types.ts";

/** Ports in the container. They need no privileges, and the health port listens only on loopback. */
export const PORTS = { http: 8080, https: 8443, health: 8081 } as const;

/** A stopping proxy asks its clients for this long to close their connections. */
export const SHUTDOWN_DELAY_S = 2;
/** Requests in flight then get this long to finish. */
export const GRACE_PERIOD_S = 60;

/** Where a route's requests go. At least one of the two is present. */
export interface Upstream {
  /** Resolves to the serving tasks. */
  readonly dnsName: string | undefined;
  /** Used whenever the name does not resolve, as while the node's daemon restarts. */
  readonly virtualAddress: string | undefined;
  readonly isDualStack: boolean;
}

export interface ServedRoute extends Route {
  /** Undefined if the proxy cannot reach the service. */
  readonly upstream: Upstream | undefined;
}

export interface Certificate {
  readonly id: string;
  readonly hostNames: readonly string[];
  readonly chain: string;
  readonly key: string;
}

export interface Site {
  readonly routes: readonly ServedRoute[];
  readonly certificates: readonly Certificate[];
  /** Of the ACME account's key. */
  readonly thumbprint: string | undefined;
}

/** Without this, a client may send a request at the moment when its idle connection is closed. */
const CLOSE_WHEN_STOPPING = {
  match: [{ vars: { "{http.shutting_down}": ["true"] } }],
  handle: [{ handler: "headers", response: { set: { Connection: ["close"] } } }],
};

/** Caddy itself replaces X-Forwarded-For, -Host and -Proto. CGI and WSGI read `_` as `-`. */
const CLIENT_HEADERS = {
  handle: [
    {
      handler: "headers",
      request: {
        set: { "X-Real-Ip": ["{http.request.remote.host}"] },
        delete: [
          "Forwarded",
          "X_Real_Ip",
          ...["Port", "Prefix", "Scheme", "Server", "Ssl"].map((each) => `X-Forwarded-${each}`),
          ...["For", "Host", "Proto"].flatMap((each) => [
            `X_Forwarded_${each}`,
            `X-Forwarded_${each}`,
            `X_Forwarded-${each}`,
          ]),
        ],
      },
    },
  ],
};

/** `shop.example.org.` is the same name, but Caddy's host matcher treats it as another. */
const STRIP_FINAL_DOT = {
  match: [{ header: { Host: ["*.", "*.:*"] } }],
  handle: [
    {
      handler: "headers",
      request: { replace: { Host: [{ search_regexp: "\\.(:\\d+)?$", replace: "$1" }] } },
    },
  ],
};

const HAS_BODY = [
  { header_regexp: { "Content-Length": { pattern: "[1-9]" } } },
  { header: { "Transfer-Encoding": ["chunked"] } },
];

/** Marks the requests that Go's HTTP client sends again if a reused connection breaks. */
const MARK_REPEATABLE = {
  match: [
    { method: ["GET", "HEAD", "OPTIONS", "TRACE"], not: HAS_BODY },
    ...["Idempotency-Key", "X-Idempotency-Key"].flatMap((name) => [
      { header: { [name]: [], "Content-Length": ["0"] } },
      { header: { [name]: [] }, method: ["DELETE"], not: HAS_BODY },
    ]),
  ],
  handle: [{ handler: "vars", repeatable: "yes" }],
};

/** Caddy always retries a failed connect. `retry_match` selects other retries, and matches nothing. */
const REDIAL = { try_duration: "10s", try_interval: "500ms", retry_match: [{ method: [] }] };
/** Without a duration, a failed connect closes the body, which even a GET can have in HTTP/2. */
const ONCE = { try_duration: "1ns" };
/** Idle connections close before common servers close them, which would fail a POST. */
const POOLED = { idle_timeout: "1500ms", max_idle_conns_per_host: 128 };

/** Viewers can read the log, and any header, path or query may contain a credential. */
const LOG_ENCODER = {
  format: "filter",
  wrap: { format: "json" },
  fields: { "request>headers": { filter: "delete" }, "request>uri": { filter: "delete" } },
};

const NOT_FOUND = { handle: [respond(404, "No route for this name and path.\n")] };

/** Equal sites give equal text, so that the proxy restarts only for a change. */
export function renderCaddyConfig({ routes, certificates, thumbprint }: Site): string {
  const sorted = routes.toSorted(bySpecificity);
  const hosts = [...new Set(sorted.map(({ host }) => host))];
  const common = [
    CLOSE_WHEN_STOPPING,
    STRIP_FINAL_DOT,
    // On both ports, because a CDN may redirect the challenge to HTTPS.
    ...(thumbprint === undefined ? [] : [challengeRoute(thumbprint)]),
  ];
  const servers = {
    health: server(`127.0.0.1:${PORTS.health}`, [{ handle: [respond(200, "")] }]),
    http: server(`:${PORTS.http}`, [
      ...common,
      ...(hosts.length === 0 ? [] : [redirectRoute(hosts)]),
      NOT_FOUND,
    ]),
    https: {
      ...server(`:${PORTS.https}`, [
        ...common,
        CLIENT_HEADERS,
        MARK_REPEATABLE,
        ...sorted.map(proxyRoute),
        NOT_FOUND,
      ]),
      tls_connection_policies: connectionPolicies(certificates),
    },
  };
  const pairs = certificates.map(({ id, chain, key }) => ({ certificate: chain, key, tags: [id] }));
  return JSON.stringify({
    // The endpoint would hand out the private keys, and a saved copy would put them on the disk.
    admin: { disabled: true, config: { persist: false } },
    logging: { logs: { default: { encoder: LOG_ENCODER } } },
    apps: {
      http: {
        http_port: PORTS.http,
        https_port: PORTS.https,
        shutdown_delay: `${SHUTDOWN_DELAY_S}s`,
        grace_period: `${GRACE_PERIOD_S}s`,
        servers,
      },
      tls: { certificates: { load_pem: pairs }, disable_ocsp_stapling: true },
    },
  });
}

export interface ConfigContents {
  hasRoute(route: ServedRoute): boolean;
  hasCertificate(id: string): boolean;
}

/** The fields of a rendered configuration that `readCaddyConfig` needs. */
interface Rendered {
  readonly apps: {
    readonly http: { servers: { https: { routes: { match?: object }[] } } };
    readonly tls: { certificates: { load_pem: { tags: string[] }[] } };
  };
}

/** Takes the output of `renderCaddyConfig`. Routes are compared by name and path. */
export function readCaddyConfig(config: string): ConfigContents {
  const { http, tls } = (JSON.parse(config) as Rendered).apps;
  const matchers = new Set(http.servers.https.routes.map(({ match }) => JSON.stringify(match)));
  const ids = new Set(tls.certificates.load_pem.flatMap(({ tags }) => tags));
  return {
    hasRoute: (route) => matchers.has(JSON.stringify(matcherOf(route))),
    hasCertificate: (id) => ids.has(id),
  };
}

function matcherOf({ host, path }: Route): object {
  return [{ host: [host], ...(path !== "" && { path: [path, `${path}/*`] }) }];
}

function server(address: string, routes: readonly object[]): object {
  return {
    listen: [address],
    // HTTP/3 would advertise a UDP port that is not published.
    protocols: ["h1", "h2"],
    automatic_https: { disable: true },
    read_header_timeout: "30s",
    routes,
  };
}

function respond(status: number, body: string): object {
  const headers = { "Content-Type": ["text/plain; charset=utf-8"] };
  return { handler: "static_response", status_code: status, headers, body };
}

/** Answers HTTP-01 for every name, so that an order need not wait for its route (RFC 8555, 8.3). */
function challengeRoute(thumbprint: string): object {
  const pattern = "^/\\.well-known/acme-challenge/([A-Za-z0-9_-]+)$";
  return {
    match: [{ path_regexp: { name: "token", pattern } }],
    handle: [respond(200, `{http.regexp.token.1}.${thumbprint}`)],
  };
}

function redirectRoute(hosts: readonly string[]): object {
  const headers = { Location: ["https://{http.request.host}{http.request.uri}"] };
  return {
    match: [{ host: hosts }],
    handle: [{ handler: "static_response", status_code: 308, headers }],
  };
}

/** Exact names precede wildcards, and a path precedes its prefixes. */
function bySpecificity(left: Route, right: Route): number {
  const key = ({ host, path }: Route): string => `${host} ${path}`;
  return (
    Number(isWildcard(left.host)) - Number(isWildcard(right.host)) ||
    right.path.length - left.path.length ||
    (key(left) < key(right) ? -1 : 1)
  );
}

function isWildcard(host: string): boolean {
  return host.startsWith("*");
}

/** A broken route answers too, or its requests would reach the service of a shorter path. */
function proxyRoute(route: ServedRoute): object {
  const { port, upstream } = route;
  return {
    match: matcherOf(route),
    handle: [upstream ? forward(upstream, port) : respond(503, "Service unavailable.\n")],
  };
}

/**
 * A request may crash its task, so it reaches at most two. On a reused connection, Go's own repeat
 * makes that crash look like a failed connect. So a repeatable request redials only without the pool.
 */
function forward(upstream: Upstream, port: number): object {
  const attempt = (keepAlive: object, retries: object): object => ({
    handle: [{ ...reverseProxy(upstream, port, keepAlive), load_balancing: retries }],
  });
  const errors = { routes: [attempt({ enabled: false }, REDIAL)] };
  const twice = { handler: "subroute", routes: [attempt(POOLED, ONCE)], errors };
  const repeatable = { match: [{ vars: { repeatable: ["yes"] } }], handle: [twice] };
  return { handler: "subroute", routes: [repeatable, attempt(POOLED, REDIAL)] };
}

function reverseProxy(upstream: Upstream, port: number, keepAlive: object): object {
  const { dnsName, virtualAddress, isDualStack } = upstream;
  return {
    handler: "reverse_proxy",
    dynamic_upstreams: dnsName && {
      source: "a",
      name: dnsName,
      port: String(port),
      // Well below the time for which the leader defers the stop of a task.
      refresh: "500ms",
      // Many applications listen only on IPv4. This field needs Caddy 2.7.
      ...(isDualStack && { versions: { ipv4: true, ipv6: false } }),
    },
    upstreams: virtualAddress && [{ dial: `${virtualAddress}:${port}` }],
    transport: {
      protocol: "http",
      // Leaves time for one retransmitted SYN.
      dial_timeout: "1500ms",
      keep_alive: keepAlive,
      // Otherwise Caddy asks for gzip on the client's behalf, and decompresses.
      compression: false,
    },
  };
}

/** Several certificates may cover a name, so each name selects its own. */
function connectionPolicies(certificates: readonly Certificate[]): readonly object[] {
  const policies = [false, true].flatMap((wildcards) =>
    certificates.flatMap(({ id, hostNames }) => {
      const sni = hostNames.filter((name) => isWildcard(name) === wildcards);
      return sni.length === 0 ? [] : { match: { sni }, certificate_selection: { any_tag: [id] } };
    }),
  );
  // Without any policy, the port would serve plain HTTP.
  return [...policies, {}];
}
