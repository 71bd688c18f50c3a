import {
  makeNetworkFinding,
  type NetworkFinding,
  type OverlayPeer,
} from "../../model/generated/types.ts";
import { isWireGuardKey } from "../../model/node/wireguard-keys.ts";
import { BY_WIREGUARD } from "../../model/status/stored-texts.ts";
import { FORWARDING_OFF } from "../diagnosis/forwarding.ts";
import { bareAddress, preferIpv4 } from "../overlay/addresses.ts";
import { withLikelyCauses } from "../overlay/failures/traffic-trials.ts";
import type { Link, NetworkPlan } from "../overlay/network-plan.ts";
import type { OverlayPlan } from "../overlay/overlay-plan.ts";
import { FLUSHED_FIREWALL } from "./flushed-firewall.ts";
import { bridgeFaults, bridgeSpec } from "./links/bridge-spec.ts";
import type { Kernel } from "./kernel/kernel.ts";
import type { Probe } from "./network-probe.ts";
import type { RulesSync } from "./sync/rules-sync.ts";
import type { SubnetGuard } from "./sync/subnet-guard.ts";
import { trafficFindings } from "./check/traffic-check.ts";

export interface CheckDeps {
  readonly kernel: Kernel;
  readonly plan: OverlayPlan;
  readonly rules: RulesSync;
  readonly probe: Probe | undefined;
  /** Returns the reason why the network is down, or undefined if it is up. */
  readonly failure: (networkId: string) => string | undefined;
  readonly guard: Pick<SubnetGuard, "overlapOf">;
  /** Nodes that this node has taken out of load balancing. */
  readonly excluded: ReadonlySet<string>;
  readonly isFirewallFlushed: boolean;
}

/** Small enough for any MTU, so that it tests only reachability. */
const SMALL_BYTES = 64;

/**
 * Diagnoses one network on this node: interfaces, reachability and MTU of each peer, name
 * resolution, backends of virtual addresses, container rules, and a container's real traffic.
 */
export async function checkNetwork(
  deps: CheckDeps,
  networkId: string,
  signal: AbortSignal,
): Promise<readonly NetworkFinding[]> {
  const network = deps.plan.networks.get(networkId);
  const failure = deps.failure(networkId);
  if (network === undefined || failure !== undefined) {
    const detail = failure ?? "this node has not received its configuration";
    return [makeNetworkFinding({ kind: "network", subject: networkId, detail })];
  }
  const links = await deps.kernel.links(signal);
  const tunnel = links.find(({ name }) => name === network.tunnel);
  const mtu = tunnel?.mtu ?? 0;
  const faults = [
    ...bridgeFaults(
      bridgeSpec(network, mtu),
      links.find(({ name }) => name === network.bridge),
    ),
    ...(tunnel ? tunnelFaults(network, tunnel) : []),
  ];
  const encrypted = network.encryption ? BY_WIREGUARD : "";
  const up = makeNetworkFinding({
    kind: "network",
    subject: network.name,
    ok: tunnel !== undefined && faults.length === 0,
    detail: tunnel
      ? faults.join(", ") || `MTU ${mtu}${encrypted}`
      : `its tunnel ${network.tunnel} is gone`,
  });
  // Skip the probes if the local interfaces are broken: all of them would fail regardless of the
  // path.
  const paths = up.ok
    ? deps.plan
        .peersOf(networkId)
        .map((peer) => pathFindings(deps.probe, network, peer, mtu, signal))
    : [];
  const [pathsByPeer, traffic] = await Promise.all([
    Promise.all(paths),
    up.ok ? trafficFindings(deps, network, signal) : [],
  ]);
  return [
    up,
    ...(deps.isFirewallFlushed
      ? [makeNetworkFinding({ kind: "firewall", subject: "engine", detail: FLUSHED_FIREWALL })]
      : []),
    ...(deps.kernel.isForwarding?.() === false
      ? [makeNetworkFinding({ kind: "forwarding", subject: "host", detail: FORWARDING_OFF })]
      : []),
    ...overlapFindings(network, deps.guard.overlapOf(networkId)),
    ...withLikelyCauses(network, [...pathsByPeer.flat(), ...traffic]),
    ...exclusionFindings(deps, networkId),
    ...nameFindings(deps.plan, network),
    ...(await deps.rules.findings(networkId, signal)),
  ];
}

