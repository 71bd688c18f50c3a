import type { ServedRoute, Site, Upstream } from "./site.ts";

const HAS_BODY = [
  { header_regexp: { "Content-Length": { pattern: "[1-9]" } } },
  { header: { "Transfer-Encoding": ["chunked"] } },
];

/** Marks the requests that Go's HTTP client sends again if a reused connection breaks. */
export const MARK_REPEATABLE = {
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

/** Excludes gRPC-Web, which works over HTTP/1.1. */
const IS_GRPC = { header: { "Content-Type": ["application/grpc", "application/grpc+*"] } };

/** Caddy would pass on a trusted proxy's whole list, which begins with the client's own claims. */
const VERIFIED_HEADERS = {
  request: {
    set: {
      "X-Forwarded-For": ["{http.vars.client_ip}"],
      "X-Forwarded-Proto": ["{http.vars.scheme}"],
    },
  },
};

/**
 * A request may crash its task, so it reaches at most two. On a reused connection, Go's own repeat
 * makes that crash look like a failed connect. So a repeatable request redials only without the pool.
 */
export function forward(site: Site, route: ServedRoute): object {
  const { earlierPort, stickyCookie, hasGrpc } = route;
  // Each task refuses one of the two ports, so half of all connects fail.
  const redial = earlierPort ? { ...REDIAL, try_interval: "20ms" } : REDIAL;
  const policy = stickyCookie && { policy: "cookie", name: stickyCookie };
  const attempt = (keepAlive: object, retries: object, versions?: readonly string[]): object => ({
    handle: [
      {
        ...reverseProxy(route, { keep_alive: keepAlive, versions }),
        load_balancing: { ...retries, selection_policy: policy },
        headers: site.trustedProxies && VERIFIED_HEADERS,
      },
    ],
  });
  const grpc = hasGrpc ? [{ match: [IS_GRPC], ...attempt(POOLED, redial, ["h2c"]) }] : [];
  const errors = { routes: [attempt({ enabled: false }, redial)] };
  const twice = { handler: "subroute", routes: [attempt(POOLED, ONCE)], errors };
  const repeatable = { match: [{ vars: { repeatable: ["yes"] } }], handle: [twice] };
  return { handler: "subroute", routes: [...grpc, repeatable, attempt(POOLED, redial)] };
}

function dnsSource(upstream: Upstream | undefined, port: number): object | undefined {
  if (upstream?.dnsName === undefined) return undefined;
  return {
    source: "a",
    name: upstream.dnsName,
    port: String(port),
    // Well below the time for which the leader defers the stop of a task.
    refresh: "500ms",
    // Many applications listen only on IPv4. This field needs Caddy 2.7.
    ...(upstream.isDualStack && { versions: { ipv4: true, ipv6: false } }),
  };
}

function reverseProxy(route: ServedRoute, transport: object): object {
  const { upstream, port, earlierPort, earlierUpstream = upstream } = route;
  const virtualAddress = upstream?.virtualAddress;
  return {
    handler: "reverse_proxy",
    dynamic_upstreams: earlierPort
      ? {
          source: "multi",
          sources: [dnsSource(upstream, port), dnsSource(earlierUpstream, earlierPort)],
        }
      : dnsSource(upstream, port),
    upstreams: virtualAddress && [{ dial: `${virtualAddress}:${port}` }],
    transport: {
      protocol: "http",
      // Leaves time for one retransmitted SYN.
      dial_timeout: "1500ms",
      ...transport,
      // Otherwise Caddy asks for gzip on the client's behalf, and decompresses.
      compression: false,
    },
  };
}
