import type { Cluster, Network, Node } from "../generated/types.ts";
import { isPublicAddress } from "../node/public-address.ts";
import {
  ENCRYPTED_BY_CLUSTER,
  ENCRYPTED_OPTION,
  isEncrypted,
  isEncryptedByCluster,
} from "../overlay-options.ts";
import { dataPathAddressOf } from "./data-path.ts";
import { LABELS } from "./table.ts";

export const PLAIN_OVERLAYS_RISK =
  "Their traffic can be read on its way, and forged by anyone who reaches the tunnel port.";

/** Returns undefined if the operator has not chosen. */
export function encryptsOverlays(cluster: Partial<Cluster> | undefined): boolean | undefined {
  return LABELS.encrypt.read(cluster?.spec?.annotations.labels);
}

/**
 * Applies the cluster's setting to an overlay's driver state. The spec keeps what the user asked for.
 * Returns `network` itself if nothing changes.
 */
export function withEncryption(network: Network, cluster: Partial<Cluster> | undefined): Network {
  const { driverState, spec } = network;
  const isWanted = encryptsOverlays(cluster) === true;
  const isCurrent = isWanted
    ? isEncrypted(driverState)
    : !isEncryptedByCluster(network) || isEncrypted(spec.driverConfig);
  if (isCurrent || driverState?.name !== "overlay") return network;
  // Docker encrypts if the option has any value.
  const others = Object.entries(driverState.options).filter(([key]) => key !== ENCRYPTED_OPTION);
  const options = {
    ...Object.fromEntries(others),
    ...(isWanted && { [ENCRYPTED_OPTION]: ENCRYPTED_BY_CLUSTER }),
  };
  return { ...network, driverState: { ...driverState, options } };
}

/** Returns the nodes whose plain tunnels end at a public address, unless the operator has chosen that. */
export function exposedNodes(
  cluster: Cluster | undefined,
  nodes: readonly Node[],
): readonly Node[] {
  if (encryptsOverlays(cluster) !== undefined) return [];
  return nodes.filter(
    (node) =>
      !LABELS.networksMissing.isSet(node.description?.engine?.labels) &&
      isPublicAddress(dataPathAddressOf(node)),
  );
}

export function plainOverlaysWarning(hosts: string): string {
  return (
    `WARNING: overlay networks are not encrypted, and use a public address on ${hosts}. ${PLAIN_OVERLAYS_RISK} ` +
    "Open the WireGuard port (docs/network/ports.md) and run 'skein swarm update --encrypt', or accept this with --encrypt=false"
  );
}
