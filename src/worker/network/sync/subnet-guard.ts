import { hostOf } from "../../../base/notation/host-port.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import { OperationalError } from "../../../base/errors.ts";
import {
  makeNetworkFinding,
  type ListenerQuery,
  type NetworkFinding,
} from "../../../model/generated/types.ts";
import type { Log } from "../../../system/log.ts";
import type { EngineNetwork, EngineNetworks } from "../../engine/engine-networks.ts";
import { bareAddress } from "../../overlay/addresses.ts";
import { isOwnTable } from "../../overlay/firewall/policy-routes.ts";
import { BRIDGE_PREFIX, TUNNEL_PREFIX } from "../../overlay/network-plan.ts";
import type { OverlayPlan } from "../../overlay/overlay-plan.ts";
import { SubnetComparison, type VitalAddress } from "../../overlay/subnet-conflict.ts";
import { WIREGUARD_PREFIX } from "../../overlay/wireguard-plan.ts";
import type { Kernel, Link, Route } from "../kernel/kernel.ts";
import type { MeshPlan } from "./mesh-sync.ts";
import type { HostState } from "./network-sync.ts";

export interface SubnetGuardDeps {
  readonly kernel: Kernel;
  readonly engine: EngineNetworks;
  readonly log: Log;
  /** Addresses of all managers, with ports. */
  readonly managers: () => readonly string[];
}

const REMEDY = "Remove the network and create it again with another --subnet";
/** Name prefixes of the interfaces that Skein creates. */
const OVERLAY_PREFIXES = [BRIDGE_PREFIX, TUNNEL_PREFIX, WIREGUARD_PREFIX];

/**
 * Prevents overlay bridges from cutting this node off. No bridge is created for a subnet that
 * contains an address the node needs. An existing bridge loses its addresses, which removes the
 * route to its subnet.
 */
export class SubnetGuard {
  readonly #deps: SubnetGuardDeps;
  /** Reason why each blocked network must not have a bridge here, by network id. */
  #blocked: ReadonlyMap<string, string> = new Map();
  /** Conflicts of existing bridges that do not cut this node off, by network id. */
  #overlaps: ReadonlyMap<string, string> = new Map();
  #comparison: SubnetComparison | undefined;

  constructor(deps: SubnetGuardDeps) {
    this.#deps = deps;
  }

  isBlocked(networkId: string): boolean {
    return this.#blocked.has(networkId);
  }

  /** True if the host used none of these subnets at the last check. */
  areFree(subnets: readonly string[]): boolean {
    return this.#comparison?.conflictOf(subnets) === undefined;
  }

  overlapOf(networkId: string): string | undefined {
    return this.#overlaps.get(networkId);
  }

