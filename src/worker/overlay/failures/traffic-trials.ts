import {
  makeNetworkFinding,
  type NetworkFinding,
  type OverlayEndpoint,
} from "../../../model/generated/types.ts";
import { bareAddress, preferIpv4 } from "../addresses.ts";
import { DNS_PORT, ENGINE_RESOLVER } from "../dns/dns-redirect.ts";
import type { NetworkPlan } from "../network-plan.ts";
import type { OverlayPlan } from "../overlay-plan.ts";
import { TASK_PORT } from "./probed-peers.ts";
import {
  STATUS_QUERY,
  addressQuery,
  hasRecords,
  type ProbeResult,
  type SocketProbe,
} from "./socket-probe.ts";

/** The local container whose network namespace sends the probes. */
export interface Source {
  readonly container: { readonly containerId: string; readonly pid: number };
  readonly endpoint: OverlayEndpoint;
}

/** Probes, and the findings that follow from their results. */
export interface Trial {
  readonly probes: readonly SocketProbe[];
  readonly judge: (results: readonly ProbeResult[]) => readonly NetworkFinding[];
}

/** Each node tries itself and the nodes that follow its id, so every node is some node's target. */
const MAX_NODES = 8;
/** One task may have a firewall of its own. */
const TASKS_PER_NODE = 2;
const MANUAL = 'see "Firewall commands" in docs/network/ports.md';

/**
 * A path probe and a connection to the same node share only the tunnel. If both fail, the path
 * reports the cause. If only the probe fails, the tunnel works.
 */
export function withLikelyCauses(
  { bridge }: NetworkPlan,
  findings: readonly NetworkFinding[],
): readonly NetworkFinding[] {
  const nodesWith = (kind: string, ok: boolean): ReadonlySet<string> =>
    new Set(findings.flatMap((each) => (each.kind === kind && each.ok === ok ? each.subject : [])));
  const [unreachable, connected] = [nodesWith("path", false), nodesWith("connection", true)];
  const detail = `the tunnel works, but that host's firewall blocks DNS queries from ${bridge}, or its daemon is down`;
  return findings.flatMap((finding) => {
    if (finding.ok || !unreachable.has(finding.subject)) return finding;
    if (finding.kind === "connection") return [];
    return connected.has(finding.subject) ? { ...finding, detail } : finding;
  });
}

export function lookupTrial(plan: OverlayPlan, network: NetworkPlan, source: Source): Trial {
  const addressOf = (name: string): string | undefined =>
    plan.names.find([network.id], name)?.addresses[0];
  const names = [...plan.servicesOn(network.id).map(({ name }) => name), source.endpoint.taskName];
  // Without a name, as on the ingress network, any response of the DNS server counts.
  const name = names.find((each) => addressOf(each) !== undefined);
  const query = name === undefined ? STATUS_QUERY : addressQuery(name, addressOf(name) ?? "");
  // A task's resolv.conf names the engine's resolver; a standalone container's does not.
  const isDirect = name === undefined || source.endpoint.serviceId === "";
  const address = isDirect ? firstAddress(network.gateways) : ENGINE_RESOLVER;
  const protocols = ["udp", "tcp"] as const;
  const succeeded = ({ header }: ProbeResult): boolean =>
    header !== undefined && (name === undefined || hasRecords(header));
  const action = name === undefined ? "reach the DNS server" : `resolve ${name}`;
  return {
    probes: protocols.map((protocol) => ({ protocol, address, port: DNS_PORT, query })),
    judge: (results) => {
      if (name !== undefined && addressOf(name) === undefined) return []; // Removed since.
      const failed = protocols.filter((_, at) => !results[at] || !succeeded(results[at]));
      const detail =
        failed.length === 0
          ? `can ${action} over UDP and TCP`
          : `cannot ${action} over ${failed.map((each) => each.toUpperCase()).join(" or ")}: ` +
            `this host's firewall probably blocks DNS queries from ${network.bridge}. ` +
            `Accept them in its input chain: ${MANUAL}`;
      const subject = source.container.containerId.slice(0, 12);
      return [makeNetworkFinding({ kind: "lookup", subject, ok: failed.length === 0, detail })];
    },
  };
}

export function connectionTrials(
  plan: OverlayPlan,
  network: NetworkPlan,
  { endpoint: own }: Source,
): readonly Trial[] {
  const tasksByNode = new Map<string, OverlayEndpoint[]>();
  for (const endpoint of plan.endpointsOn(network.id)) {
    const tasks = tasksByNode.get(endpoint.nodeId) ?? [];
    if (!endpoint.serving || endpoint === own || tasks.length === TASKS_PER_NODE) continue;
    tasksByNode.set(endpoint.nodeId, [...tasks, endpoint]);
  }
  const ids = [...tasksByNode.keys()].toSorted();
  return [...ids.filter((id) => id >= own.nodeId), ...ids.filter((id) => id < own.nodeId)]
    .slice(0, MAX_NODES)
    .map((nodeId) => connectionTrial(plan, network, nodeId, tasksByNode.get(nodeId) ?? []));
}

function connectionTrial(
  plan: OverlayPlan,
  { id, ingress, bridge }: NetworkPlan,
  nodeId: string,
  tasks: readonly OverlayEndpoint[],
): Trial {
  const probeOf = (addresses: readonly string[], port: number): SocketProbe => ({
    protocol: "tcp",
    address: firstAddress(addresses),
    port,
  });
  // A Docker Engine closes its tasks' ingress addresses to all but published ports. It is recognised
  // by having no DNS server on its own address.
  const peer = ingress ? plan.peersOf(id).find((each) => each.nodeId === nodeId) : undefined;
  const probes = tasks.map(({ addresses }) => probeOf(addresses, TASK_PORT));
  return {
    probes: [...probes, ...(peer ? [probeOf(peer.gateways, DNS_PORT)] : [])],
    judge: (results) => {
      const outcomes = results.map(({ outcome }) => outcome);
      const reached = probes.find((_, at) => ["answered", "reset"].includes(outcomes[at] ?? ""));
      if (reached) {
        const detail = `the task at ${reached.address} answers over TCP`;
        return [makeNetworkFinding({ kind: "connection", subject: nodeId, ok: true, detail })];
      }
      if (peer && outcomes.at(-1) !== "answered") return [];
      if (!tasks.some(({ taskId }) => plan.names.isServing(taskId))) return []; // Stopped since.
      const detail =
        `a connection to the task at ${probes[0]?.address ?? ""} ` +
        `${outcomes[0] === "timeout" ? "times out" : "is rejected"}: a firewall on either host ` +
        `probably blocks packets forwarded on ${bridge}. Accept them in its forward chain: ${MANUAL}`;
      return [makeNetworkFinding({ kind: "connection", subject: nodeId, detail })];
    },
  };
}

export function firstAddress(addresses: readonly string[]): string {
  return bareAddress(preferIpv4(addresses)[0] ?? "");
}
