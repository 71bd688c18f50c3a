import type { NodeStatus } from "../../api/node-control.ts";
import type { Clock } from "../../system/clock.ts";
import type { Entropy } from "../../system/entropy.ts";
import type { Log } from "../../system/log.ts";
import { DockerEngine } from "../../worker/engine/docker/docker.ts";
import type { Engine } from "../../worker/engine/engine.ts";
import { createNameServer } from "../../worker/network/dns/create-name-server.ts";
import type { CacheStats } from "../../worker/network/dns/upstream-resolver.ts";
import { HostKernel } from "../../worker/network/kernel/host-kernel.ts";
import { HostMonitors } from "../../worker/network/kernel/host-monitors.ts";
import { MeshProxy } from "../../worker/network/mesh-proxy.ts";
import { nameserverProbe } from "../../worker/network/network-probe.ts";
import { HOST_DATAGRAMS } from "../../worker/network/paths/peer-datagrams.ts";
import { NodeNetworks } from "../../worker/network/sync/node-networks.ts";
import { findSubnetConflicts } from "../../worker/network/sync/subnet-guard.ts";
import { ProxyProtocolMesh } from "../../worker/network/proxy-protocol-mesh.ts";
import { realPrograms } from "../../worker/network/kernel/programs.ts";
import { machineAddresses } from "../addresses/machine.ts";
import { hasOwnIpv6 } from "../addresses/resolve.ts";
import type { NodeNetworksDeps } from "../../worker/network/sync/node-networks-deps.ts";
import type { ListenerFinder } from "../../worker/agent/agent-networks.ts";
import { RuleMonitors } from "../../worker/network/kernel/rule-monitors.ts";
import { findListeners } from "../../worker/network/check/listeners.ts";
import { LABELS } from "../../model/labels/table.ts";
import { OperationalError } from "../../base/errors.ts";
import type { Labels } from "../../model/labels/schema/label.ts";

const PROCESS_ENGINE_REASON =
  "tasks run as plain processes of this machine, which share its network";

/** The overlay networks of one membership, with their DNS server and proxies. */
export interface HostNetworks {
  readonly networks: NodeNetworks;
  readonly findListeners: ListenerFinder;
  readonly bridges: DockerEngine["networks"]["list"];
  dnsCacheStats(): CacheStats;
  /** Stops the DNS server and proxies. Leaves the networks in place. */
  close(): Promise<void>;
}

/** Returns the reason why overlay networks are unsupported, or undefined if they work. */
export async function checkOverlaySupport(
  kind: "docker" | "process",
  clock: Clock,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (kind === "process") return PROCESS_ENGINE_REASON;
  return new HostKernel(realPrograms(clock)).unsupportedReason(signal);
}

/** Refuses to create a cluster whose networks could not start on its only node. */
export async function checkEncryptionSupport(
  labels: Labels | undefined,
  { engineKind, clock }: { readonly engineKind: "docker" | "process"; readonly clock: Clock },
  signal: AbortSignal,
): Promise<void> {
  if (engineKind === "process" || !LABELS.encrypt.read(labels)) return;
  const reason = await new HostKernel(realPrograms(clock)).wireGuard.lack(signal);
  if (reason === undefined) return;
  throw new OperationalError("invalidArgument", `${LABELS.encrypt.key}: cannot encrypt: ${reason}`);
}

/** The process engine gets no warning: it never has overlay networks. */
export function withNetworkWarning(
  status: NodeStatus,
  host: { readonly engineKind: "docker" | "process"; readonly networkLack?: string | undefined },
): NodeStatus {
  if (host.engineKind === "process" || host.networkLack === undefined) return status;
  const networkWarning = `no overlay networks or routing mesh on this node: ${host.networkLack}`;
  return { ...status, networkWarning };
}

/** Returns undefined if the engine does not support networks. */
export function openNetworks(
  engine: Engine,
  deps: {
    readonly clock: Clock;
    readonly entropy: Entropy;
    readonly log: Log;
    readonly nodeId: string;
    readonly nodeAddress: () => string | undefined;
    readonly former?: NodeNetworksDeps["former"];
    readonly overlayLog?: NodeNetworksDeps["overlayLog"];
    readonly symptoms?: NodeNetworksDeps["symptoms"];
    readonly onFirewallChange?: () => void;
  },
): HostNetworks | undefined {
  if (!(engine instanceof DockerEngine)) return undefined;
  const { clock, log } = deps;
  const run = realPrograms(clock);
  const monitors = new RuleMonitors(clock);
  const hostMonitors = new HostMonitors();
  const proxy = new MeshProxy(log);
  const proxied = new ProxyProtocolMesh({ clock, log });
  const names = createNameServer(deps, () => networks);
  const kernel = new HostKernel(run, monitors, hostMonitors);
  const networks: NodeNetworks = new NodeNetworks({
    ...deps,
    kernel,
    engine: engine.networks,
    engineFirewall: (signal) => engine.networks.firewall(signal),
    hasIpv6: () => hasOwnIpv6(machineAddresses()),
    probe: nameserverProbe(clock),
    datagrams: HOST_DATAGRAMS,
    onNetworks: (up) => names.serve(up),
    dnsListeners: () => names.listeners,
    onMeshPorts: (ports) => proxy.serve(ports),
    proxied,
  });
  return {
    networks,
    findListeners: async (query, signal) => [
      ...(await findListeners(run, networks.pidOf, query, signal)),
      ...(await findSubnetConflicts(kernel, query, signal)),
    ],
    bridges: (signal) => engine.networks.list(signal),
    dnsCacheStats: () => names.cacheStats(),
    close: async () => {
      monitors.close();
      hostMonitors.close();
      await names.close();
      await proxy.close();
      proxied.close();
    },
  };
}
