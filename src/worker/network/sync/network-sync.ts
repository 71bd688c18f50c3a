import { deepEqual } from "../../../base/object/deep-equal.ts";
import { OperationalError } from "../../../base/errors.ts";
import type { EngineNetwork, EngineNetworks } from "../../engine/engine-networks.ts";
import { bareAddress, isIpv6 } from "../../overlay/addresses.ts";
import { tunnelAction, type NetworkPlan } from "../../overlay/network-plan.ts";
import { entryKey, type EntryChange, type TunnelEntry } from "../../overlay/tunnel-entries.ts";
import { bridgeFaults, bridgeSpec } from "../links/bridge-spec.ts";
import type { Kernel, Link, TunnelSpec } from "../kernel/kernel.ts";
import type { Repairs } from "./repairs.ts";
import { MIN_IPV6_MTU, VXLAN_BYTES, wireGuardPayload } from "./wireguard-sync.ts";

export interface SyncDeps {
  readonly kernel: Kernel;
  readonly engine: EngineNetworks;
  readonly repairs: Repairs;
  /** Marks the interfaces that this node creates, so that it never deletes others. */
  readonly alias: string;
}

/** State of the host at the start of a pass. */
export interface HostState {
  readonly links: readonly Link[];
  readonly engineNetworks: readonly EngineNetwork[];
  readonly underlayMtu: number;
  /** This node's address, used as the local tunnel endpoint. */
  readonly local: string | undefined;
  /** Reason why encryption is unavailable, if it is. */
  readonly unencrypted?: string | undefined;
  /** Entries that are already listed. Without them, each network lists its own. */
  readonly entries?: readonly TunnelEntry[] | undefined;
}

const MIN_MTU = 576;

/**
 * Syncs one network's bridge, tunnel and tunnel entries with the plan. If `wasUp` is true, every
 * change counts as a repair.
 */
export async function syncNetwork(
  deps: SyncDeps,
  plan: NetworkPlan,
  desiredEntries: readonly TunnelEntry[],
  host: HostState,
  wasUp: boolean,
  signal: AbortSignal,
): Promise<void> {
  await closePlainTunnel(deps, plan, host, signal);
  refuseUnencrypted(plan, host);
  const { kernel, repairs } = deps;
  const { name: network } = plan;
  const mtu = overlayMtu(plan, host);
  if (!wasUp && plan.subnets.some(isIpv6)) await kernel.keepAdvertisedRoutes(signal);
  const created = await syncBridge(deps, plan, mtu, host, signal);
  if (wasUp) repairs.add("networks", created ? 1 : 0, { network });
  const spec = bridgeSpec(plan, mtu);
  const bridge = host.links.find(({ name }) => name === plan.bridge);
  const faults = created ? [] : bridgeFaults(spec, bridge);
  if (created || faults.length > 0) {
    await kernel.configureBridge(spec, signal);
    if (wasUp && !created) repairs.add("bridges", 1, { network, reason: faults.join(", ") });
  }
  const desired = tunnelSpec(deps, plan, mtu, host);
  const tunnel = host.links.find(({ name }) => name === plan.tunnel);
  const action = created ? "create" : tunnelAction(desired, tunnel);
  const isNew =
    action === "adopt" ? !(await kernel.adoptTunnel(desired, signal)) : action === "create";
  if (isNew) {
    await kernel.putTunnel(desired, signal);
    if (wasUp && !created) repairs.add("tunnels", 1, { network });
  }
  const listed = host.entries?.filter(({ device }) => device === plan.tunnel);
  const actual = isNew ? [] : (listed ?? (await kernel.entries(plan.tunnel, signal)));
  const change = entryDifference(actual, reachableEntries(desiredEntries, desired));
  const count = change.put.length + change.removed.length;
  if (count > 0) await kernel.changeEntries(change, signal);
  if (wasUp && !isNew) repairs.add("entries", count, { network });
  if (isNew || tunnel?.isLearning !== true) return;
  // A learned entry would outlive its task, and hide a local container that reuses the address.
  await kernel.disableLearning(plan.tunnel, signal);
  if (wasUp) repairs.add("tunnels", 1, { network });
}

/** The kernel rejects a peer of the other IP version, which must not take the whole network down. */
function reachableEntries(
  entries: readonly TunnelEntry[],
  { local = "" }: TunnelSpec,
): readonly TunnelEntry[] {
  return entries.filter(
    (entry) => entry.kind !== "forwarding" || isIpv6(entry.node) === isIpv6(local),
  );
}

/** The engine refuses this while a container is connected. */
export async function dropNetwork(
  { kernel, engine }: SyncDeps,
  networkId: string,
  tunnel: string,
  bridge: string,
  signal: AbortSignal,
): Promise<void> {
  await kernel.removeLink(tunnel, signal);
  await engine.remove(networkId, signal);
  await kernel.withdrawMesh(bridge, signal);
}

