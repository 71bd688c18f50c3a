export interface ClusterPorts {
  readonly managerPort: string;
  readonly dataPathPort: number;
  readonly isEncrypted: boolean;
}

/** Source of the VXLAN packets inside WireGuard. */
const TUNNEL_PREFIX = "fd73:6b65:696e::/64";

export const FIREWALLS = ["ufw", "firewalld", "nftables", "iptables"] as const;
export type Firewall = (typeof FIREWALLS)[number];

interface Rule {
  readonly protocol: "tcp" | "udp";
  readonly port: number | string;
  readonly from: string;
  readonly isIpv6: boolean;
}

/** Each firewall's command for a rule, and its last line. Rules are inserted, to precede a final reject. */
const SYNTAX: Readonly<Record<Firewall, readonly [(rule: Rule) => string, ...string[]]>> = {
  ufw: [
    ({ protocol, port, from }) => `ufw allow proto ${protocol} from ${from} to any port ${port}`,
  ],
  firewalld: [
    ({ protocol, port, from, isIpv6 }) =>
      `firewall-cmd --permanent --add-rich-rule="rule family=${isIpv6 ? "ipv6" : "ipv4"} source address=${from} port port=${port} protocol=${protocol} accept"`,
    "firewall-cmd --reload",
  ],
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

/** Returns the commands that open the cluster's ports to `addresses`, with an introduction. */
export function firewallAdvice(
  firewalls: readonly Firewall[],
  addresses: readonly string[],
  { managerPort, dataPathPort, isEncrypted }: ClusterPorts,
): string {
  const udpPorts = isEncrypted ? [dataPathPort + 1] : [dataPathPort, dataPathPort + 1];
  const node = { from: "$node", isIpv6: addresses[0]?.includes(":") === true };
  const commands = [...new Set(firewalls)].flatMap((firewall) => {
    const [allow, ...last] = SYNTAX[firewall];
    return [
      `for node in ${[...new Set(addresses)].sort().join(" ")}; do`,
      `  ${allow({ ...node, protocol: "tcp", port: managerPort })}`,
      ...udpPorts.map((port) => `  ${allow({ ...node, protocol: "udp", port })}`),
      "done",
      allow({ protocol: "udp", port: dataPathPort - 1, from: TUNNEL_PREFIX, isIpv6: true }),
      ...last,
    ];
  });
  return [
    `Any firewall, also your provider's, must pass TCP ${managerPort} and UDP ${udpPorts.join(" and ")} between the nodes. On each node that has one, run:`,
    ...commands.map((line) => `  ${line}`),
  ].join("\n");
}
