import { isIpv6 } from "./addresses.ts";
import { BRIDGE_PREFIX, type NetworkPlan } from "./network-plan.ts";

export type FirewalledNetwork = Pick<NetworkPlan, "bridge" | "ingress">;

/**
 * Returns the iptables commands that let overlays work under a DROP policy, given the output of
 * `iptables -S`. Rules are appended, so the operator's own take precedence. `owner` is their comment.
 */
export function firewallCommands(
  listing: string,
  networks: readonly FirewalledNetwork[],
  owner: string,
): readonly string[] {
  const lines = listing.replaceAll('"', "").split("\n");
  const suffix = ` -m comment --comment ${owner} -j ACCEPT`;
  const existing = lines.filter((line) => line.endsWith(suffix));
  // An engine that manages iptables has rules of its own for packets from each bridge.
  const isManaged = (bridge: string): boolean =>
    lines.some((line) => /^-A DOCKER-(?!USER)/.test(line) && line.includes(` -i ${bridge} `));
  const desired = [
    ...(lines.includes("-P FORWARD DROP")
      ? networks.filter(({ bridge }) => !isManaged(bridge)).flatMap(forwardRules)
      : []),
    ...(lines.includes("-P INPUT DROP") ? networks.flatMap(dnsRules) : []),
  ].map((rule) => `-A ${rule}${suffix}`);
  return [
    ...existing.filter((line) => !desired.includes(line)).map((line) => line.replace("-A", "-D")),
    ...desired.filter((line) => !existing.includes(line)),
  ];
}

function forwardRules({ bridge, ingress }: FirewalledNetwork): readonly string[] {
  const mesh = ["-i", "-o"].map((side) => `FORWARD ${side} ${bridge} -m conntrack --ctstate DNAT`);
  return [`FORWARD -i ${bridge} -o ${bridge}`, ...(ingress ? mesh : [])];
}

function dnsRules({ bridge }: FirewalledNetwork): readonly string[] {
  return ["udp", "tcp"].map(
    (protocol) => `INPUT -i ${bridge} -p ${protocol} -m ${protocol} --dport 53`,
  );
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
