import type { OverlayNetwork } from "../../model/generated/types.ts";
import { bareAddress, hardwareAddress } from "./addresses.ts";
import {
  insideAddress,
  insideTunnelPort,
  wireGuardDevice,
  wireGuardPort,
} from "./wireguard-plan.ts";
import { deriveIpv6 } from "../../model/labels/derived-ipv6.ts";
import { DEFAULT_DATA_PATH_PORT } from "../../model/overlay-options.ts";

/**
 * Desired state of one network on this node: an engine bridge and a VXLAN tunnel to the other
 * nodes.
 */
export interface NetworkPlan {
  readonly id: string;
  readonly name: string;
  readonly vxlanId: number;
  /** UDP port of the tunnel, identical on all nodes. */
  readonly tunnelPort: number;
  /** UDP port that must be open between nodes. */
  readonly underlayPort: number;
  /** Interface names. */
  readonly bridge: string;
  readonly tunnel: string;
  readonly subnets: readonly string[];
  /** This node's own address in each subnet. */
  readonly gateways: readonly string[];
  readonly bridgeMac: string | undefined;
  /** Zero derives the MTU from the underlay. */
  readonly mtu: number;
  readonly internal: boolean;
  readonly attachable: boolean;
  readonly ingress: boolean;
  /** WireGuard interface and local tunnel address, if the network is encrypted. */
  readonly encryption: { readonly device: string; readonly inside: string } | undefined;
  /** The same network with its derived IPv6 subnet last, for a node that can use it. */
  readonly dualStack?: NetworkPlan;
}

/** Interface names are limited to 15 characters, and a VXLAN id needs up to 8. */
export const BRIDGE_PREFIX = "skb";
export const TUNNEL_PREFIX = "skv";
/** nftables patterns for the bridges of overlays, and for the default names of the engine's others. */
export const CONTAINER_BRIDGES = [`${BRIDGE_PREFIX}*`, "docker0", "br-*"];

export function planNetwork(network: OverlayNetwork, nodeId: string): NetworkPlan {
  const plan = planAllocated(network, nodeId);
  const gateway = deriveIpv6(network.derivedSubnet, plan.gateways);
  if (gateway === undefined) return plan;
  const subnets = [...plan.subnets, network.derivedSubnet];
  return { ...plan, dualStack: { ...plan, subnets, gateways: [...plan.gateways, gateway] } };
}

function planAllocated(network: OverlayNetwork, nodeId: string): NetworkPlan {
  const { id, name, vxlanId, mtu, internal, attachable, encrypted, ingress } = network;
  const port = network.tunnelPort || DEFAULT_DATA_PATH_PORT;
  const gateways = network.gateways.map(bareAddress);
  // Skip subnets in which this node has no address. They are listed last.
  const subnets = network.subnets.slice(0, gateways.length);
  return {
    id,
    name,
    vxlanId,
    subnets,
    gateways,
    mtu,
    internal,
    attachable,
    ingress,
    tunnelPort: encrypted ? insideTunnelPort(port) : port,
    underlayPort: encrypted ? wireGuardPort(port) : port,
    encryption: encrypted
      ? { device: wireGuardDevice(nodeId), inside: insideAddress(nodeId) }
      : undefined,
    bridge: `${BRIDGE_PREFIX}${vxlanId}`,
    tunnel: `${TUNNEL_PREFIX}${vxlanId}`,
    bridgeMac: hardwareAddress(gateways),
  };
}

/** A network interface of the host. */
export interface Link {
  readonly name: string;
  readonly kind: "bridge" | "vxlan" | "other";
  readonly mtu: number;
  readonly mac: string;
  /** Bridge that the interface is attached to. */
  readonly master?: string | undefined;
  readonly up: boolean;
  /** Free-form text that identifies the node that created the interface. */
  readonly alias: string;
  /** Addresses without prefix lengths. */
  readonly addresses?: readonly string[];
  /**
   * True if the bridge has the sysctls that `configureBridge` sets. Undefined if they are
   * read-only.
   */
  readonly admitsMesh?: boolean | undefined;
  /** True if the interface's bridge learns MAC addresses from it. */
  readonly isLearning?: boolean | undefined;
  /** Undefined, like the fields below, for a tunnel that needs `adoptTunnel`. */
  readonly vxlanId?: number | undefined;
  /** UDP port of the tunnel. */
  readonly port?: number | undefined;
  /** Local endpoint address of the tunnel. */
  readonly local?: string | undefined;
  /** Underlying interface of the tunnel. Deleting it also deletes the tunnel. */
  readonly over?: string | undefined;
}

export interface TunnelSpec {
  readonly name: string;
  readonly vxlanId: number;
  /** UDP port of the tunnel. */
  readonly port: number;
  readonly bridge: string;
  readonly mtu: number;
  readonly local: string | undefined;
  readonly over: string | undefined;
  readonly alias: string;
}

/** `adopt` is for a tunnel of an earlier process, whose VXLAN settings are unknown. */
export function tunnelAction(
  desired: TunnelSpec,
  link: Link | undefined,
): "keep" | "adopt" | "create" {
  if (link?.kind !== "vxlan" || !link.up || link.master !== desired.bridge) return "create";
  if (link.mtu !== desired.mtu || link.alias !== desired.alias) return "create";
  if (link.vxlanId === undefined) return "adopt";
  const settings = ["vxlanId", "port", "local", "over"] as const;
  return settings.every((key) => link[key] === desired[key]) ? "keep" : "create";
}
