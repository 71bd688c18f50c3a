import { fnv1a } from "../../base/bytes/fnv.ts";
import { makeOverlayPort, type OverlayPort } from "../../model/generated/types.ts";
import { isIpv6 } from "./addresses.ts";
import { chainsScript, type BalancedChain } from "./balancing/balanced-chain.ts";
import type { MeshService } from "./balancers.ts";
import { DNS_PORT } from "./dns/dns-redirect.ts";
import {
  CLOSED_S,
  HALF_CLOSED_S,
  UNANSWERED_S,
  timeoutChain,
} from "./firewall/conntrack-timeouts.ts";
import { tableScript } from "./firewall/table-script.ts";
import { BRIDGE_PREFIX, type NetworkPlan } from "./network-plan.ts";
import { MARKS, hex } from "./firewall/route-marks.ts";
import { PUBLISHED_PORTS, TARGET_PORTS } from "../../model/proxy/proxy-service.ts";

const PROTOCOLS = ["tcp", "udp", "sctp"];
const MAX_ZONE = 0xffffn;
/** The host's resolver may listen on any of these, as systemd-resolved does on 127.0.0.53. */
const STUB_RESOLVERS = "127.0.0.2-127.255.255.255";

/**
 * Time for which a port's IPv6 connections are relayed after a task has refused one. The relay hides
 * client addresses, so ports that preserve them use it only long enough for the client's retry.
 */
const RELAY_S = { mesh: 60, kept: 3 };

const TIMEOUTS_S = {
  syn_sent: UNANSWERED_S,
  close: CLOSED_S,
  time_wait: CLOSED_S,
  close_wait: HALF_CLOSED_S,
};

/** Each node has its own table, because several nodes may share a host. */
export function meshTable(nodeId: string): string {
  return `inet skein_${nodeId.slice(0, 12)}`;
}

/**
 * Routes connections to a published port on any host address to the service's tasks. They are
 * masqueraded, so that replies return through this node, unless the service preserves client
 * addresses and the backend is local.
 *
 * Published ports also work on 127.0.0.1, but only for the host itself. The kernel would reject
 * such a packet from outside only after the translation.
 */
function baseRules(table: string, network: NetworkPlan, brief: boolean): readonly string[] {
  const subnetList = (ipv6: boolean): string =>
    network.subnets.filter((each) => isIpv6(each) === ipv6).join(", ");
  const hasIpv6 = network.subnets.some(isIpv6);
  // IPv6 has no route_localnet, and link-local addresses cannot be forwarded.
  const relayed = hasIpv6
    ? ["ip6 daddr { ::1, fe80::/10 }", "meta nfproto ipv6 tcp dport @relayed"]
    : ["meta nfproto ipv6"];
  const ofSet = (set: string): string[] =>
    PROTOCOLS.map((each) => `meta l4proto ${each} ct original proto-dst @${set}_${each}`);
  return [
    `add map ${table} ports { type inet_proto . inet_service : verdict; }`,
    ...PROTOCOLS.flatMap((each) => [
      `add set ${table} mesh_${each} { type inet_service; }`,
      `add set ${table} kept_${each} { type inet_service; }`,
    ]),
    `add set ${table} direct4 { type ipv4_addr; }`,
    `add set ${table} direct6 { type ipv6_addr; }`,
    ...zoneRules(table),
    ...(brief ? timeoutChain(table, "brief", TIMEOUTS_S, hasIpv6) : []),
    ...(hasIpv6 ? relayFallbackRules(table, network.bridge) : []),
    ...["prerouting", "output"].flatMap((hook) => [
      `add chain ${table} ${hook} { type nat hook ${hook} priority -105; }`,
      ...(hook === "prerouting" ? [`add rule ${table} ${hook} ip daddr 127.0.0.0/8 return`] : []),
      ...relayed.map((match) => `add rule ${table} ${hook} ${match} return`),
      ...(brief
        ? [`add rule ${table} ${hook} fib daddr type local tcp dport @mesh_tcp jump brief`]
        : []),
      `add rule ${table} ${hook} fib daddr type local meta l4proto . th dport vmap @ports`,
    ]),
    `add chain ${table} source`,
    // `halfClosedRules` runs between the two jumps. Older kernels apply the last timeouts, newer the first.
    ...(brief ? [`add rule ${table} source meta l4proto tcp jump brief`] : []),
    `add rule ${table} source ip saddr 127.0.0.0/8 masquerade`,
    ...(subnetList(false) === ""
      ? []
      : [`add rule ${table} source ip saddr { ${subnetList(false)} } masquerade`]),
    ...(subnetList(true) === ""
      ? []
      : [`add rule ${table} source ip6 saddr { ${subnetList(true)} } masquerade`]),
    // A client on one of the task's overlays would get its reply directly.
    `add rule ${table} source iifname "${BRIDGE_PREFIX}*" masquerade`,
    ...ofSet("kept").map((match) => `add rule ${table} source ${match} return`),
    // A task would send its reply to a LAN client inside an overlay's subnet into that overlay.
    `add rule ${table} source ct mark & ${hex(MARKS.lan)} != 0 masquerade`,
    `add rule ${table} source ip daddr @direct4 return`,
    `add rule ${table} source ip6 daddr @direct6 return`,
    `add rule ${table} source masquerade`,
    `add chain ${table} postrouting { type nat hook postrouting priority 95; }`,
    ...ofSet("mesh").map(
      (match) =>
        `add rule ${table} postrouting oifname "${network.bridge}" ct status dnat ${match} goto source`,
    ),
    ...proxyRecoveryRules(table, network.bridge, brief),
  ];
}

