import type { NetworkPlan } from "./network-plan.ts";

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
