/**
 * Type of `GetNetworkRequest.appdata` that requests a status, and of the `Network.extra` that
 * returns it as JSON. Older managers ignore the request.
 */
export const NETWORK_STATUS_TYPE = "skein.v1/network-status+json";

/** The field names are Docker's. */
export interface SubnetStatus {
  /** Includes the network, gateway and broadcast addresses. */
  readonly IPsInUse: number;
  readonly DynamicIPsAvailable: number;
}

export interface NetworkStatus {
  readonly IPAM: { readonly Subnets: Readonly<Record<string, SubnetStatus>> };
}
