import type { OverlayChange, OverlayEndpoint } from "../../../model/generated/types.ts";
import { bareAddress, preferIpv4 } from "../addresses.ts";
import type { NetworkPlan } from "../network-plan.ts";
import { GATEWAY_PORT, TASK_PORT, type ProbeTarget } from "./probed-peers.ts";

/** The way to another node through one port of the hosts. All networks on that port share it. */
export interface Path {
  readonly nodeId: string;
  /** UDP port of VXLAN or WireGuard. */
  readonly port: number;
  /** The gateways of this node and of the peer, on the network that carries the echoes. */
  readonly source: string;
  readonly address: string;
  /** This node's MTU on that network. */
  readonly mtu: number;
  /** The peer's kernel answers these, even if its daemon does not. */
  readonly targets: readonly ProbeTarget[];
  /** True if a task of the peer serves, which shows that its end of the path has been set up. */
  readonly hasTasks: boolean;
  /** See `OverlayPeer`. */
  readonly isDown: boolean;
  readonly isTrusted: boolean;
}

export interface PathNetwork extends Pick<OverlayChange, "peers" | "endpoints"> {
  readonly plan: NetworkPlan;
  readonly mtu: number;
}

const MAX_TASKS = 4;
const MAX_GATEWAYS = 2;

export function pathKey({ nodeId, port }: Path): string {
  return `${nodeId} ${port}`;
}

/** Lists at most two paths per peer, starting after `localId`, so that nodes probe different peers. */
export function mergePaths(all: readonly Path[], localId: string): readonly Path[] {
  const paths = [...Map.groupBy(all, pathKey)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, alike]) => merged(alike));
  return [
    ...paths.filter(({ nodeId }) => nodeId > localId),
    ...paths.filter(({ nodeId }) => nodeId < localId),
  ];
}

export function mainAddress(addresses: readonly string[]): string {
  return bareAddress(preferIpv4(addresses)[0] ?? "");
}

export function pathsOn({ plan, mtu, peers, endpoints }: PathNetwork): readonly Path[] {
  const byNode = Map.groupBy(endpoints.filter(mayServe), ({ nodeId }) => nodeId);
  // Docker Engines have no key, and no encrypted traffic with this node.
  const reachable = peers.filter(({ publicKey }) => !plan.encryption || publicKey !== "");
  return reachable.map(({ nodeId, gateways, isDown, isTrusted }) => {
    const tasks = byNode.get(nodeId) ?? [];
    const address = mainAddress(gateways);
    const targets = tasks
      .slice(0, MAX_TASKS)
      .map(({ addresses }) => ({ address: mainAddress(addresses), port: TASK_PORT }));
    return {
      nodeId,
      port: plan.underlayPort,
      source: mainAddress(plan.gateways),
      address,
      mtu,
      targets: [...targets, { address, port: GATEWAY_PORT }],
      hasTasks: tasks.some(({ serving }) => serving),
      isDown,
      isTrusted,
    };
  });
}

function mayServe({ serving, isLastResort }: OverlayEndpoint): boolean {
  return serving || isLastResort;
}

function merged(alike: readonly Path[]): readonly Path[] {
  const sorted = alike.toSorted((a, b) => Number(b.hasTasks) - Number(a.hasTasks) || b.mtu - a.mtu);
  const first = (count: number, port: number): readonly ProbeTarget[] => {
    const fits = (target: ProbeTarget): boolean => target.port === port;
    const paths = sorted.filter(({ targets }) => targets.some(fits)).slice(0, count);
    return paths.flatMap(({ targets }) => targets.filter(fits)).slice(0, count);
  };
  const targets = [...first(MAX_TASKS, TASK_PORT), ...first(MAX_GATEWAYS, GATEWAY_PORT)];
  return sorted.slice(0, 1).map((best) => ({ ...best, targets }));
}
