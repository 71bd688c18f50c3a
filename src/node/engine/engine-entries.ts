import { crc32c } from "../../base/bytes/crc32c.ts";
import type { TableEntry } from "../../gossip/core/local-tables.ts";
import { isIngress } from "../../manager/allocator/attachments.ts";
import type { NetworkUsage } from "../../manager/assignment/network-usage.ts";
import {
  describeEndpoint,
  describePeer,
  describeService,
  isStopping,
} from "../../manager/assignment/describe-networks.ts";
import { taskHostname } from "../../manager/assignment/task-hostname.ts";
import type { ReadTx } from "../../manager/store/store.ts";
import {
  LibnetworkPortConfig_Protocol,
  makeLibnetworkEndpointRecord,
  makeLibnetworkPeerRecord,
  makeLibnetworkPortConfig,
  TaskState,
  type LibnetworkEndpointRecord,
  type LibnetworkPortConfig,
  type OverlayEndpoint,
  type OverlayService,
} from "../../model/generated/types.ts";
import { isDown, isShutDown } from "../../model/node/condition.ts";
import { vxlanIdsOf } from "../../model/overlay-options.ts";
import {
  LibnetworkEndpointRecordCodec,
  LibnetworkPeerRecordCodec,
} from "../../wire/generated/codecs.ts";
import { bareAddress, hardwareAddress, preferIpv4 } from "../../worker/overlay/addresses.ts";
import { enginePorts } from "../../worker/overlay/balancing/engine-ports.ts";
import { isDockerEngine } from "../../model/labels/engine-kind.ts";
import { stableHostnameOf } from "../../model/task/project-habits.ts";

/** Docker's gossip tables. Source: moby libnetwork, agent.go and drivers/overlay. */
const ENDPOINT_TABLE = "endpoint_table";
const PEER_TABLE = "overlay_peer_table";

const PROTOCOLS: Readonly<Record<string, LibnetworkPortConfig_Protocol>> = {
  tcp: LibnetworkPortConfig_Protocol.TCP,
  udp: LibnetworkPortConfig_Protocol.UDP,
  sctp: LibnetworkPortConfig_Protocol.SCTP,
};

/**
 * Builds the gossip entries for Skein nodes and their tasks, keyed by network id. Includes only
 * networks that a Docker Engine is attached to.
 */
export function entriesForEngines(
  tx: ReadTx,
  usage: Pick<NetworkUsage, "on">,
): ReadonlyMap<string, readonly TableEntry[]> {
  const nodes = tx.nodes.all();
  const engines = nodes.filter(isDockerEngine);
  const networkIds = engines.flatMap(({ attachments }) =>
    attachments.flatMap(({ network }) => network.id),
  );
  const entries = new Map<string, TableEntry[]>();
  for (const networkId of new Set(networkIds)) {
    if (vxlanIdsOf(tx.networks.get(networkId)?.driverState).length > 0) entries.set(networkId, []);
  }
  if (entries.size === 0) return entries;
  const engineIds = new Set(engines.map(({ id }) => id));
  const skeinNodes = nodes.filter((node) => !engineIds.has(node.id) && !isDown(node));
  for (const [networkId, rows] of entries) {
    const { tasks } = usage.on(networkId);
    for (const taskId of tasks) {
      const nodeId = tx.tasks.get(taskId)?.nodeId ?? "";
      if (!engineIds.has(nodeId)) rows.push(...taskEntries(tx, networkId, taskId));
    }
    if (tasks.size > 0)
      rows.push(...skeinNodes.flatMap(({ id }) => nodeEntries(tx, networkId, id)));
    if (rows.length === 0) entries.delete(networkId);
  }
  return entries;
}

function nodeEntries(tx: ReadTx, networkId: string, nodeId: string): readonly TableEntry[] {
  const peer = describePeer(tx, networkId, nodeId);
  return peer ? peerEntries(nodeId, peer.gateways, peer.nodeAddress) : [];
}

