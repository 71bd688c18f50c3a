// The client's address and scheme, health checks and the log.

import { respond } from "./caddy-route.ts";
import type { Site } from "./site.ts";

/** Caddy itself replaces X-Forwarded-For, -Host and -Proto. CGI and WSGI read `_` as `-`. */
const CLAIMED_HEADERS = [
  "Forwarded",
  "X_Real_Ip",
  ...["Port", "Prefix", "Scheme", "Server", "Ssl"].map((each) => `X-Forwarded-${each}`),
  ...["For", "Host", "Proto"].flatMap((each) => [
    `X_Forwarded_${each}`,
    `X-Forwarded_${each}`,
    `X_Forwarded-${each}`,
  ]),
];

export function clientHeaders({ trustedProxies }: Site): object {
  const request = {
    set: { "X-Real-Ip": [trustedProxies ? "{http.vars.client_ip}" : "{http.request.remote.host}"] },
    // Most balancers pass on a client's own X-Forwarded-Host.
    delete: [...CLAIMED_HEADERS, ...(trustedProxies ? ["X-Forwarded-Host"] : [])],
  };
  return { handle: [{ handler: "headers", request }] };
}

/**
 * Sets the variable `scheme`. Requests through a node without a proxy may name it too, or they would
 * be redirected endlessly. A client that lies there exposes only its own request.
 */
export function schemeRoutes({ trustedProxies, meshSubnets = [] }: Site): readonly object[] {
  const set = (scheme: string): object => ({ handle: [{ handler: "vars", scheme }] });
  const ranges = [...(trustedProxies ?? []), ...meshSubnets];
  const forwarded = ["http", "https"].map((scheme) => ({
    match: [{ header: { "X-Forwarded-Proto": [scheme, `${scheme},*`] }, remote_ip: { ranges } }],
    ...set(scheme),
  }));
  return [set("{http.request.scheme}"), ...(trustedProxies ? forwarded : [])];
}

/** Fields of a server. Those for balancers need Caddy 2.8. */
export function listenerOptions(site: Site): object {
  const { trustedProxies, proxyProtocolSenders, accessLog = "off" } = site;
  return {
    ...(trustedProxies && {
      trusted_proxies: { source: "static", ranges: trustedProxies },
      // Reads X-Forwarded-For from the right. Its left end comes from the client.
      trusted_proxies_strict: 1,
    }),
    listener_wrappers: proxyProtocolSenders && [
      { wrapper: "proxy_protocol", allow: proxyProtocolSenders, fallback_policy: "IGNORE" },
      { wrapper: "tls" },
    ],
    ...(accessLog !== "off" && { logs: {} }),
  };
}

/** A node that forwards to another's proxy hides the balancer, so it fails the balancer's check. */
export function healthRoutes(site: Site): readonly object[] {
  if (site.healthPath === undefined) return [];
  const path = [site.healthPath];
  const forwarded = {
    match: [{ path, remote_ip: { ranges: site.meshSubnets ?? [] } }],
    handle: [respond(503, "This node does not pass on the client's address.\n")],
  };
  return [
    ...(balancersOf(site).length > 0 ? [forwarded] : []),
    { match: [{ path }], handle: [{ handler: "vars", log_skip: true }, respond(200, "OK\n")] },
  ];
}

export function balancersOf(site: Site): readonly string[] {
  return [...(site.trustedProxies ?? []), ...(site.proxyProtocolSenders ?? [])];
}

/** Viewers can read the log, and any header, path or query may contain a credential. */
export function logEncoder({ accessLog = "off" }: Site): object {
  const omit = { filter: "delete" };
  const onlyPath = { filter: "regexp", regexp: "^[^/]+//[^/?]*|[?;#].*", value: "" };
  const fields = {
    "request>headers": omit,
    "request>uri": accessLog === "paths" ? onlyPath : omit,
    ...(accessLog !== "off" && { resp_headers: omit, user_id: omit }),
  };
  return { format: "filter", wrap: { format: "json" }, fields };
}