/**
 * When the proxy joins or leaves a network, an engine before 28 may move its default route, and then
 * deletes its conntrack entries. A client's next packet restores one. These rules do so for the proxy's.
 *
 * Such an entry has the client as its replying side, so a new SYN from the same port is invalid, and
 * is not translated. The host would refuse it. It is dropped, and a retry follows the entry's expiry.
 */
function proxyRecoveryRules(table: string, bridge: string, brief: boolean): readonly string[] {
  const restoring = Object.entries({ ip: 4, ip6: 6 }).flatMap(([ip, family]) => [
    `add set ${table} proxies${family} { type ipv${family}_addr; }`,
    ...(["http", "https"] as const).flatMap((name) => {
      const untracked = `${ip} saddr @proxies${family} iifname "${bridge}" tcp flags & syn == 0 tcp sport ${TARGET_PORTS[name]}`;
      return [
        // In both hooks, for the same reason as in the chain `source`.
        ...(brief ? ["prerouting", "postrouting"] : []).map(
          (hook) => `add rule ${table} ${hook} ${untracked} jump brief`,
        ),
        `add rule ${table} postrouting ${untracked} oifname != "${bridge}" masquerade to :${PUBLISHED_PORTS[name]}`,
      ];
    }),
  ]);
  return [
    ...restoring,
    `add chain ${table} input { type filter hook input priority 0; }`,
    `add rule ${table} input ct state invalid tcp flags & (syn | ack) == syn tcp dport @mesh_tcp drop`,
  ];
}

/**
 * Tracks the flows to a served UDP port in a conntrack zone. A sender that never pauses keeps its
 * entry alive, and an entry from before the port was served has no translation. In the zone, its
 * next packet starts a new flow.
 */
function zoneRules(table: string): readonly string[] {
  return [
    `add map ${table} zones { type inet_service : verdict; }`,
    ...["prerouting", "output"].flatMap((hook) => [
      `add chain ${table} zone_${hook} { type filter hook ${hook} priority -300; }`,
      `add rule ${table} zone_${hook} udp dport @mesh_udp fib daddr type local udp dport vmap @zones`,
    ]),
  ];
}

/**
 * Serves IPv6 clients of a task that listens only on IPv4. The reset that answers their SYN is
 * dropped and marks the port, so the retransmitted SYN reaches the daemon's relay instead.
 */
function relayFallbackRules(table: string, bridge: string): readonly string[] {
  const port = "ct original proto-dst";
  const refusal = `meta nfproto ipv6 iifname "${bridge}" tcp flags == rst | ack ct direction reply ct status & (dnat | assured) == dnat`;
  return [
    `add set ${table} relayed { type inet_service; flags dynamic, timeout; timeout ${RELAY_S.mesh}s; }`,
    `add chain ${table} refused { type filter hook prerouting priority -150; }`,
    ...(["kept", "mesh"] as const).map(
      (set) =>
        `add rule ${table} refused ${refusal} ${port} @${set}_tcp update @relayed { ${port} timeout ${RELAY_S[set]}s } drop`,
    ),
  ];
}

/**
 * Returns a script that replaces the whole table, or deletes it if there is no ingress network.
 * `brief` enables short conntrack timeouts, which some kernels do not support.
 */
export function meshScript(
  table: string,
  network: NetworkPlan | undefined,
  services: readonly MeshService[],
  { brief }: { readonly brief: boolean } = { brief: true },
): readonly string[] {
  if (network === undefined) return tableScript(table, []);
  const chains = meshServicesScript(table, [], services);
  return tableScript(table, [...baseRules(table, network, brief), ...chains]);
}

/** Returns a script that updates the table incrementally. */
export function meshServicesScript(
  table: string,
  before: readonly MeshService[],
  after: readonly MeshService[],
): readonly string[] {
  return chainsScript(table, chainsOf(before), chainsOf(after));
}

