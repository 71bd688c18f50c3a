import { fnv1a } from "../../base/bytes/fnv.ts";
import type { OverlayPeer } from "../../model/generated/types.ts";
import { formatIp, parseIpAddress } from "../../model/ip-address.ts";
import { isWireGuardKey } from "../../model/node/wireguard-keys.ts";
import { bareAddress } from "./addresses.ts";
import { joinHostPort } from "../../base/notation/host-port.ts";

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

export interface PeerPath {
  /** Address and port. WireGuard replaces them with the source of each authentic packet. */
  readonly endpoint: string;
  /** Wall time of the latest handshake, or 0. */
  readonly handshakeMs: number;
}

/** No session lasts longer. Source: the WireGuard paper, section 6.1, Reject-After-Time. */
const SESSION_MS = 180_000;

/**
 * Returns the keys of the peers that have moved, or are silent at a learned endpoint. The others keep
 * their endpoint, because a peer behind NAT is not reachable at the address that it reports.
 */
export function staleEndpoints(
  { peers, port }: Pick<WireGuardPlan, "peers" | "port">,
  earlier: readonly WireGuardPeer[],
  paths: ReadonlyMap<string, PeerPath> | undefined,
  nowMs: number,
): readonly string[] {
  const addresses = new Map(earlier.map(({ publicKey, nodeAddress }) => [publicKey, nodeAddress]));
  return peers.flatMap(({ publicKey, nodeAddress }) => {
    const path = paths?.get(publicKey);
    if (!path || path.endpoint === joinHostPort(nodeAddress, port)) return [];
    const hasMoved = (addresses.get(publicKey) ?? nodeAddress) !== nodeAddress;
    return hasMoved || nowMs - path.handshakeMs > SESSION_MS ? publicKey : [];
  });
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
