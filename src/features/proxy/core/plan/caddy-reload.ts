// A plain reload loses requests: Go's server closes idle connections at once, and drops the request
// of each connection that is still in its handshake. So every configuration gets ports of its own.
// Their closing makes Caddy apply `shutdown_delay`, during which new connections go to the next one's.

import { fnv1a } from "../../../../base/bytes/fnv.ts";
import { RELOAD_OVERLAP_MS } from "../../../../model/proxy/reload.ts";
import { PORTS } from "./caddy-config.ts";

/** Below the ephemeral ports. */
const OWN_PORTS = { first: 20_000, count: 10_000 };
/** An open WebSocket keeps its whole configuration in memory. */
const STREAM_CLOSE_DELAY = "168h";
export const STEERING_TABLE = "inet skein_reload";
const SCHEMES = ["http", "https"] as const;

type OwnPorts = Readonly<Record<(typeof SCHEMES)[number], number>>;

/** Takes the output of `caddy version`. Releases before 2.11 ignore SIGUSR1. */
export function canReload(version: string): boolean {
  return Number(/^v?2\.(\d+)\./m.exec(version)?.[1]) >= 11;
}

/** Finds the configurations' listeners in the text of /proc/net/tcp. */
export function ownPortsIn(sockets: string): readonly number[] {
  return [...sockets.matchAll(/: 0+:(\w{4}) 0+:0000 0A /g)]
    .map(([, port = ""]) => Number.parseInt(port, 16))
    .filter((port) => port >= OWN_PORTS.first && port < OWN_PORTS.first + OWN_PORTS.count);
}

/**
 * Chooses two free ports for a configuration, from a hash of its id. The first free ones would not do:
 * Caddy may be about to open them for a configuration that the daemon wrote before a crash.
 */
export function chooseOwnPorts(configId: string, open: readonly number[]): OwnPorts {
  const http = OWN_PORTS.first + 2 * Number(fnv1a(configId) % BigInt(OWN_PORTS.count / 2));
  return open.includes(http) ? chooseOwnPorts(`${configId}+`, open) : { http, https: http + 1 };
}

interface Rendered {
  readonly apps: { readonly http: { servers: { http?: object; https: object } } };
}

/** Takes the output of `renderCaddyConfig`, which must also load in older releases of Caddy. */
export function reloadableConfig(config: string, own: OwnPorts): string {
  const handler = '"handler":"reverse_proxy"';
  const parsed = JSON.parse(
    config.replaceAll(handler, `${handler},"stream_close_delay":"${STREAM_CLOSE_DELAY}"`),
  ) as Rendered;
  const { http } = parsed.apps;
  const { servers } = http;
  // A server with TLS can have only one plain port.
  servers.http ??= { ...servers.https, tls_connection_policies: undefined };
  for (const scheme of SCHEMES)
    servers[scheme] = { ...servers[scheme], listen: [`:${PORTS[scheme]}`, `:${own[scheme]}`] };
  // A grace period would also apply to reloads. The engine limits the time of a stop.
  Object.assign(http, { shutdown_delay: `${RELOAD_OVERLAP_MS}ms`, grace_period: undefined });
  return JSON.stringify(parsed);
}

/** Returns nftables rules for the container. They expire, so that nothing depends on the daemon. */
export function steeringRules(own: OwnPorts): readonly string[] {
  return [
    `add set ${STEERING_TABLE} steered { type inet_service; flags timeout; }`,
    `add chain ${STEERING_TABLE} prerouting { type nat hook prerouting priority -115; }`,
    ...SCHEMES.flatMap((scheme) => [
      `add element ${STEERING_TABLE} steered { ${PORTS[scheme]} timeout ${2 * RELOAD_OVERLAP_MS}ms }`,
      `add rule ${STEERING_TABLE} prerouting tcp dport @steered tcp dport ${PORTS[scheme]} redirect to :${own[scheme]}`,
    ]),
  ];
}