/** Returns the other services that publish a port of the changed ones. An update must include them. */
export function portSharers(
  all: readonly MeshService[],
  changed: readonly MeshService[],
): readonly MeshService[] {
  const ids = new Set(changed.map(({ serviceId }) => serviceId));
  const names = new Set(changed.flatMap(({ ports }) => ports.map(chainName)));
  return all.flatMap((service) => {
    const ports = service.ports.filter((port) => names.has(chainName(port)));
    return ids.has(service.serviceId) || ports.length === 0 ? [] : { ...service, ports };
  });
}

function chainName({ protocol, published }: OverlayPort): string {
  return `port_${protocol}_${published}`;
}

interface PortUse {
  readonly service: MeshService;
  readonly port: OverlayPort;
}

function chainsOf(services: readonly MeshService[]): readonly BalancedChain[] {
  const byPort = new Map<string, [PortUse, ...PortUse[]]>();
  for (const service of services.filter(({ backends }) => backends.length > 0)) {
    for (const port of service.ports.map((each) => makeOverlayPort(each))) {
      // nftables cannot add a PROXY header, so the userspace proxy handles those ports.
      const isProxied = port.protocol === "tcp" && service.proxyProtocol !== 0;
      if (isProxied || !PROTOCOLS.includes(port.protocol)) continue;
      byPort.set(chainName(port), [{ service, port }, ...(byPort.get(chainName(port)) ?? [])]);
    }
  }
  return [...byPort.values()].flatMap(portChains);
}

/** If services share the port on different addresses, its chain tries the chain of each. */
function portChains(uses: readonly [PortUse, ...PortUse[]]): readonly BalancedChain[] {
  const [{ port }] = uses;
  const { protocol, published } = port;
  const [name, key] = [chainName(port), String(published)];
  const sets = uses.every(({ service }) => service.keepsClient) ? ["mesh", "kept"] : ["mesh"];
  const elements = [
    { set: "ports", key: `${protocol} . ${key}`, leads: true },
    ...sets.map((set) => ({ set: `${set}_${protocol}`, key, leads: false })),
  ];
  const addresses = uses.flatMap((use) => use.port.addresses).sort();
  const zone = protocol === "udp" ? [zoneChainOf({ ...port, addresses })] : [];
  if (uses.length === 1) return [serviceChain(name, elements, uses[0]), ...zone];
  const chains = uses.map((use) => serviceChain(`${name}_${use.service.serviceId}`, [], use));
  const firstRules = chains.map((chain) => `jump ${chain.name}`).sort();
  return [...chains, { name, elements, firstRules, backends: [], affinitySeconds: 0 }, ...zone];
}

function serviceChain(
  name: string,
  elements: BalancedChain["elements"],
  { service, port }: PortUse,
): BalancedChain {
  const { backends, affinitySeconds, directBackends = [] } = service;
  const inSet = (set: string, keys: readonly string[]): BalancedChain["elements"] =>
    keys.map((key) => ({ set: `${set}${isIpv6(key) ? 6 : 4}`, key, leads: false }));
  const isProxy = port.published === PUBLISHED_PORTS.https && port.target === TARGET_PORTS.https;
  return {
    name,
    elements: [
      ...elements,
      ...inSet("direct", directBackends),
      ...inSet("proxies", isProxy ? backends : []),
    ],
    backends,
    affinitySeconds,
    target: { protocol: port.protocol, port: port.target },
    firstRules: destinationRules(port.addresses, port.published),
  };
}

/** Leaves packets alone unless they are addressed to one of the subnets, if there are any. */
function destinationRules(subnets: readonly string[], port: number): readonly string[] {
  if (subnets.length === 0) return port === DNS_PORT ? [`ip daddr ${STUB_RESOLVERS} return`] : [];
  return [false, true].map((ipv6) => {
    // Not a set, because the elements of a set must not overlap.
    const mismatches = subnets
      .filter((each) => isIpv6(each) === ipv6)
      .map((subnet) => `${ipv6 ? "ip6" : "ip"} daddr != ${subnet}`);
    return [`meta nfproto ${ipv6 ? "ipv6" : "ipv4"}`, ...mismatches, "return"].join(" ");
  });
}

/** The zone depends on the port's addresses, so that running flows also follow a change of those. */
function zoneChainOf({ published, addresses }: OverlayPort): BalancedChain {
  return {
    name: `zone_${published}`,
    elements: [{ set: "zones", key: String(published), leads: true }],
    firstRules: [`ct original zone set ${1n + (fnv1a(addresses.join()) % MAX_ZONE)}`],
    backends: [],
    affinitySeconds: 0,
  };
}
