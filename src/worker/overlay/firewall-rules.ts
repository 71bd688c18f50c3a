import { isIpv6 } from "./addresses.ts";
import { BRIDGE_PREFIX, type NetworkPlan } from "./network-plan.ts";

export type FirewalledNetwork = Pick<NetworkPlan, "bridge" | "ingress">;

/** Captures the target of a rule that matches every packet. */
const UNCONDITIONAL = /^-A \S+ (?:-m comment --comment (?:"[^"]*"|\S+) )?-j (\S+)/;

interface CatchAll {
  readonly chain: string;
  /** Index in the chain of the rule that drops or rejects. Undefined for the chain's policy. */
  readonly index?: number;
}

/**
 * Returns the iptables commands that let overlays work under a DROP policy or a catch-all rule, given
 * the output of `iptables -S`. Rules go directly before the catch-all, so the operator's other rules
 * take precedence. `owner` is their comment.
 */
export function firewallCommands(
  listing: string,
  networks: readonly FirewalledNetwork[],
  owner: string,
): readonly string[] {
  const lines = listing.replaceAll(`"${owner}"`, owner).split("\n");
  const suffix = ` -m comment --comment ${owner} -j ACCEPT`;
  // An engine that manages iptables has rules of its own for packets from each bridge.
  const isManaged = (bridge: string): boolean =>
    lines.some((line) => /^-A DOCKER-(?!USER)/.test(line) && line.includes(` -i ${bridge} `));
  const wanted = {
    FORWARD: networks.filter(({ bridge }) => !isManaged(bridge)).flatMap(forwardMatches),
    INPUT: networks.flatMap(dnsMatches),
  };
  const kept = new Set<string>();
  const missing = Object.entries(wanted).flatMap(([hook, matches]) => {
    const catchAll = findCatchAll(lines, hook);
    if (!catchAll) return [];
    const reached = chainRules(lines, catchAll.chain).slice(0, catchAll.index);
    return matches.flatMap((match) => {
      const line = `-A ${catchAll.chain} ${match}${suffix}`;
      if (reached.includes(line)) kept.add(line);
      return kept.has(line) ? [] : { ...catchAll, match, reached };
    });
  });
  const isStale = (line: string): boolean => line.endsWith(suffix) && !kept.has(line);
  return [
    ...lines.filter(isStale).map((line) => line.replace("-A", "-D")),
    ...missing.map(({ chain, index, match, reached }) => {
      const position = reached.filter((line) => !isStale(line)).length + 1;
      return `${index === undefined ? `-A ${chain}` : `-I ${chain} ${position}`} ${match}${suffix}`;
    }),
  ];
}

/** Follows unconditional jumps. iptables refuses loops between chains. */
function findCatchAll(lines: readonly string[], chain: string): CatchAll | undefined {
  for (const [index, rule] of chainRules(lines, chain).entries()) {
    const [, target] = UNCONDITIONAL.exec(rule) ?? [];
    if (target === "DROP" || target === "REJECT") return { chain, index };
    if (target === "ACCEPT" || target === "RETURN") break;
    const nested = target === undefined ? undefined : findCatchAll(lines, target);
    if (nested) return nested;
  }
  return lines.includes(`-P ${chain} DROP`) ? { chain } : undefined;
}

function chainRules(lines: readonly string[], chain: string): readonly string[] {
  return lines.filter((line) => line.startsWith(`-A ${chain} `));
}

function forwardMatches({ bridge, ingress }: FirewalledNetwork): readonly string[] {
  const mesh = ["-i", "-o"].map((side) => `${side} ${bridge} -m conntrack --ctstate DNAT`);
  return [`-i ${bridge} -o ${bridge}`, ...(ingress ? mesh : [])];
}

function dnsMatches({ bridge }: FirewalledNetwork): readonly string[] {
  return ["udp", "tcp"].map((protocol) => `-i ${bridge} -p ${protocol} -m ${protocol} --dport 53`);
}

/**
 * Returns a script that masquerades and isolates the networks' IPv6 traffic, or deletes the table if
 * none has IPv6. Engines before 27 do both only for IPv4. The rules of newer engines come first.
 */
export function ipv6Script(nodeId: string, networks: readonly NetworkPlan[]): readonly string[] {
  const table = `inet skein_v6_${nodeId.slice(0, 12)}`;
  const dropTable = [`add table ${table}`, `delete table ${table}`];
  const rules = networks.flatMap(rulesOf);
  if (rules.length === 0) return dropTable;
  return [
    ...dropTable,
    `add table ${table}`,
    `add chain ${table} source { type nat hook postrouting priority 105; }`,
    `add chain ${table} forward { type filter hook forward priority 5; }`,
    `add rule ${table} forward meta nfproto ipv4 accept`,
    `add rule ${table} forward ct state established,related accept`,
    `add rule ${table} forward ct status dnat accept`,
    ...rules.map((rule) => `add rule ${table} ${rule}`),
  ];
}

function rulesOf({ bridge, subnets, internal }: NetworkPlan): readonly string[] {
  const ipv6 = subnets.filter(isIpv6);
  if (ipv6.length === 0) return [];
  const entering = `forward oifname "${bridge}" iifname != "${bridge}"`;
  if (internal)
    return [`${entering} drop`, `forward iifname "${bridge}" oifname != "${bridge}" drop`];
  return [
    `${entering} iifname "${BRIDGE_PREFIX}*" drop`,
    ...ipv6.map((subnet) => `source ip6 saddr ${subnet} oifname != "${bridge}" masquerade`),
  ];
}
