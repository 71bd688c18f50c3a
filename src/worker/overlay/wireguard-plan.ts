import { fnv1a } from "../../base/bytes/fnv.ts";
import type { OverlayPeer } from "../../model/generated/types.ts";
import { formatIp, parseIpAddress } from "../../model/ip-address.ts";
import { isWireGuardKey } from "../../model/node/wireguard-keys.ts";
import { bareAddress } from "./addresses.ts";

export interface WireGuardPeer {
  readonly publicKey: string;
  /** The peer's address inside WireGuard, which is its only allowed IP. */
  readonly inside: string;
  /** The peer's underlay address. */
  readonly nodeAddress: string;
}

/** Desired state of this node's WireGuard interface. */
export interface WireGuardPlan {
  readonly device: string;
  /** This node's address inside WireGuard. */
  readonly inside: string;
  /** UDP port of WireGuard itself. */
  readonly port: number;
  /** UDP port of the VXLAN tunnels inside WireGuard. */
  readonly tunnelPort: number;
  /** Sorted by public key. */
  readonly peers: readonly WireGuardPeer[];
}

/**
 * Unique local prefix for addresses inside WireGuard: `fd` followed by "skein" in ASCII. Source:
 * RFC 4193.
 */
const PREFIX = [0xfd, ...[0x73, 0x6b, 0x65, 0x69, 0x6e], 0, 0];
export const INSIDE_PREFIX_LENGTH = 64;

export const WIREGUARD_PREFIX = "skw";

/** Interface names are limited to 15 characters. */
export function wireGuardDevice(nodeId: string): string {
  return `${WIREGUARD_PREFIX}${nodeId.slice(0, 12)}`;
}

/** Derives a node's WireGuard address from its id, so that every node can compute it. */
export function insideAddress(nodeId: string): string {
  const hash = fnv1a(nodeId);
  const bytes = Array.from({ length: 8 }, (_, at) => Number((hash >> BigInt(56 - 8 * at)) & 0xffn));
  return formatIp([...PREFIX, ...bytes]);
}

export function wireGuardPort(tunnelPort: number): number {
  return tunnelPort + 1;
}

/** Encrypted tunnels use their own UDP port, so that unencrypted packets can never reach them. */
export function insideTunnelPort(tunnelPort: number): number {
  return tunnelPort - 1;
}

/** Returns the nodes with a valid key and address, deduplicated across networks. */
export function wireGuardPeers(peers: readonly OverlayPeer[]): readonly WireGuardPeer[] {
  const byInside = new Map<string, WireGuardPeer>();
  for (const { nodeId, publicKey, nodeAddress } of peers) {
    if (!isWireGuardKey(publicKey) || parseIpAddress(nodeAddress) === undefined) continue;
    const inside = insideAddress(nodeId);
    byInside.set(inside, { publicKey, inside, nodeAddress: bareAddress(nodeAddress) });
  }
  const byKey = new Map([...byInside.values()].map((peer) => [peer.publicKey, peer]));
  return [...byKey.values()].toSorted((left, right) => (left.publicKey < right.publicKey ? -1 : 1));
}

/**
 * Returns the contents of the table that drops traffic of encrypted tunnels outside WireGuard, even if
 * the interface is deleted, and allows only tunnel traffic inside it.
 */
export function wireGuardRules(table: string, plan: WireGuardPlan | undefined): readonly string[] {
  if (plan === undefined) return [];
  const { device, tunnelPort } = plan;
  const chain = (name: string): string =>
    `add chain ${table} ${name} { type filter hook ${name} priority -300; }`;
  return [
    chain("input"),
    `add rule ${table} input iifname "${device}" udp dport ${tunnelPort} accept`,
    `add rule ${table} input iifname "${device}" meta l4proto ipv6-icmp accept`,
    `add rule ${table} input iifname "${device}" drop`,
    `add rule ${table} input udp dport ${tunnelPort} drop`,
    chain("output"),
    `add rule ${table} output oifname != "${device}" udp dport ${tunnelPort} drop`,
    chain("forward"),
    `add rule ${table} forward iifname "${device}" drop`,
    `add rule ${table} forward oifname "${device}" drop`,
  ];
}

/** Each node has its own table, because several nodes may share a host. */
export function wireGuardTable(nodeId: string): string {
  return `inet skein_wg_${nodeId.slice(0, 12)}`;
}
