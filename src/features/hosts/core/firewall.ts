export interface ClusterPorts {
  readonly managerPort: string;
  readonly dataPathPort: number;
  readonly isEncrypted: boolean;
}

/** Source of the VXLAN packets inside WireGuard. */
const TUNNEL_PREFIX = "fd73:6b65:696e::/64";

/** Returns the commands that open the cluster's ports to `addresses`, with an introduction. */
export function firewallAdvice(
  firewalls: readonly string[],
  addresses: readonly string[],
  { managerPort, dataPathPort, isEncrypted }: ClusterPorts,
): string {
  const udpPorts = isEncrypted ? [dataPathPort + 1] : [dataPathPort, dataPathPort + 1];
  const family = addresses[0]?.includes(":") ? "ipv6" : "ipv4";
  const commands = [...new Set(firewalls)].flatMap((firewall) => {
    const allow = (protocol: string, port: number | string, from = "$node", ip = family): string =>
      firewall === "ufw"
        ? `ufw allow proto ${protocol} from ${from} to any port ${port}`
        : `firewall-cmd --permanent --add-rich-rule="rule family=${ip} source address=${from} port port=${port} protocol=${protocol} accept"`;
    return [
      `for node in ${[...new Set(addresses)].sort().join(" ")}; do`,
      `  ${allow("tcp", managerPort)}`,
      ...udpPorts.map((port) => `  ${allow("udp", port)}`),
      "done",
      allow("udp", dataPathPort - 1, TUNNEL_PREFIX, "ipv6"),
      ...(firewall === "ufw" ? [] : ["firewall-cmd --reload"]),
    ];
  });
  return [
    `Any firewall, also your provider's, must pass TCP ${managerPort} and UDP ${udpPorts.join(" and ")} between the nodes. On each node that has one, run:`,
    ...commands.map((line) => `  ${line}`),
  ].join("\n");
}
