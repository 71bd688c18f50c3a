import type { OverlayService } from "../../../model/generated/types.ts";
import { isIpv6 } from "../addresses.ts";
import { CONTAINER_TABLE } from "../container-rules.ts";

/**
 * Returns rules for `containerScript` that serve the published ports of a program that listens only on
 * its own name. They translate only connections that would be refused. UDP is left out: a datagram
 * that precedes the server's start would misdirect its whole flow.
 */
export function ownNameRules(
  { ofProject, ports }: OverlayService,
  ingressAddresses: readonly string[],
  ownAddresses: readonly string[],
): readonly string[] {
  const targets = new Set(
    ports.flatMap(({ protocol, target }) => (protocol === "tcp" ? target : [])),
  );
  if (!ofProject || targets.size === 0) return [];
  const chain = `${CONTAINER_TABLE} own_name`;
  return [
    `add chain ${chain} { type nat hook prerouting priority -108; }`,
    // Matches any socket.
    `add rule ${chain} socket transparent <= 1 return`,
    ...ingressAddresses.flatMap((address) => {
      const own = ownAddresses.find((each) => isIpv6(each) === isIpv6(address));
      const ip = isIpv6(address) ? "ip6" : "ip";
      const match = `${ip} daddr ${address} tcp dport { ${[...targets].join(", ")} }`;
      return own === undefined ? [] : `add rule ${chain} ${match} dnat ${ip} to ${own}`;
    }),
  ];
}