function tunnelFaults({ tunnelPort }: NetworkPlan, { name, up, port }: Link): readonly string[] {
  if (!up) return [`tunnel ${name} is down`];
  // The plan changes before the kernel does. Probes through the former tunnel would prove nothing.
  if (port === undefined || port === tunnelPort) return [];
  return [`tunnel ${name} has not changed from port ${port} to ${tunnelPort} yet`];
}

function overlapFindings(
  { name: subject }: NetworkPlan,
  overlap: string | undefined,
): readonly NetworkFinding[] {
  if (overlap === undefined) return [];
  const detail = `${overlap}: some addresses in it are unreachable from this node`;
  return [makeNetworkFinding({ kind: "subnet", subject, detail })];
}

async function pathFindings(
  probe: Probe | undefined,
  { underlayPort, tunnelPort, encryption }: NetworkPlan,
  { nodeId, gateways, publicKey }: OverlayPeer,
  mtu: number,
  signal: AbortSignal,
): Promise<readonly NetworkFinding[]> {
  const [address] = gateways.map(bareAddress);
  if (encryption !== undefined && !isWireGuardKey(publicKey)) return [missingKeyFinding(nodeId)];
  if (probe === undefined || address === undefined) return [];
  const ok = await probe(address, SMALL_BYTES, signal);
  const inside = encryption ? `, and ${tunnelPort} on the interfaces skw*` : "";
  const noReply = `${address} does not answer: is UDP port ${underlayPort} open${inside}?`;
  const detail = ok ? `${address} answers` : noReply;
  const path = makeNetworkFinding({ kind: "path", subject: nodeId, ok, detail });
  if (!ok) return [path];
  const full = await probe(address, mtu, signal);
  const size = full ? `packets of ${mtu} bytes pass` : `packets of ${mtu} bytes do not pass`;
  return [path, makeNetworkFinding({ kind: "mtu", subject: nodeId, ok: full, detail: size })];
}

function exclusionFindings(
  { plan, excluded }: CheckDeps,
  networkId: string,
): readonly NetworkFinding[] {
  const detail = "excluded from this node's load balancing until it answers probes";
  return plan
    .peersOf(networkId)
    .filter(({ nodeId }) => excluded.has(nodeId))
    .map(({ nodeId }) => makeNetworkFinding({ kind: "path", subject: nodeId, detail }));
}

/** Docker Engine nodes have no key, because they use a different encryption scheme. */
function missingKeyFinding(nodeId: string): NetworkFinding {
  const detail = "it has no WireGuard key: no traffic of this network reaches or leaves it";
  return makeNetworkFinding({ kind: "path", subject: nodeId, detail });
}

function nameFindings(plan: OverlayPlan, { id, ingress }: NetworkPlan): readonly NetworkFinding[] {
  if (ingress) return []; // The ingress network has no DNS names.
  return plan.servicesOn(id).flatMap(({ name, serviceId, virtualAddresses }) => {
    const addresses = plan.names.find([id], name)?.addresses ?? [];
    const resolution = makeNetworkFinding({
      kind: "name",
      subject: name,
      ok: addresses.length > 0,
      detail: addresses.length > 0 ? addresses.join(", ") : "does not resolve",
    });
    if (virtualAddresses.length === 0) return [resolution];
    const balancer = plan.balancers([id]).find((each) => each.serviceId === serviceId);
    const count = balancer?.isStarting ? 0 : preferIpv4(balancer?.backends ?? []).length;
    return [
      resolution,
      makeNetworkFinding({
        kind: "virtual address",
        subject: name,
        ok: count > 0,
        detail: count > 0 ? `leads to ${count} tasks` : "no serving task behind it",
      }),
    ];
  });
}
