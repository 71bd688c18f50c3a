import { errorCodeOf } from "../../../base/errors.ts";
import {
  makeNetworkFinding,
  type NetworkFinding,
  type OverlayEndpoint,
} from "../../../model/generated/types.ts";
import type { AttachedContainer } from "../../engine/engine-networks.ts";
import { bareAddress, isIpv6, preferIpv4 } from "../../overlay/addresses.ts";
import { RecordType } from "../../overlay/dns/dns-message.ts";
import type { NetworkPlan } from "../../overlay/network-plan.ts";
import type { OverlayPlan } from "../../overlay/overlay-plan.ts";
import type { Kernel, NetworkNamespace } from "../kernel/kernel.ts";
import type { ProbeResult, SocketProbe } from "./socket-probe.ts";
import { STATUS_QUERY } from "../network-probe.ts";
import type { RulesSync } from "../sync/rules-sync.ts";

export interface TrafficDeps {
  readonly kernel: Pick<Kernel, "probeFrom">;
  readonly plan: OverlayPlan;
  readonly rules: Pick<RulesSync, "containerAt">;
}

/** The local container whose network namespace sends the probes. */
interface Source {
  readonly container: AttachedContainer;
  readonly endpoint: OverlayEndpoint;
}

/** Probes, and the findings that follow from their results. */
interface Trial {
  readonly probes: readonly SocketProbe[];
  readonly judge: (results: readonly ProbeResult[]) => readonly NetworkFinding[];
}

const ENGINE_RESOLVER = "127.0.0.11";
const DNS_PORT = 53;
/** The discard port is almost always closed, so the task's kernel answers and no program notices. */
const TASK_PORT = 9;
/** Each node tries itself and the nodes that follow its id, so every node is some node's target. */
const MAX_NODES = 8;
/** One task may have a firewall of its own. */
const TASKS_PER_NODE = 2;
const MANUAL = 'see "Firewall commands" in docs/ports.md';

/**
 * Looks up a name and connects to other tasks from one local container. A container that exits
 * during the check yields no findings.
 */
export async function trafficFindings(
  deps: TrafficDeps,
  network: NetworkPlan,
  signal: AbortSignal,
): Promise<readonly NetworkFinding[]> {
  const source = findSource(deps, network);
  if (source === undefined) return [];
  const run = async (
    namespace: NetworkNamespace,
    trials: readonly Trial[],
  ): Promise<readonly NetworkFinding[]> => {
    const probes = trials.flatMap((trial) => trial.probes);
    const results = [...((await deps.kernel.probeFrom?.(namespace, probes, signal)) ?? [])];
    if (results.length === 0) return [];
    return trials.flatMap((trial) => trial.judge(results.splice(0, trial.probes.length)));
  };
  const inside = { pid: source.container.pid };
  const lookup = lookupTrial(deps.plan, network, source);
  const connections = connectionTrials(deps.plan, network, source);
  // Tasks on the ingress network accept connections only from the nodes.
  const runs = network.ingress
    ? [run(inside, [lookup]), run("host", connections)]
    : [run(inside, [lookup, ...connections])];
  try {
    const findings = (await Promise.all(runs)).flat();
    return containerOf(deps, source.endpoint) === undefined ? [] : findings;
  } catch (error) {
    if (errorCodeOf(error) === "notFound") return [];
    throw error;
  }
}

/** Prefers a serving task, because it is the least likely to exit. */
function findSource(deps: TrafficDeps, { id }: NetworkPlan): Source | undefined {
  const sources = deps.plan.endpointsOn(id).flatMap((endpoint) => {
    const container = containerOf(deps, endpoint);
    return container ? [{ container, endpoint }] : [];
  });
  return sources.find(({ endpoint }) => endpoint.serving && endpoint.serviceId) ?? sources[0];
}

function containerOf(
  { rules }: TrafficDeps,
  { networkId, addresses }: OverlayEndpoint,
): AttachedContainer | undefined {
  return rules.containerAt(networkId, firstAddress(addresses));
}

function lookupTrial(plan: OverlayPlan, network: NetworkPlan, source: Source): Trial {
  const addressOf = (name: string): string | undefined =>
    plan.names.find([network.id], name)?.addresses[0];
  const names = [...plan.servicesOn(network.id).map(({ name }) => name), source.endpoint.taskName];
  // Without a name, as on the ingress network, any response of the DNS server counts.
  const name = names.find((each) => addressOf(each) !== undefined);
  const query = name === undefined ? STATUS_QUERY : addressQuery(name, addressOf(name) ?? "");
  // A task's queries pass through the engine's resolver; a standalone container's do not.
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

function connectionTrials(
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

function firstAddress(addresses: readonly string[]): string {
  return bareAddress(preferIpv4(addresses)[0] ?? "");
}

/** Asks for the record type that fits `address`. Source: RFC 1035, section 4.1. */
function addressQuery(name: string, address: string): readonly number[] {
  const header = [0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0];
  const labels = name.split(".").flatMap((label) => [label.length, ...Buffer.from(label)]);
  return [...header, ...labels, 0, 0, isIpv6(address) ? RecordType.AAAA : RecordType.A, 0, 1];
}

function hasRecords(header: readonly number[]): boolean {
  return header.slice(6, 8).some((byte) => byte > 0);
}
