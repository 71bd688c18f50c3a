import type { OverlayEndpoint, OverlayPeer } from "../../model/generated/types.ts";
import { bareAddress, hardwareAddress, endpointAddresses, isIpv6 } from "./addresses.ts";
import type { NetworkPlan } from "./network-plan.ts";
import { insideAddress } from "./wireguard-plan.ts";
import { deriveIpv6 } from "../../model/labels/derived-ipv6.ts";

/**
 * A static VXLAN entry for a remote address. Learning and flooding are disabled: forwarding entries
 * map a MAC address to its node, and neighbour entries let the tunnel answer ARP and NDP requests.
 */
export type TunnelEntry =
  | {
      readonly kind: "forwarding";
      readonly device: string;
      readonly mac: string;
      readonly node: string;
      /** Set in a listing if the bridge lacks its own entry, and so sends the frames to all ports. */
      readonly isFlooded?: true;
    }
  | {
      readonly kind: "neighbour";
      readonly device: string;
      readonly address: string;
      readonly mac: string;
    };

export function entryKey(entry: TunnelEntry): string {
  const id = entry.kind === "forwarding" ? entry.mac : entry.address;
  return `${entry.device} ${id}`;
}

/** Returns the entries needed to reach a remote endpoint or node. */
export function entriesOf(
  device: string,
  {
    addresses,
    nodeAddress,
  }: { readonly addresses: readonly string[]; readonly nodeAddress: string },
): readonly TunnelEntry[] {
  const mac = hardwareAddress(addresses);
  if (mac === undefined || nodeAddress === "") return [];
  return [
    { kind: "forwarding", device, mac, node: bareAddress(nodeAddress) },
    ...addresses.map((address): TunnelEntry => ({
      kind: "neighbour",
      device,
      address: bareAddress(address),
      mac,
    })),
  ];
}

/** False for the derived addresses of a network that runs without them: the kernel may lack IPv6. */
export function isUsedBy(network: NetworkPlan, entry: TunnelEntry): boolean {
  const { tunnel, bridgeMac, dualStack } = network;
  // A former owner of this node's address must not replace the bridge's entry for itself.
  if (entry.device !== tunnel || entry.mac === bridgeMac) return false;
  return dualStack === undefined || entry.kind === "forwarding" || !isIpv6(entry.address);
}

export function peerEntries(network: NetworkPlan, peer: OverlayPeer): readonly TunnelEntry[] {
  const nodeAddress = tunnelEnd(network, peer);
  const derived = deriveIpv6(network.dualStack?.subnets.at(-1), peer.gateways);
  return entriesOf(network.tunnel, { addresses: peer.gateways.concat(derived ?? []), nodeAddress });
}

export function endpointEntries(
  network: NetworkPlan,
  endpoint: OverlayEndpoint,
): readonly TunnelEntry[] {
  const nodeAddress = tunnelEnd(network, endpoint);
  return entriesOf(network.tunnel, { addresses: endpointAddresses(endpoint), nodeAddress });
}

/**
 * Returns the remote tunnel endpoint. On an encrypted network this is always the node's WireGuard
 * address.
 */
function tunnelEnd(
  { encryption }: NetworkPlan,
  { nodeId, nodeAddress }: Pick<OverlayPeer, "nodeId" | "nodeAddress">,
): string {
  return encryption === undefined ? nodeAddress : insideAddress(nodeId);
}

export interface EntryChange {
  readonly put: readonly TunnelEntry[];
  readonly removed: readonly TunnelEntry[];
}

/**
 * Desired tunnel entries, tracked by owner. Two owners may briefly claim one address: a finished
 * task and the task that reuses its address. The greater owner key wins, so the result does not
 * depend on message order.
 */
export class DesiredEntries {
  readonly #byOwner = new Map<string, readonly TunnelEntry[]>();
  readonly #claims = new Map<string, Map<string, TunnelEntry>>();
  readonly #touched = new Map<string, TunnelEntry | undefined>();

  replace(owner: string, entries: readonly TunnelEntry[]): void {
    for (const entry of this.#byOwner.get(owner) ?? []) {
      const key = entryKey(entry);
      this.#touch(key);
      const claims = this.#claims.get(key);
      claims?.delete(owner);
      if (claims?.size === 0) this.#claims.delete(key);
    }
    if (entries.length === 0) this.#byOwner.delete(owner);
    else this.#byOwner.set(owner, entries);
    for (const entry of entries) {
      const key = entryKey(entry);
      this.#touch(key);
      const claims = this.#claims.get(key) ?? new Map<string, TunnelEntry>();
      this.#claims.set(key, claims.set(owner, entry));
    }
  }

  /** Returns the changes since the previous call. */
  takeChange(): EntryChange {
    const put: TunnelEntry[] = [];
    const removed: TunnelEntry[] = [];
    for (const [key, before] of this.#touched) {
      const after = this.#winner(key);
      if (before !== undefined && after === undefined) removed.push(before);
      if (after !== undefined && !(before && sameEntry(before, after))) put.push(after);
    }
    this.#touched.clear();
    return { put, removed };
  }

  all(): readonly TunnelEntry[] {
    return [...this.#claims.keys()].flatMap((key) => this.#winner(key) ?? []);
  }

  /** Returns the winning entries for the addresses that these owners claim. */
  of(owners: Iterable<string>): readonly TunnelEntry[] {
    const claimed = [...owners].flatMap((owner) => this.#byOwner.get(owner) ?? []);
    return [...new Set(claimed.map(entryKey))].flatMap((key) => this.#winner(key) ?? []);
  }

  #touch(key: string): void {
    if (!this.#touched.has(key)) this.#touched.set(key, this.#winner(key));
  }

  #winner(key: string): TunnelEntry | undefined {
    const claims = this.#claims.get(key);
    if (claims === undefined) return undefined;
    let best: string | undefined;
    for (const owner of claims.keys()) if (best === undefined || owner > best) best = owner;
    return best === undefined ? undefined : claims.get(best);
  }
}

function sameEntry(left: TunnelEntry, right: TunnelEntry): boolean {
  if (left.mac !== right.mac) return false;
  return left.kind === "forwarding" && right.kind === "forwarding"
    ? left.node === right.node
    : true;
}