  /** Throws if one of the networks must not have a bridge on this node. */
  refuseBlocked(networkIds: readonly string[]): void {
    const [reason] = networkIds.flatMap((id) => this.#blocked.get(id) ?? []);
    if (reason !== undefined) throw new OperationalError("failedPrecondition", reason);
  }

  /**
   * Returns an empty plan while the ingress network is blocked, because its addresses belong to
   * other machines.
   */
  meshOf(plan: OverlayPlan): MeshPlan {
    const id = plan.meshNetwork?.id;
    const isBlocked = id !== undefined && this.isBlocked(id);
    return isBlocked ? { meshNetwork: undefined, meshServices: () => [] } : plan;
  }

  /**
   * Checks all networks for conflicts and removes bridges that cut this node off. Returns true if
   * the set of blocked networks changed.
   */
  async check(plan: OverlayPlan, host: HostState, signal: AbortSignal): Promise<boolean> {
    if (plan.networks.size === 0 && host.engineNetworks.length === 0) return false;
    const before = this.#blocked;
    const comparison = await this.#compareWith(plan, host, signal);
    this.#comparison = comparison;
    this.#comparePlan(plan, host, comparison);
    for (const network of host.engineNetworks) {
      const conflict = comparison.conflictOf(network.subnets);
      if (conflict?.cutsOff) await this.#removeBridge(network, host, conflict.reason, signal);
    }
    return !deepEqual([...before.keys()], [...this.#blocked.keys()]);
  }

  #comparePlan(
    { networks }: OverlayPlan,
    { engineNetworks }: HostState,
    comparison: SubnetComparison,
  ): void {
    const existing = new Set(engineNetworks.map(({ networkId }) => networkId));
    const blocked = new Map<string, string>();
    const overlaps = new Map<string, string>();
    for (const { id, name, subnets } of networks.values()) {
      const conflict = comparison.conflictOf(subnets);
      if (conflict?.cutsOff === false && existing.has(id)) {
        overlaps.set(id, conflict.reason); // Tolerated, because the network is already in use.
        if (this.#overlaps.get(id) === conflict.reason) continue;
        const fields = { network: name, reason: conflict.reason };
        this.#deps.log.warn("a network's subnet is in use elsewhere", fields);
      } else if (conflict) {
        const reason = `Network "${name}" cannot be used on this node: ${conflict.reason}. ${REMEDY}`;
        blocked.set(id, reason);
      }
    }
    this.#blocked = blocked;
    this.#overlaps = overlaps;
  }

  /**
   * Removes the addresses first, which works without the engine and while containers are connected.
   */
  async #removeBridge(
    { networkId, name, bridge, subnets, gateways }: EngineNetwork,
    { links }: HostState,
    reason: string,
    signal: AbortSignal,
  ): Promise<void> {
    const { kernel, engine, log } = this.#deps;
    const addresses = links.find((link) => link.name === bridge)?.addresses ?? [];
    if (gateways.some((gateway) => addresses.includes(bareAddress(gateway)))) {
      // `RouteSync` runs only with a plan, and these routes may hide the managers too.
      const routes = (await kernel.routes(signal)).filter(
        ({ table, device, subnet }) =>
          isOwnTable(table) && (device === bridge || subnets.includes(subnet)),
      );
      await kernel.policy?.change(
        { put: { rules: [], routes: [] }, removed: { rules: [], routes } },
        signal,
      );
      await kernel.removeAddresses(bridge, signal);
      log.warn("removed the route to a network that cut this node off", { network: name, reason });
    }
    try {
      await engine.remove(networkId, signal);
    } catch {
      signal.throwIfAborted();
      return; // Containers are connected, or the engine is down. The next check retries.
    }
    await kernel.removeLink(bridge.replace(BRIDGE_PREFIX, TUNNEL_PREFIX), signal);
    await kernel.withdrawMesh(bridge, signal);
  }

  async #compareWith(
    plan: OverlayPlan,
    host: HostState,
    signal: AbortSignal,
  ): Promise<SubnetComparison> {
    const { kernel } = this.#deps;
    const routes = (await kernel.routes(signal)).filter(isForeignRoute);
    return new SubnetComparison({
      vital: [
        ...host.links.flatMap(ownAddresses),
        ...withRole("this node's address", host.local === undefined ? [] : [host.local]),
        ...routes.flatMap(gatewayOf),
        ...withRole("a nameserver of this node", await kernel.nameservers(signal)),
      ],
      managers: this.#deps
        .managers()
        .map((address) => hostOf(address) || address)
        .toSorted(),
      nodes: plan.nodeAddresses().toSorted(),
      routes,
    });
  }
}

/** False for the routes that exist only because of an overlay. */
export function isForeignRoute({ device, table }: Route): boolean {
  return !isOverlay(device) && !isOwnTable(table);
}

function isOverlay(device: string): boolean {
  return OVERLAY_PREFIXES.some((prefix) => device.startsWith(prefix));
}

function ownAddresses({ name, addresses = [] }: Link): readonly VitalAddress[] {
  return isOverlay(name) ? [] : withRole(`this node's address on ${name}`, addresses);
}

function gatewayOf({ subnet, device, gateway }: Route): readonly VitalAddress[] {
  if (gateway === undefined) return [];
  return withRole(subnet.endsWith("/0") ? "the default gateway" : `a gateway on ${device}`, [
    gateway,
  ]);
}

/** Sorts the addresses, so that the same conflict is reported each time. */
function withRole(role: string, addresses: readonly string[]): readonly VitalAddress[] {
  return addresses.toSorted().map((address) => ({ address, role }));
}

/** Predicts the guard's verdict on a new network, as far as the host's own routes decide it. */
export async function findSubnetConflicts(
  kernel: Pick<Kernel, "routes">,
  { subnets, ignoredDevices }: ListenerQuery,
  signal: AbortSignal,
): Promise<readonly NetworkFinding[]> {
  if (subnets.length === 0) return [];
  const routes = (await kernel.routes(signal)).filter(
    (each) => isForeignRoute(each) && !ignoredDevices.includes(each.device),
  );
  const host = { vital: routes.flatMap(gatewayOf), managers: [], nodes: [], routes };
  const conflict = new SubnetComparison(host).conflictOf(subnets);
  return conflict ? [makeNetworkFinding({ kind: "subnet", detail: conflict.reason })] : [];
}
