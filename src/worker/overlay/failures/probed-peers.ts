import type { OverlayChange } from "../../../model/generated/types.ts";
import { bareAddress, preferIpv4 } from "../addresses.ts";

/** An overlay address and a TCP port. A refusal counts as an answer. */
export interface ProbeTarget {
  readonly address: string;
  readonly port: number;
}

export interface ProbedPeer {
  readonly nodeId: string;
  readonly hasServingTasks: boolean;
  /** The peer is alive if any of these answers. */
  readonly targets: readonly ProbeTarget[];
}

export interface ProbedNetwork extends Pick<OverlayChange, "peers" | "endpoints"> {
  readonly isEncrypted: boolean;
}

/** The discard port is almost always closed, so the task's kernel answers and no program notices. */
export const TASK_PORT = 9;
/** Skein nodes open the DNS port of their overlay addresses in iptables. */
export const GATEWAY_PORT = 53;
const TASKS_PER_NETWORK = 2;
const MAX_TARGETS = 6;
/** Peers without tasks are probed only to show that probes work. */
const MAX_IDLE_PEERS = 8;

/**
 * Lists the peers to probe, starting after `localId`, so that nodes do not all probe the same peer
 * at once. Probes take the tunnel, so they need no other port and no support from the peer. A host's
 * firewall may hide its gateway, and a container's firewall its task, so both are targets.
 */
export function probedPeers(
  networks: readonly ProbedNetwork[],
  localId: string,
): readonly ProbedPeer[] {
  const targets = new Map<string, ProbeTarget[]>();
  const add = (nodeId: string, addresses: readonly string[], port: number): void => {
    const [address] = preferIpv4(addresses);
    const known = targets.get(nodeId) ?? [];
    if (nodeId === localId || address === undefined || known.length === MAX_TARGETS) return;
    targets.set(nodeId, [...known, { address: bareAddress(address), port }]);
  };
  const busy = new Set<string>();
  // Encrypted networks come last, because they do not reach Docker Engines.
  const sorted = networks.toSorted((a, b) => Number(a.isEncrypted) - Number(b.isEncrypted));
  for (const { peers, endpoints } of sorted) {
    const counts = new Map<string, number>();
    for (const { nodeId, addresses } of endpoints.filter(({ serving }) => serving)) {
      const count = counts.get(nodeId) ?? 0;
      if (count < TASKS_PER_NETWORK) add(nodeId, addresses, TASK_PORT);
      counts.set(nodeId, count + 1);
      busy.add(nodeId);
    }
    for (const { nodeId, gateways } of peers) add(nodeId, gateways, GATEWAY_PORT);
  }
  const ids = [...targets.keys()].toSorted();
  const ring = [...ids.filter((id) => id > localId), ...ids.filter((id) => id < localId)];
  const idle = ring.filter((id) => !busy.has(id)).slice(0, MAX_IDLE_PEERS);
  return [...ring.filter((id) => busy.has(id)), ...idle].map((nodeId) => ({
    nodeId,
    hasServingTasks: busy.has(nodeId),
    targets: targets.get(nodeId) ?? [],
  }));
}
