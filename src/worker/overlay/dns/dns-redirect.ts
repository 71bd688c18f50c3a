import { isIpv6 } from "../addresses.ts";
import type { NetworkPlan } from "../network-plan.ts";

/** The socket that serves port 53 of one gateway address. */
export interface DnsListener {
  readonly bridge: string;
  readonly address: string;
  readonly port: number;
}

/** A network on whose gateways the DNS server listens. */
export type ServedNetwork = Pick<NetworkPlan, "id" | "bridge" | "gateways">;

export const DNS_PORT = 53;
/** The address of the engine's resolver in every container. */
export const ENGINE_RESOLVER = "127.0.0.11";

/**
 * Ports of the DNS server, in order of preference. Port 53 stays free for the host's own resolver and
 * for services. These are unassigned by IANA, and only root can bind them while the daemon is down.
 */
export const LISTEN_PORTS: readonly number[] = [291, 292, 293, 294, 295, 296, 297, 298];

const TRANSPORT = "meta l4proto { tcp, udp }";

/**
 * Suppresses refusals during the upgrade from a release whose rules do not. The package or the
 * operator adds it (docs/reference/releases.md), and the daemon deletes it.
 */
export const UPGRADE_TABLE = "inet skein_upgrade";

export function dnsTable(nodeId: string): string {
  return `inet skein_dns_${nodeId.slice(0, 12)}`;
}

/**
 * Returns the contents of a table that translates port 53 of each gateway to its listener, before the
 * routing mesh (priority -105) or the engine can capture the query.
 *
 * A listener accepts queries only from its own bridge and from the host, because the receiving
 * address decides which names and upstream servers an unknown client gets.
 *
 * Each port has its own conntrack zone. Otherwise a client that keeps one UDP socket, such as nginx,
 * would keep an entry from before these rules alive and never reach the listener. The first chain to
 * set a zone wins, so this one precedes the mesh's (priority -300), which may publish port 53.
 *
 * While the daemon restarts, UDP queries get no ICMP error. Newer engines would turn it into an
 * immediate SERVFAIL, and the client would use up its retries before the daemon is back.
 */
export function dnsRedirectRules(
  table: string,
  listeners: readonly DnsListener[],
): readonly string[] {
  if (listeners.length === 0) return [];
  const ports = [...new Set(listeners.map(({ port }) => port))].join(", ");
  return [
    ...["zones", "redirects", "guards"].map((chain) => `add chain ${table} ${chain}`),
    ...["prerouting", "output"].flatMap((hook) => [
      `add chain ${table} early_${hook} { type filter hook ${hook} priority -310; }`,
      `add rule ${table} early_${hook} ${TRANSPORT} th dport 53 jump zones`,
      `add chain ${table} ${hook} { type nat hook ${hook} priority -110; }`,
      `add rule ${table} ${hook} ${TRANSPORT} th dport 53 jump redirects`,
    ]),
    `add chain ${table} input { type filter hook input priority -5; }`,
    `add rule ${table} input iifname != "lo" ${TRANSPORT} th dport { ${ports} } jump guards`,
    `add chain ${table} refusals { type filter hook output priority 0; }`,
    `add rule ${table} refusals ct state related ct original zone { ${ports} } drop`,
    ...listeners.flatMap(rulesOf).map((rule) => `add rule ${table} ${rule}`),
  ];
}

function rulesOf({ bridge, address, port }: DnsListener): readonly string[] {
  const [ip, host] = isIpv6(address) ? ["ip6", `[${address}]`] : ["ip", address];
  const toGateway = `${ip} daddr ${address} ${TRANSPORT}`;
  return [
    `zones ${toGateway} ct original zone set ${port}`,
    `redirects ${toGateway} dnat ${ip} to ${host}:${port}`,
    `guards ${toGateway} th dport ${port} iifname != "${bridge}" drop`,
  ];
}
