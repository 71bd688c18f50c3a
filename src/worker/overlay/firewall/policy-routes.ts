/**
 * Policy routing that keeps an overlay from hiding the machines in its subnet. The bridge's route
 * stays in the main table, where the engine expects it, and rules lead around it. So if another
 * program deletes the rules, the overlay keeps working.
 */
import {
  containsIp,
  formatSubnet,
  overlap,
  parseIpAddress,
  parseIpSubnet,
  type IpSubnet,
} from "../../../model/ip-address.ts";
import { isIpv6 } from "../addresses.ts";
import type { NetworkPlan } from "../network-plan.ts";
import type { HostRoute } from "../subnet-conflict.ts";
import { MARKS, hex } from "./route-marks.ts";

export const ROUTE_TABLES = {
  /** Each subnet, through its bridge. */
  overlay: "7564001",
  /** Each address of a task or node, through its bridge. */
  used: "7564002",
  /** Each subnet, by the route that it would take without its bridge. */
  lan: "7564003",
} as const;

/** The first precedes Tailscale's rules (5210). The others only replace the main table (32766). */
const PRIORITIES = { overlay: 5000, used: 32700, lan: 32701 } as const;
/** Shorter prefixes stand for a default route, such as 0.0.0.0/1 of a VPN, or 2000::/3. */
const MIN_LAN_PREFIX = 4;

export interface PolicyRule {
  readonly isIpv6: boolean;
  readonly priority: number;
  readonly table: string;
  /** Source in CIDR notation. */
  readonly from?: string | undefined;
  /** Packet mark as VALUE/MASK, in hexadecimal. */
  readonly mark?: string | undefined;
}

export interface Policy {
  readonly rules: readonly PolicyRule[];
  readonly routes: readonly HostRoute[];
}

export interface PolicyChange {
  readonly put: Policy;
  readonly removed: Policy;
}

/** An overlay's subnet that the host also reaches by another route. */
export interface SharedSubnet {
  readonly network: Pick<NetworkPlan, "id" | "name" | "bridge">;
  readonly subnet: string;
  readonly gateway: string;
  /** Route of the main table that the bridge's route hides, if any. */
  readonly hidden: HostRoute | undefined;
}

export function isOwnTable(table: string | undefined): boolean {
  return Object.values<string | undefined>(ROUTE_TABLES).includes(table);
}

export function isDefaultRoute({ subnet }: HostRoute): boolean {
  return Number(subnet.split("/")[1]) < MIN_LAN_PREFIX;
}

/**
 * `routes` must omit Skein's own. A default route counts only for IPv4: an IPv6 subnet is either
 * random, or routed to the nodes on purpose.
 */
export function sharedSubnets(
  networks: readonly NetworkPlan[],
  routes: readonly HostRoute[],
): readonly SharedSubnet[] {
  const candidates = routes
    .filter((route) => !(isIpv6(route.subnet) && isDefaultRoute(route)))
    .flatMap((route) => {
      const value = parseIpSubnet(route.subnet);
      return value ? [{ route, value }] : [];
    })
    .toSorted(
      (a, b) =>
        b.value.prefixBits - a.value.prefixBits || (a.route.metric ?? 0) - (b.route.metric ?? 0),
    );
  return networks.flatMap((network) =>
    network.subnets.flatMap((text, at) => {
      const [own, gateway] = [parseIpSubnet(text), network.gateways[at]];
      if (own === undefined || gateway === undefined) return [];
      const others = candidates.filter(({ value }) => overlap(own, value));
      if (others.length === 0) return [];
      const best = others.find(({ route }) => route.table === undefined);
      // An equal or narrower route is not hidden. `SubnetGuard` reports that conflict.
      const hidden = best && best.value.prefixBits < own.prefixBits ? best.route : undefined;
      return [{ network, subnet: formatSubnet(own), gateway, hidden }];
    }),
  );
}

/** The routes are in a safe order: those to the LAN come after those of the tasks. */
export function planPolicy(
  shared: readonly SharedSubnet[],
  addressesOn: (networkId: string) => readonly string[],
): Policy {
  const { overlay, lan } = ROUTE_TABLES;
  return {
    rules: [false, true].flatMap((ipv6) => rulesOf(shared, ipv6)),
    routes: [
      ...shared.map(({ subnet, network }) => ({ subnet, device: network.bridge, table: overlay })),
      ...shared.flatMap((each) => addressRoutes(each, addressesOn(each.network.id))),
      ...shared.flatMap(({ subnet, hidden }) => (hidden ? { ...hidden, subnet, table: lan } : [])),
    ],
  };
}

/** Returns the routes that keep these addresses on the overlay. Skips those of other subnets. */
export function addressRoutes(
  { subnet, network, hidden }: SharedSubnet,
  addresses: readonly string[],
): readonly HostRoute[] {
  const own = hidden && parseIpSubnet(subnet);
  return addresses
    .filter((each) => own !== undefined && contains(own, each))
    .map((each) => ({
      subnet: hostSubnet(each),
      device: network.bridge,
      table: ROUTE_TABLES.used,
    }));
}

export function policyDifference(actual: Policy, desired: Policy): PolicyChange {
  const without = <T>(all: readonly T[], others: readonly T[], key: (item: T) => string): T[] => {
    const keys = new Set(others.map(key));
    return all.filter((each) => !keys.has(key(each)));
  };
  return {
    put: {
      rules: without(desired.rules, actual.rules, ruleKey),
      routes: without(desired.routes, actual.routes, routeKey),
    },
    removed: {
      rules: without(actual.rules, desired.rules, ruleKey),
      // `put` replaces a route to the same destination without a gap.
      routes: without(actual.routes, desired.routes, ({ table, subnet }) => `${table} ${subnet}`),
    },
  };
}

function rulesOf(shared: readonly SharedSubnet[], ipv6: boolean): readonly PolicyRule[] {
  const gateways = shared.map(({ gateway }) => gateway).filter((each) => isIpv6(each) === ipv6);
  if (gateways.length === 0) return [];
  const rule = (name: keyof typeof PRIORITIES, match: Partial<PolicyRule> = {}): PolicyRule => ({
    isIpv6: ipv6,
    priority: PRIORITIES[name],
    table: ROUTE_TABLES[name],
    ...match,
  });
  // A connection to a published port on 127.0.0.1 is routed again before it gets its mark.
  const sources = [...gateways.map(hostSubnet), ...(ipv6 ? [] : ["127.0.0.0/8"])];
  return [
    rule("overlay", { mark: `${hex(MARKS.overlay)}/${hex(MARKS.overlay)}` }),
    ...sources.map((from) => rule("overlay", { from })),
    rule("used", { mark: `${hex(0)}/${hex(MARKS.lan)}` }),
    rule("lan"),
  ];
}

function ruleKey({ isIpv6: ipv6, priority, table, from, mark }: PolicyRule): string {
  return [ipv6, priority, table, from, mark].join(" ");
}

function routeKey({ table, subnet, device, gateway, source }: HostRoute): string {
  return [table, subnet, device, gateway, source].join(" ");
}

function hostSubnet(address: string): string {
  return `${address}/${isIpv6(address) ? 128 : 32}`;
}

function contains(subnet: IpSubnet, text: string): boolean {
  const address = parseIpAddress(text);
  return address !== undefined && containsIp(subnet, address);
}
