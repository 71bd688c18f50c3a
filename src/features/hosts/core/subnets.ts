// A node rejects an overlay whose subnet contains its own address or a manager's.

import type { NetworkResource } from "../../../cli/engine-api/network.ts";
import { containsIp, parseIpAddress, parseIpSubnet } from "../../../model/ip-address.ts";
import type { HostFacts } from "./host-facts.ts";

export type NetworkSubnets = Pick<NetworkResource, "Name" | "Driver" | "IPAM">;

/** The default pool gives out this part first, and most private cloud networks begin here too. */
const DEFAULT_START = "10.0.0.0/12";
const OTHER_POOLS = ["10.160.0.0/12", "10.176.0.0/12", "10.192.0.0/12"];

/** Returns the pools for a new cluster on `hosts`, or undefined if the default suits them. */
export function choosePools(hosts: readonly HostFacts[]): readonly string[] | undefined {
  const isFree = (pool: string): boolean => !hosts.some((host) => findAddressIn(pool, host));
  const pool = isFree(DEFAULT_START) ? undefined : OTHER_POOLS.find(isFree);
  return pool === undefined ? undefined : [pool];
}

export function subnetRefusal(
  host: HostFacts,
  networks: readonly NetworkSubnets[],
): string | undefined {
  for (const { Name, IPAM } of networks.filter(({ Driver }) => Driver === "overlay")) {
    for (const { Subnet = "" } of IPAM?.Config ?? []) {
      const address = findAddressIn(Subnet, host);
      if (address !== undefined)
        return `its address ${address} is in the subnet ${Subnet} of the network ${Name}. Give the host another address, or the network another subnet (docs/troubleshoot/networks.md#subnet-conflicts)`;
    }
  }
  return undefined;
}

/** Ignores the bridges of overlays, which a former node may still have. */
function findAddressIn(cidr: string, { addresses }: HostFacts): string | undefined {
  const subnet = parseIpSubnet(cidr);
  return addresses.find(({ name, address }) => {
    const ip = parseIpAddress(address);
    return subnet && ip && containsIp(subnet, ip) && !name.startsWith("skb");
  })?.address;
}
