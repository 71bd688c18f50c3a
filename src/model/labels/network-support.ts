import type { Node } from "../generated/types.ts";
import { NO_ENCRYPTION_LABEL } from "./wireguard-keys.ts";

/** Engine label with the reason why a node does not support overlay networks. */
export const NO_NETWORKS_LABEL = "io.skein.networks.missing";

/** Returns the reason, as reported by the node, why it cannot join an overlay network. */
export function unsupportedNetworkReason(node: Node, encrypted: boolean): string | undefined {
  const labels = node.description?.engine?.labels;
  return labels?.[NO_NETWORKS_LABEL] ?? (encrypted ? labels?.[NO_ENCRYPTION_LABEL] : undefined);
}

/** Engine label of a node whose tasks have derived IPv6 addresses on the ingress network. */
export const MESH_IPV6_LABEL = "io.skein.networks.mesh-ipv6";

export function hasMeshIpv6(node: Node | undefined): boolean {
  return node?.description?.engine?.labels[MESH_IPV6_LABEL] === "true";
}

/** Engine label of a Skein node whose engine can create a bridge without IPv4. */
export const IPV6_ONLY_LABEL = "io.skein.networks.ipv6-only";

export function supportsIpv6Only({ description }: Node): boolean {
  return description?.engine?.labels[IPV6_ONLY_LABEL] === "true";
}
