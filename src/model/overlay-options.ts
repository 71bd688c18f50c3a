import type { Driver, Network } from "./generated/types.ts";

/** Source: moby libnetwork overlay. */
export const VXLAN_IDS_OPTION = "com.docker.network.driver.overlay.vxlanid_list";

/** "false" on an IPv6-only network. Swarm's `NetworkSpec` has no field for it. */
export const ENABLE_IPV4_OPTION = "com.docker.network.enable_ipv4";

/** Source: RFC 7348, section 5. */
export const DEFAULT_DATA_PATH_PORT = 4789;

export const MTU_OPTION = "com.docker.network.driver.mtu";
export const ENCRYPTED_OPTION = "encrypted";

/** Returns one id per IPv4 subnet, in subnet order, and one for an IPv6-only network. */
export function vxlanIdsOf(driver: Driver | undefined): readonly number[] {
  const text = driver?.options[VXLAN_IDS_OPTION] ?? "";
  return text
    .split(",")
    .map(Number)
    .filter((id) => Number.isInteger(id) && id > 0);
}

/** Returns 0 if no valid MTU is configured. */
export function mtuOf(driver: Driver | undefined): number {
  const mtu = Number(driver?.options[MTU_OPTION] ?? 0);
  return Number.isInteger(mtu) && mtu > 0 ? mtu : 0;
}

/** An `encrypted` option without a value counts as true. */
export function isEncrypted(driver: Driver | undefined): boolean {
  const value = driver?.options[ENCRYPTED_OPTION];
  return value !== undefined && value !== "false";
}

/** Value of `ENCRYPTED_OPTION` in the driver state, if the cluster's setting has added it. */
export const ENCRYPTED_BY_CLUSTER = "swarm";

export function isEncryptedByCluster({ driverState }: Network): boolean {
  return driverState?.options[ENCRYPTED_OPTION] === ENCRYPTED_BY_CLUSTER;
}

export function isIpv6Only(network: Network | undefined): boolean {
  const configs = network?.ipam?.configs ?? [];
  return configs.length > 0 && configs.every(({ subnet }) => subnet.includes(":"));
}
