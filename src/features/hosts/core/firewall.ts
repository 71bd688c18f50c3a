export interface ClusterPorts {
  readonly managerPort: string;
  readonly dataPathPort: number;
  readonly isEncrypted: boolean;
}

/** Source of the VXLAN packets inside WireGuard. */
const TUNNEL_PREFIX = "fd73:6b65:696e::/64";

export const FIREWALLS = ["ufw", "firewalld", "nftables", "iptables"] as const;
export type Firewall = (typeof FIREWALLS)[number];

/** Plain rules have no standard file in which to save them. */
export function canOpen(firewall: Firewall): boolean {
  return firewall === "ufw" || firewall === "firewalld";
}

export interface Rule {
  readonly protocol: "tcp" | "udp";
  readonly port: number;
  readonly from: string;
  readonly isIpv6: boolean;
}

/** Each firewall's command for a rule, and its last line. Rules are inserted, to precede a final reject. */
const SYNTAX: Readonly<Record<Firewall, readonly [(rule: Rule) => string, ...string[]]>> = {
  ufw: [
    ({ protocol, port, from }) => `ufw allow proto ${protocol} from ${from} to any port ${port}`,
  ],
  firewalld: [(rule) => `firewall-cmd --permanent ${richRule(rule)}`, "firewall-cmd --reload"],
  nftables: [
    ({ protocol, port, from, isIpv6 }) =>
      `nft insert rule inet filter input ${isIpv6 ? "ip6" : "ip"} saddr ${from} ${protocol} dport ${port} accept`,
    "# Add them to /etc/nftables.conf too, with those in docs/network/ports.md#nftables.",
  ],
  iptables: [
    ({ protocol, port, from, isIpv6 }) =>
      `${isIpv6 ? "ip6tables" : "iptables"} -I INPUT -p ${protocol} -s ${from} --dport ${port} -j ACCEPT`,
    "# Add them to the rules that are loaded at boot too, as in /etc/iptables.",
  ],
};

function richRule({ protocol, port, from, isIpv6 }: Rule): string {
  return `--add-rich-rule="rule family=${isIpv6 ? "ipv6" : "ipv4"} source address=${from} port port=${port} protocol=${protocol} accept"`;
}

function udpPortsOf({ dataPathPort, isEncrypted }: ClusterPorts): readonly number[] {
  return isEncrypted ? [dataPathPort + 1] : [dataPathPort, dataPathPort + 1];
}

export function peerRules(
  ports: ClusterPorts,
  from: string,
  isIpv6 = from.includes(":"),
): readonly Rule[] {
  return [
    { from, isIpv6, protocol: "tcp", port: Number(ports.managerPort) },
    ...udpPortsOf(ports).map((port): Rule => ({ from, isIpv6, protocol: "udp", port })),
  ];
}

export function tunnelRule({ dataPathPort }: ClusterPorts): Rule {
  return { protocol: "udp", port: dataPathPort - 1, from: TUNNEL_PREFIX, isIpv6: true };
}

/**
 * Returns a script that applies and saves the rules for one source. firewalld gets each twice, in the
 * source's zone, because a reload would drop the rules that the admin has not saved.
 */
export function openingScript(firewall: Firewall, from: string, rules: readonly Rule[]): string {
  if (firewall === "ufw") return `set -e; exec >/dev/null; ${rules.map(SYNTAX.ufw[0]).join("; ")}`;
  const device = `$(ip -o route get ${from} | grep -o " dev [^ ]*" | cut -c 6-)`;
  const zones = [
    ...(from === TUNNEL_PREFIX
      ? []
      : [`--get-zone-of-source=${from}`, `--get-zone-of-interface="${device}"`]),
    "--get-default-zone",
  ];
  return `set -e; ${zones.map((query) => `zone=$(firewall-cmd ${query} 2>/dev/null)`).join(" || ")};
    for mode in --permanent ""; do
      output=$(firewall-cmd $mode --zone="$zone" ${rules.map(richRule).join(" ")} 2>&1) || { echo "$output" >&2; exit 1; };
    done`;
}

/** Returns the commands that open the cluster's ports to `addresses`, with an introduction. */
export function firewallAdvice(
  firewalls: readonly Firewall[],
  addresses: readonly string[],
  ports: ClusterPorts,
): string {
  const rules = peerRules(ports, "$node", addresses[0]?.includes(":") === true);
  const commands = [...new Set(firewalls)].flatMap((firewall) => {
    const [allow, ...last] = SYNTAX[firewall];
    return [
      `for node in ${[...new Set(addresses)].sort().join(" ")}; do`,
      ...rules.map((rule) => `  ${allow(rule)}`),
      "done",
      allow(tunnelRule(ports)),
      ...last,
    ];
  });
  return [
    `Any firewall, also your provider's, must pass TCP ${ports.managerPort} and UDP ${udpPortsOf(ports).join(" and ")} between the nodes. On each node that has one, run:`,
    ...commands.map((line) => `  ${line}`),
    ...(firewalls.some(canOpen) ? ["For ufw and firewalld, --open-ports does that."] : []),
  ].join("\n");
}
