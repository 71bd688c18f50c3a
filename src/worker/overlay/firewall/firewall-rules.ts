import { isIpv6 } from "../addresses.ts";
import type { NetworkPlan } from "../network-plan.ts";
import { chainRules, deletionOf } from "./iptables-listing.ts";

export type FirewalledNetwork = Pick<NetworkPlan, "bridge" | "ingress">;

/** Captures the target of a rule that matches every packet. */
const UNCONDITIONAL = /^-A \S+ (?:-m comment --comment (?:"[^"]*"|\S+) )?-j (\S+)/;
/** Matches every packet that reaches the INPUT hook with a unicast address, as in ufw-not-local. */
const LOCAL_ONLY = " -m addrtype --dst-type LOCAL";

interface CatchAll {
  readonly chain: string;
  /** Index in the chain of the rule that drops or rejects. Undefined for the chain's policy. */
  readonly index?: number;
}

/**
 * Returns the iptables commands that let overlays work under a DROP policy or a catch-all rule, given
 * the output of `iptables -S`. Rules go directly before each catch-all, so the operator's other rules
 * take precedence. `owner` is their comment.
 */
export function firewallCommands(
  listing: string,
  networks: readonly FirewalledNetwork[],
  owner: string,
): readonly string[] {
  const lines = listing.replaceAll(`"${owner}"`, owner).split("\n");
  const suffix = ` -m comment --comment ${owner} -j ACCEPT`;
  const wanted = {
    FORWARD: networks.filter(({ bridge }) => !isManaged(lines, bridge)).flatMap(forwardMatches),
    INPUT: networks.flatMap(dnsMatches),
  };
  const kept = new Set<string>();
  const missing = Object.entries(wanted).flatMap(([hook, matches]) => {
    const visible = hook === "INPUT" ? lines.map((line) => line.replace(LOCAL_ONLY, "")) : lines;
    return findCatchAlls(visible, hook).flatMap((catchAll) => {
      const reached = chainRules(lines, catchAll.chain).slice(0, catchAll.index);
      return matches.flatMap((match) => {
        const line = `-A ${catchAll.chain} ${match}${suffix}`;
        if (reached.includes(line)) kept.add(line);
        return kept.has(line) ? [] : { ...catchAll, match, reached };
      });
    });
  });
  const isStale = (line: string): boolean => line.endsWith(suffix) && !kept.has(line);
  return [
    ...lines.filter(isStale).map(deletionOf),
    ...missing.map(({ chain, index, match, reached }) => {
      const position = reached.filter((line) => !isStale(line)).length + 1;
      return `${index === undefined ? `-A ${chain}` : `-I ${chain} ${position}`} ${match}${suffix}`;
    }),
  ];
}

/** An engine that manages iptables has rules of its own for packets from each bridge. */
function isManaged(lines: readonly string[], bridge: string): boolean {
  return lines.some((line) => /^-A DOCKER-(?!USER)/.test(line) && line.includes(` -i ${bridge} `));
}

/** State of the engine's iptables rules. "unseen" ones may be in the other variant of iptables. */
export type EngineRules = "present" | "missing" | "unseen";

/** `usesIptables` is the engine's setting, or undefined if its process is not visible. */
export function areRulesFlushed(
  rules: EngineRules,
  hasSeenRules: boolean,
  usesIptables: boolean | undefined,
): boolean {
  if (rules === "present" || usesIptables === false) return false;
  // Rules that this daemon has never seen may be switched off, or in the other variant of iptables.
  return hasSeenRules || (usesIptables === true && rules === "missing");
}

/** True if the output of `iptables -S` has the engine's chain, and its rules for each network with IPv4. */
export function hasEngineRules(listing: string, networks: readonly NetworkPlan[]): boolean {
  const lines = listing.split("\n");
  // After a reload of firewalld, engines before 28 restore all rules but those that isolate a bridge.
  // Overlays are isolated by the node's own table.
  const hasRules = (bridge: string): boolean =>
    isManaged(lines, bridge) || lines.includes(`-A FORWARD -i ${bridge} ! -o ${bridge} -j ACCEPT`);
  return (
    lines.includes("-N DOCKER") &&
    networks.every(({ bridge, subnets }) => hasRules(bridge) || subnets.every(isIpv6))
  );
}

/**
 * Follows unconditional jumps; iptables refuses loops between chains. A packet may avoid the
 * catch-all of one chain by a conditional RETURN, and then meet the next.
 */
function findCatchAlls(lines: readonly string[], hook: string): readonly CatchAll[] {
  const found = new Map<string, CatchAll>();
  /** Returns true if no packet comes back from the chain. */
  const follow = (chain: string): boolean => {
    let mayReturn = false;
    for (const [index, rule] of chainRules(lines, chain).entries()) {
      const [, target] = UNCONDITIONAL.exec(rule) ?? [];
      if (target === "RETURN") return false;
      if (target === "DOCKER-USER") continue; // Its rules are meant for containers.
      mayReturn ||= / -j RETURN$| -g \S+$/.test(rule);
      const isDenied = target === "DROP" || target === "REJECT";
      if (isDenied) found.set(chain, { chain, index });
      if (isDenied || target === "ACCEPT" || (target !== undefined && follow(target)))
        return !mayReturn;
    }
    return false;
  };
  const reachesPolicy = !follow(hook) && !found.has(hook);
  if (reachesPolicy && lines.includes(`-P ${hook} DROP`)) found.set(hook, { chain: hook });
  return [...found.values()];
}

function forwardMatches({ bridge, ingress }: FirewalledNetwork): readonly string[] {
  const mesh = ["-i", "-o"].map((side) => `${side} ${bridge} -m conntrack --ctstate DNAT`);
  return [`-i ${bridge} -o ${bridge}`, ...(ingress ? mesh : [])];
}

/** The DNS server may listen on another port, to which queries are translated. */
function dnsMatches({ bridge }: FirewalledNetwork): readonly string[] {
  return ["udp", "tcp"].map(
    (protocol) => `-i ${bridge} -p ${protocol} -m conntrack --ctorigdstport 53`,
  );
}

export function ipv6Table(nodeId: string): string {
  return `inet skein_v6_${nodeId.slice(0, 12)}`;
}

/**
 * Returns the contents of the table that masquerades the networks' IPv6 traffic. Engines before 27
 * do that only for IPv4. The rules of newer engines come first.
 */
export function ipv6Rules(table: string, networks: readonly NetworkPlan[]): readonly string[] {
  return masqueradeRules(table, outboundMatches(networks, "ip6"));
}

export function outboundTable(nodeId: string): string {
  return `ip skein_outbound_${nodeId.slice(0, 12)}`;
}

/** Returns the contents of the table that masquerades IPv4 traffic while the engine's rules are gone. */
export function outboundRules(
  table: string,
  networks: readonly NetworkPlan[],
  hasDefaultBridge: boolean,
): readonly string[] {
  const fromDefault = hasDefaultBridge ? ['iifname "docker0" oifname != "docker0"'] : [];
  return masqueradeRules(table, [...outboundMatches(networks, "ip"), ...fromDefault]);
}

function outboundMatches(
  networks: readonly NetworkPlan[],
  family: "ip" | "ip6",
): readonly string[] {
  return networks.flatMap(({ bridge, subnets, internal }) =>
    subnets
      .filter((subnet) => !internal && isIpv6(subnet) === (family === "ip6"))
      .map((subnet) => `${family} saddr ${subnet} oifname != "${bridge}"`),
  );
}

function masqueradeRules(table: string, matches: readonly string[]): readonly string[] {
  if (matches.length === 0) return [];
  return [
    `add chain ${table} source { type nat hook postrouting priority 105; }`,
    ...matches.map((match) => `add rule ${table} source ${match} masquerade`),
  ];
}