function taskEntries(tx: ReadTx, networkId: string, taskId: string): readonly TableEntry[] {
  const endpoint = describeEndpoint(tx, networkId, taskId);
  if (!endpoint || endpoint.nodeAddress === "") return [];
  const peers = peerEntries(taskId, endpoint.addresses, endpoint.nodeAddress);
  if (!endpoint.serving && !isDraining(tx, endpoint)) return peers;
  const record = endpointRecord(tx, endpoint);
  const network = tx.networks.get(networkId);
  if (!network || !isIngress(network)) return [...peers, endpointEntry(taskId, record)];
  if (record.ingressPorts.length === 0) return peers;
  // An engine closes a port only when it deletes a record with that port, so other ports need a new key.
  const ports = makeLibnetworkEndpointRecord({ ingressPorts: record.ingressPorts });
  const key = `${taskId}-${crc32c(LibnetworkEndpointRecordCodec.encode(ports))}`;
  return [...peers, endpointEntry(key, record)];
}

/**
 * True for a service's task that is stopping but may still have connections. Its record is disabled
 * first, because an engine resets the connections of a deleted one.
 */
function isDraining(tx: ReadTx, { taskId, serviceId, nodeId, givenUp }: OverlayEndpoint): boolean {
  const task = tx.tasks.get(taskId);
  const isRunning = task?.status.state === TaskState.RUNNING;
  const isLeaving = isStopping(task) || isShutDown(tx.nodes.get(nodeId));
  return serviceId !== "" && isRunning && isLeaving && !givenUp;
}

function peerEntries(
  key: string,
  addresses: readonly string[],
  tunnelEndpointIp: string,
): readonly TableEntry[] {
  return addresses.flatMap((endpointIp, index) => {
    const endpointMac = hardwareAddress(addresses);
    if (endpointMac === undefined) return [];
    const record = makeLibnetworkPeerRecord({ endpointIp, endpointMac, tunnelEndpointIp });
    const value = LibnetworkPeerRecordCodec.encode(record);
    return { table: PEER_TABLE, key: index === 0 ? key : `${key}-${index}`, value };
  });
}

function endpointRecord(tx: ReadTx, endpoint: OverlayEndpoint): LibnetworkEndpointRecord {
  const { networkId, taskName, serviceId, addresses, aliases, serving } = endpoint;
  const task = tx.tasks.get(endpoint.taskId);
  // A disabled record keeps its names: an engine removes only the names that it lists.
  const hostname = task ? taskHostname(task, tx.nodes.get(task.nodeId), true) : "";
  const service = describeService(tx, networkId, serviceId);
  return makeLibnetworkEndpointRecord({
    name: taskName,
    serviceName: service?.name ?? "",
    serviceId,
    virtualIp: bareAddress(preferIpv4(service?.virtualAddresses ?? [])[0] ?? ""),
    endpointIp: bareAddress(addresses[0] ?? ""),
    ingressPorts: ingressPortsOf(service),
    aliases: service?.aliases ?? aliases,
    // An engine reads `aliases` only in the record of a service's task.
    taskAliases: [
      hostname || [],
      (task && stableHostnameOf(task)) ?? [],
      serviceId === "" ? aliases : [],
    ].flat(),
    serviceDisabled: !serving,
  });
}

function ingressPortsOf(service: OverlayService | undefined): readonly LibnetworkPortConfig[] {
  return (service ? enginePorts(service) : []).map(({ protocol, target, published }) =>
    makeLibnetworkPortConfig({
      protocol: PROTOCOLS[protocol] ?? LibnetworkPortConfig_Protocol.TCP,
      targetPort: target,
      publishedPort: published,
    }),
  );
}

function endpointEntry(key: string, record: LibnetworkEndpointRecord): TableEntry {
  const value = LibnetworkEndpointRecordCodec.encode(record);
  return { table: ENDPOINT_TABLE, key, value, isUpdate: record.serviceDisabled };
}
