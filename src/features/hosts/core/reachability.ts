// Reasons why the nodes would not reach each other, which show before any host has changed.

import type { Node } from "../../../cli/engine-api/node.ts";
import { isPublicAddress } from "../../../model/node/public-address.ts";
import type { HostFacts } from "./host-facts.ts";
import { addressOf } from "./nodes.ts";

interface Addition {
  readonly login: string;
  readonly name: string;
  readonly address: string;
  readonly step: "init" | "join" | "none";
  readonly facts: HostFacts;
  readonly loginAddresses?: readonly string[];
}

interface Plan {
  readonly additions: readonly Addition[];
  readonly promotions: readonly string[];
  readonly isEncrypted: boolean;
}

export function reachabilityRefusals(
  { additions, promotions, isEncrypted }: Plan,
  nodes: readonly Node[],
): readonly string[] {
  const joining = additions.filter(({ step }) => step !== "none");
  if (nodes.length + joining.length < 2) return [];
  const outside = [...nodes.map(addressOf), ...joining.map(({ address }) => address)].find(
    isPublicAddress,
  );
  return joining.flatMap((host) => {
    const { login, name, address, step, facts } = host;
    if (isEncrypted && facts.dropsIpv6)
      return `${login}: ufw drops the IPv6 inside encrypted networks: set IPV6=yes in /etc/default/ufw there, and run 'ufw reload'`;
    const translated = translatedAddress(host);
    const isManager = step === "init" || promotions.includes(name);
    if (!isManager || translated === undefined || outside === undefined) return [];
    return (
      `${login}: its provider translates ${translated} to ${address}, which ${outside} cannot reach, so it cannot be a manager. ` +
      "Add the other hosts first, and then this one with --worker. If all share a private network or VPN, name it with --interface"
    );
  });
}

/** Returns the public address through which SSH reaches a host that has only a private one, as on EC2. */
function translatedAddress({ address, loginAddresses = [], facts }: Addition): string | undefined {
  const isOwn = facts.addresses.some((each) => loginAddresses.includes(each.address));
  return isPublicAddress(address) || isOwn ? undefined : loginAddresses.find(isPublicAddress);
}
