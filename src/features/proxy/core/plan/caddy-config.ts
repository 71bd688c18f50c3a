// Caddy's JSON configuration. It loads in Caddy 2.6.2 and newer, except where noted.

import type { Route } from "../../../../model/labels/schema/proxy-types.ts";
import type { RoutePage } from "../../../../model/proxy/route-page.ts";
import { MARK_REPEATABLE } from "./caddy-forward.ts";
import { headerOptions } from "./caddy-headers.ts";
import {
  balancersOf,
  clientHeaders,
  healthRoutes,
  listenerOptions,
  logEncoder,
  schemeRoutes,
} from "./caddy-listener.ts";
import { errorRoutes } from "./caddy-pages.ts";
import { TO_HTTPS, renderRoute, respond, servesHttp } from "./caddy-route.ts";
import type { ServedRoute, Site } from "./site.ts";
import { TARGET_PORTS } from "../../../../model/proxy/proxy-service.ts";

/** Ports in the container. They need no privileges, and the health port listens only on loopback. */
export const PORTS = { ...TARGET_PORTS, health: 8081 } as const;

/** A stopping proxy asks its clients for this long to close their connections. */
export const SHUTDOWN_DELAY_S = 2;
/** Requests in flight then get this long to finish. */
export const GRACE_PERIOD_S = 60;

/** Without this, a client may send a request at the moment when its idle connection is closed. */
const CLOSE_WHEN_STOPPING = {
  match: [{ vars: { "{http.shutting_down}": ["true"] } }],
  handle: [{ handler: "headers", response: { set: { Connection: ["close"] } } }],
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

const NOT_FOUND = { handle: [respond(404, "No route for this name and path.\n")] };

/** Equal sites give equal text, so that the proxy reloads only for a change. */
export function renderCaddyConfig(site: Site): string {
  const { certificates } = site;
  const servers = {
    health: server([`127.0.0.1:${PORTS.health}`], [{ handle: [respond(200, "")] }]),
    ...publicServers(site),
  };
  const pairs = certificates.map(({ id, chain, key }) => ({ certificate: chain, key, tags: [id] }));
  return JSON.stringify({
    // The endpoint would hand out the private keys, and a saved copy would put them on the disk.
    admin: { disabled: true, config: { persist: false } },
    logging: {
      logs: {
        default: { encoder: logEncoder(site) },
        // Caddy logs an error that gets a page only at this level.
        errors: { include: ["http.log.error"], level: "DEBUG", encoder: logEncoder(site) },
      },
    },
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

/** If port 80 does more than redirect, one server has both ports, so that each route appears once. */
function publicServers(site: Site): object {
  const sorted = site.routes.toSorted(bySpecificity);
  const isShared = site.trustedProxies !== undefined || sorted.some(servesHttp);
  const serve = (ports: readonly number[], routes: readonly object[]): object => ({
    ...server(
      ports.map((port) => `:${port}`),
      [
        CLOSE_WHEN_STOPPING,
        STRIP_FINAL_DOT,
        // On both ports, because a CDN may redirect the challenge to HTTPS.
        ...(site.thumbprint === undefined ? [] : [challengeRoute(site.thumbprint)]),
        ...routes,
        ...healthRoutes(site),
        NOT_FOUND,
      ],
    ),
    ...listenerOptions(site),
    ...headerOptions(site),
  });
  const https = {
    ...serve(isShared ? [PORTS.http, PORTS.https] : [PORTS.https], [
      ...(isShared ? schemeRoutes(site) : []),
      clientHeaders(site),
      MARK_REPEATABLE,
      ...sorted.map((route) => renderRoute(site, route, isShared)),
    ]),
    tls_connection_policies: connectionPolicies(site),
    errors: { routes: errorRoutes([...new Set(sorted.flatMap(errorPageOf))]) },
  };
  if (isShared) return { https };
  const hosts = [...new Set(sorted.map(({ host }) => host))];
  const redirects = hosts.length === 0 ? [] : [{ match: [{ host: hosts }], handle: [TO_HTTPS] }];
  return { http: serve([PORTS.http], redirects), https };
}

function errorPageOf({ page, isStopped }: ServedRoute): readonly RoutePage[] {
  return page && !isStopped ? [page] : [];
}

function server(listen: readonly string[], routes: readonly object[]): object {
  return {
    listen,
    // HTTP/3 would advertise a UDP port that is not published.
    protocols: ["h1", "h2"],
    automatic_https: { disable: true },
    read_header_timeout: "30s",
    routes,
  };
}

/** Answers HTTP-01 for every name, so that an order need not wait for its route (RFC 8555, 8.3). */
function challengeRoute(thumbprint: string): object {
  const pattern = "^/\\.well-known/acme-challenge/([A-Za-z0-9_-]+)$";
  return {
    match: [{ path_regexp: { name: "token", pattern } }],
    handle: [respond(200, `{http.regexp.token.1}.${thumbprint}`)],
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

/** Several certificates may cover a name, so each name selects its own. */
function connectionPolicies(site: Site): readonly object[] {
  const { certificates } = site;
  const policies = [false, true].flatMap((wildcards) =>
    certificates.flatMap(({ id, hostNames }) => {
      const sni = hostNames.filter((name) => isWildcard(name) === wildcards);
      return sni.length === 0 ? [] : { match: { sni }, certificate_selection: { any_tag: [id] } };
    }),
  );
  // Many balancers send no server name, and accept any certificate.
  const ranges = balancersOf(site);
  const unnamed = certificates.slice(0, ranges.length > 0 ? 1 : 0).map(({ id }) => ({
    match: { remote_ip: { ranges } },
    certificate_selection: { any_tag: [id] },
  }));
  // Without any policy, the port would serve plain HTTP.
  return [...policies, ...unnamed, {}];
}