export function entryDifference(
  actual: readonly TunnelEntry[],
  desiredEntries: readonly TunnelEntry[],
): EntryChange {
  const existing = new Set(actual.map(identity));
  const slots = new Set(desiredEntries.map(slotOf));
  return {
    // `put` overwrites an entry with the same key, so remove only keys that are no longer needed.
    removed: actual.filter((entry) => !slots.has(slotOf(entry))),
    put: desiredEntries.filter((entry) => !existing.has(identity(entry))),
  };
}

function slotOf(entry: TunnelEntry): string {
  return `${entry.kind} ${entryKey(entry)}`;
}

function identity(entry: TunnelEntry): string {
  if (entry.kind === "neighbour") return `${slotOf(entry)} ${entry.mac}`;
  return `${slotOf(entry)} ${entry.node}${entry.isFlooded ? " flooded" : ""}`;
}

/** Comes first, so that a network that has become encrypted carries no plain packets if a later step fails. */
async function closePlainTunnel(
  { kernel }: SyncDeps,
  { encryption, tunnel, tunnelPort }: NetworkPlan,
  { links, unencrypted }: HostState,
  signal: AbortSignal,
): Promise<void> {
  const link = encryption && links.find(({ name }) => name === tunnel);
  if (!link || link.port === tunnelPort) return;
  // The port of an earlier process's tunnel is unknown until it is adopted.
  if (link.port !== undefined || unencrypted !== undefined) await kernel.removeLink(tunnel, signal);
}

function refuseUnencrypted({ encryption, name }: NetworkPlan, { unencrypted }: HostState): void {
  if (encryption === undefined || unencrypted === undefined) return;
  throw new OperationalError(
    "unimplemented",
    `Network "${name}" is encrypted, and this node cannot encrypt: ${unencrypted}`,
  );
}

/** An existing bridge keeps its IP versions, because it cannot change while containers use it. */
export function prefersDualStack(plan: NetworkPlan, host: HostState, hasIpv6: boolean): boolean {
  if (overlayMtu(plan, host) < MIN_IPV6_MTU) return false;
  const existing = host.engineNetworks.find(({ networkId }) => networkId === plan.id);
  return existing?.subnets.some(isIpv6) ?? hasIpv6;
}

/** The option only lowers the MTU: networks from Docker name the host's MTU there. */
export function overlayMtu(
  { encryption, subnets, mtu: configured }: NetworkPlan,
  host: HostState,
): number {
  const { underlayMtu, local } = host;
  const mtu =
    encryption === undefined
      ? underlayMtu - overheadBytes(local)
      : wireGuardPayload(host) - overheadBytes(encryption.inside);
  // The host fragments WireGuard's packets if they do not fit.
  const least = encryption && subnets.some(isIpv6) ? MIN_IPV6_MTU : MIN_MTU;
  return Math.min(Math.max(least, mtu), configured > 0 ? configured : Infinity);
}

function overheadBytes(local: string | undefined): number {
  return local !== undefined && isIpv6(local) ? VXLAN_BYTES.ipv6 : VXLAN_BYTES.ipv4;
}

/** Returns true if the bridge had to be created. */
async function syncBridge(
  { engine }: SyncDeps,
  plan: NetworkPlan,
  mtu: number,
  { engineNetworks, links }: HostState,
  signal: AbortSignal,
): Promise<boolean> {
  const { id: networkId, name, bridge, subnets, gateways, internal } = plan;
  const desired: EngineNetwork = { networkId, name, bridge, subnets, gateways, internal, mtu };
  const existing = engineNetworks.find((each) => each.networkId === networkId);
  const hasBridge = links.some((link) => link.name === bridge && link.kind === "bridge");
  if (existing !== undefined && hasBridge && sameNetwork(existing, desired)) return false;
  if (existing !== undefined) await engine.remove(networkId, signal);
  await engine.create(desired, signal, { ingress: plan.ingress });
  return true;
}

function sameNetwork(existing: EngineNetwork, desired: EngineNetwork): boolean {
  // A bridge keeps an unused derived subnet. Leaders of Skein 1659a7a do not send it.
  const matters = (text: string): boolean => !isIpv6(text) || desired.subnets.some(isIpv6);
  const normalize = (network: EngineNetwork): unknown => ({
    ...network,
    mtu: 0, // Changed in place, because the engine cannot remove a bridge that is in use.
    subnets: network.subnets.filter(matters).toSorted(),
    gateways: network.gateways.filter(matters).map(bareAddress).toSorted(),
  });
  return deepEqual(normalize(existing), normalize(desired));
}

function tunnelSpec(
  { alias }: SyncDeps,
  plan: NetworkPlan,
  mtu: number,
  host: HostState,
): TunnelSpec {
  const { tunnel: name, vxlanId, tunnelPort: port, bridge, encryption } = plan;
  const local = encryption === undefined ? host.local : encryption.inside;
  return { name, vxlanId, port, bridge, mtu, local, over: encryption?.device, alias };
}
