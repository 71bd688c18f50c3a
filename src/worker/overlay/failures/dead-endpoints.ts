import type { OverlayChange, OverlayEndpoint } from "../../../model/generated/types.ts";
import { bareAddress, endpointAddresses } from "../addresses.ts";
import type { OverlayNames } from "../dns/overlay-names.ts";
import type { Difference } from "../overlay-tables.ts";

/**
 * Returns the tasks that have just been given up or have ended. An ended task has closed its
 * connections, unless its host lost power or its last packets were lost. Standalone containers are
 * omitted: they can lose their reservation and keep running.
 */
export function deadEndpoints(
  differences: readonly Difference<OverlayEndpoint>[],
): readonly OverlayEndpoint[] {
  return differences
    .filter(({ before, after }) => !after || (after.givenUp && before?.givenUp !== true))
    .flatMap(({ before, after }) => after ?? before ?? [])
    .filter(({ serviceId }) => serviceId !== "");
}

/** Returns the addresses of a dead endpoint, or none if one of them has a new owner. */
export function deadAddresses(
  endpoint: OverlayEndpoint,
  names: Pick<OverlayNames, "isInUse">,
): readonly string[] {
  const addresses = endpointAddresses(endpoint).map(bareAddress);
  return addresses.some((each) => names.isInUse(endpoint.networkId, each)) ? [] : addresses;
}

/** Returns a node's addresses on a network. Its gateways are the source of the mesh's connections. */
export function addressesOfNode(
  { peers, endpoints }: Pick<OverlayChange, "peers" | "endpoints">,
  nodeId: string,
): readonly string[] {
  const owners = [
    ...peers.map((each) => ({ id: each.nodeId, addresses: each.gateways })),
    ...endpoints.map((each) => ({ id: each.nodeId, addresses: endpointAddresses(each) })),
  ];
  const addressesOf = (isOwn: boolean): readonly string[] =>
    owners.flatMap(({ id, addresses }) =>
      (id === nodeId) === isOwn ? addresses.map(bareAddress) : [],
    );
  const reused = new Set(addressesOf(false));
  return addressesOf(true).filter((each) => !reused.has(each));
}
