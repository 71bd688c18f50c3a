import type { Node } from "../../../cli/engine-api/node.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isUp } from "../../../model/node/condition.ts";
import { isPublicAddress } from "../../../model/node/public-address.ts";
import type { HostFacts } from "./host-facts.ts";
import { addressOf } from "./nodes.ts";

interface Host {
  /** The address at which the other nodes reach this host. */
  readonly address: string;
  readonly facts: HostFacts;
  readonly loginAddresses?: readonly string[];
}

/**
 * Returns the public address that SSH dials, if the cluster uses a private one. The host's own report
 * does not count, because a worker could then put any address into DNS.
 */
export function publicAddressOf(
  host: Host,
  hosts: readonly Host[],
  nodes: readonly Node[],
): string | undefined {
  // A host on a LAN often has a global IPv6 address. A name with several addresses is a proxy's.
  const [address, second] = new Set(host.loginAddresses?.filter((each) => !each.includes(":")));
  if (address === undefined || second !== undefined) return undefined;
  if (!isPublicAddress(address) || isPublicAddress(host.address)) return undefined;
  const ofOthers = [
    ...hosts.flatMap((other) => (other === host ? [] : (other.loginAddresses ?? []))),
    ...nodes
      .filter((node) => isUp(node) && node.ID !== host.facts.swarm?.NodeID)
      .flatMap((node) => [addressOf(node), LABELS.publicAddress.read(node.Spec.Labels)]),
  ];
  // A shared address is that of a gateway, which forwards a port to each host.
  return ofOthers.includes(address) ? undefined : address;
}
