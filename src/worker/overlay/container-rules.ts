import { hardwareAddress, isIpv6 } from "./addresses.ts";
import { chainsScript, type BalancedChain } from "./balancing/balanced-chain.ts";
import type { Balancer } from "./balancers.ts";
import { ENGINE_RESOLVER } from "./dns/dns-redirect.ts";
import { loopbackGuard } from "./firewall/loopback-guard.ts";
import { tableScript } from "./firewall/table-script.ts";

/** The table in a container's own network namespace. */
export const CONTAINER_TABLE = "inet skein";

/**
 * Shows a service's virtual address as the source of its task. The receiver translates, so the
 * network carries only task addresses, and an old and a new task can both keep their connections.
 * A TCP connection that is older than these rules would break if it were translated.
 */
const SOURCE_RULES: readonly string[] = [
  "add map inet skein source4 { type ipv4_addr : ipv4_addr; }",
  "add map inet skein source6 { type ipv6_addr : ipv6_addr; }",
  "add chain inet skein sources { type nat hook input priority 100; }",
  "add rule inet skein sources tcp flags & (syn | ack) != syn return",
  "add rule inet skein sources snat ip to ip saddr map @source4",
  "add rule inet skein sources snat ip6 to ip6 saddr map @source6",
];

/**
 * Translates each virtual address to one of the service's tasks. The conntrack zone makes a retry
 * of a connection attempt from before these rules count as a new connection. Connections to a
 * service without tasks are rejected immediately.
 */
const BASE: readonly string[] = [
  "add map inet skein virtual4 { type ipv4_addr : verdict; }",
  "add map inet skein virtual6 { type ipv6_addr : verdict; }",
  "add set inet skein all4 { type ipv4_addr; }",
  "add set inet skein all6 { type ipv6_addr; }",
  ...pathRules("", "output", "output"),
  ...pathRules("routed_", "prerouting", "forward"),
];

/** Rules for the container's own packets, or for those that it routes, as a VPN gateway does. */
function pathRules(prefix: string, first: string, last: string): readonly string[] {
  const chain = (name: string, type: string, rules: readonly string[]): readonly string[] => [
    `add chain inet skein ${prefix}${name} { type ${type}; }`,
    ...rules.map((rule) => `add rule inet skein ${prefix}${name} ${rule}`),
  ];
  const virtual = ["ip daddr @all4", "ip6 daddr @all6"];
  return [
    ...chain(
      "early",
      `filter hook ${first} priority -300`,
      virtual.map((match) => `${match} ct original zone set 1`),
    ),
    ...chain("output", `nat hook ${first} priority -105`, [
      "ip daddr vmap @virtual4",
      "ip6 daddr vmap @virtual6",
    ]),
    ...chain("late", `filter hook ${last} priority 10`, [
      ...virtual.map((match) => `${match} meta l4proto tcp reject with tcp reset`),
      ...virtual.map((match) => `${match} reject`),
    ]),
  ];
}

/** Returns a script that replaces the whole table. */
export function containerScript(balancers: readonly Balancer[]): readonly string[] {
  return tableScript(CONTAINER_TABLE, [
    ...BASE,
    ...SOURCE_RULES,
    ...balancersScript([], balancers),
  ]);
}

/** Returns a script that updates the table incrementally. */
export function balancersScript(
  before: readonly Balancer[],
  after: readonly Balancer[],
): readonly string[] {
  return chainsScript(CONTAINER_TABLE, before.map(chainOf), after.map(chainOf));
}

function chainOf({
  chain,
  addresses,
  backends,
  sources = [],
  pinned,
  affinitySeconds,
}: Balancer): BalancedChain {
  const families = new Set(backends.map(isIpv6));
  const elements = addresses.flatMap((key) => {
    const family = isIpv6(key) ? 6 : 4;
    const known = { set: `all${family}`, key, leads: false };
    const leads = { set: `virtual${family}`, key, leads: true };
    const translated = sources
      .filter((each) => key === addresses.find((first) => isIpv6(first) === isIpv6(each)))
      .map((each) => ({ set: `source${family}`, key: each, value: key, leads: false }));
    return [known, ...(families.has(isIpv6(key)) ? [leads] : []), ...translated];
  });
  const firstRules = pinned ? [`ip daddr ${pinned.address} dnat ip to ${pinned.backend}`] : [];
  return { name: chain, firstRules, elements, backends, affinitySeconds };
}

/**
 * Returns a script that sends queries for the engine's resolver to `gateway`, or stops doing so.
 * Proxies such as nginx are often configured with that address. The redirect needs `route_localnet`,
 * so the guard keeps other hosts away from the container's loopback addresses.
 */
export function resolverScript(gateway: string | undefined): readonly string[] {
  if (gateway === undefined) return ["flush chain ip skein_dns output"];
  const dns = "meta l4proto { tcp, udp } th dport 53";
  return tableScript("ip skein_dns", [
    ...loopbackGuard("ip skein_dns", "iif != lo"),
    "add chain ip skein_dns output { type nat hook output priority -105; }",
    `add rule ip skein_dns output ip daddr ${ENGINE_RESOLVER} ${dns} dnat to ${gateway}`,
    "add chain ip skein_dns source { type nat hook postrouting priority 95; }",
    `add rule ip skein_dns source ip saddr 127.0.0.0/8 ip daddr ${gateway} masquerade`,
  ]);
}

/**
 * Returns host scripts that add and remove MAC translation for a starting container. Other nodes
 * reply to the MAC address derived from `addresses`, while the container still has a random one.
 * The rules learn the random address, and stop translating when the container uses the derived one.
 */
export function macTranslation(addresses: readonly string[]): {
  readonly add: readonly string[];
  readonly remove: readonly string[];
} {
  const mac = hardwareAddress(addresses) ?? "";
  const table = `bridge skein_mac_${mac.replaceAll(":", "")}`;
  // The timeout makes a table harmless if a crash leaves it behind.
  const learned = "flags dynamic,timeout; timeout 10s; size 4;";
  const rules = addresses.flatMap((address) => {
    const [ip, type] = isIpv6(address) ? ["ip6", "ipv6_addr"] : ["ip", "ipv4_addr"];
    return [
      `add map ${table} random_${ip} { type ${type} : ether_addr; ${learned} }`,
      `add rule ${table} frames ${ip} saddr ${address} add @random_${ip} { ${ip} saddr : ether saddr }`,
      `add rule ${table} frames ether daddr ${mac} ether daddr != @derived ether daddr set ${ip} daddr map @random_${ip}`,
    ];
  });
  const add = tableScript(table, [
    `add set ${table} derived { type ether_addr; ${learned} }`,
    `add chain ${table} frames { type filter hook prerouting priority -300; }`,
    `add rule ${table} frames ether saddr ${mac} update @derived { ether saddr } return`,
    ...rules,
  ]);
  return { add, remove: tableScript(table, []) };
}
