import {
  PortConfig_PublishMode,
  TaskState,
  makeOverlayEndpoint,
  makeOverlayNetwork,
  makeOverlayPeer,
  makeOverlayPort,
  makeOverlayService,
  type Node,
  type OverlayEndpoint,
  type OverlayNetwork,
  type OverlayPeer,
  type OverlayPort,
  type OverlayService,
  type Service,
  type Task,
} from "../../model/generated/types.ts";
import { parseIpOfCidr, containsIp, parseIpSubnet } from "../../model/ip-address.ts";
import { dataPathAddressOf } from "../../model/labels/data-path.ts";
import { isShutDown, serves } from "../../model/node/condition.ts";
import { isEncrypted, mtuOf, vxlanIdsOf } from "../../model/overlay-options.ts";
import {
  affinitySeconds,
  proxyProtocol,
  servesLocalFirst,
} from "../../model/labels/service-options.ts";
import { isTaskAvoided } from "../../model/task/health.ts";
import { awaitsHealth } from "../../model/task/task-state.ts";
import { taskName } from "../../model/task/task-name.ts";
import { wireGuardKeyOf } from "../../model/node/wireguard-keys.ts";
import { isIngress, needsIngress, networksOf } from "../allocator/attachments.ts";
import { taskHostname } from "./task-hostname.ts";
import type { ReadTx } from "../store/store.ts";
import { deriveIpv6, derivedSubnetOf } from "../../model/labels/derived-ipv6.ts";
import { FEATURES, hasFeature } from "../../model/node/features.ts";
import { hostSubnetsOf } from "../../model/labels/port-addresses.ts";
import {
  publicationOf,
  requestFinder,
  requestedPort,
} from "../../model/labels/restricted-ports.ts";
import { hasOneAddress, isOfProject, stableHostnameOf } from "../../model/task/project-habits.ts";
import { hasStopped } from "../../model/status/stored-texts.ts";
import { replicaAddressOf } from "../../model/task/replica-address.ts";

// Converts store objects to the overlay entries sent to nodes. Each `describe…` function returns
// undefined if its entry does not exist.

/** True if the task has networks, is assigned to a node and has not ended. */
export function isOnNetwork({ networks, nodeId, status }: Task): boolean {
  const state = status.state;
  if (networks.length === 0 || nodeId === "") return false;
  return state >= TaskState.ASSIGNED && state <= TaskState.RUNNING;
}

/** True if the task has passed its first check, and is neither avoided nor being stopped. */
export function getsTraffic(task: Task | undefined): boolean {
  if (!task || isTaskAvoided(task)) return false;
  return task.status.state === TaskState.RUNNING && !isStopping(task) && !hasStopped(task.status);
}

/** True if peers may reach the task before it is healthy: members of a cluster need each other for that. */
export function isStartingMember(task: Task | undefined): boolean {
  if (!task || !isOfProject(task.serviceAnnotations)) return false;
  return awaitsHealth(task.status) && !isStopping(task) && !hasStopped(task.status);
}

/** The desired state of a job's running task is COMPLETE. */
export function isStopping(task: Task | undefined): boolean {
  return task !== undefined && task.desiredState > TaskState.COMPLETE;
}

export function describeNetwork(
  tx: ReadTx,
  networkId: string,
  nodeId: string,
): OverlayNetwork | undefined {
  const network = tx.networks.get(networkId);
  const nodeAddresses = addressesOf(tx.nodes.get(nodeId), networkId);
  if (!network || nodeAddresses.length === 0) return undefined;
  const { spec, ipam, driverState } = network;
  const subnets = ipam?.configs.map(({ subnet }) => subnet) ?? [];
  const addressIn = (subnet: string): string | undefined =>
    nodeAddresses.find((each) => subnetContains(subnet, each));
  const attachedSubnets = subnets.filter((subnet) => addressIn(subnet) !== undefined);
  return makeOverlayNetwork({
    id: networkId,
    name: spec.annotations.name,
    vxlanId: vxlanIdsOf(driverState)[0] ?? 0,
    // Subnets in which the node has an address come first.
    subnets: [...attachedSubnets, ...subnets.filter((subnet) => !attachedSubnets.includes(subnet))],
    gateways: attachedSubnets.flatMap((subnet) => addressIn(subnet) ?? []),
    mtu: mtuOf(driverState),
    internal: spec.internal,
    attachable: spec.attachable,
    encrypted: isEncrypted(driverState),
    ingress: isIngress(network),
    derivedSubnet: derivedSubnetOf(driverState) ?? "",
    tunnelPort: tx.clusters.all()[0]?.vxlanUdpPort ?? 0,
  });
}

export function describePeer(
  tx: ReadTx,
  networkId: string,
  nodeId: string,
): OverlayPeer | undefined {
  const node = tx.nodes.get(nodeId);
  const gateways = addressesOf(node, networkId);
  const nodeAddress = dataPathAddressOf(node);
  if (gateways.length === 0 || nodeAddress === "") return undefined;
  const encrypted = isEncrypted(tx.networks.get(networkId)?.driverState);
  const publicKey = encrypted ? wireGuardKeyOf(node) : "";
  return makeOverlayPeer({ networkId, nodeId, nodeAddress, gateways, publicKey });
}

export function describeEndpoint(
  tx: ReadTx,
  networkId: string,
  taskId: string,
): OverlayEndpoint | undefined {
  const task = tx.tasks.get(taskId);
  if (!task || !isOnNetwork(task)) return undefined;
  const attachment = task.networks.find(({ network }) => network.id === networkId);
  const node = tx.nodes.get(task.nodeId);
  if (!attachment || attachment.addresses.length === 0) return undefined;
  const down = !serves(node);
  const subnet = hasFeature(node, FEATURES.meshIpv6)
    ? derivedSubnetOf(attachment.network.driverState)
    : undefined;
  return makeOverlayEndpoint({
    networkId,
    taskId,
    taskName: taskName(task),
    serviceId: task.serviceId,
    nodeId: task.nodeId,
    nodeAddress: dataPathAddressOf(node),
    addresses: attachment.addresses,
    derivedAddress: deriveIpv6(subnet, attachment.addresses) ?? "",
    replicaAddress: replicaAddressOf(task, networkId) ?? "",
    // Earlier releases and Docker Engines keep the container's id as its hostname.
    aliases: attachment.aliases.concat(stableHostnameOf(task) ?? []),
    hostname: taskHostname(task, node, getsTraffic(task) || isStartingMember(task)),
    serving: getsTraffic(task) && !down,
    starting: isStartingMember(task) && !down && !isIngress(attachment.network),
    // During a shutdown, the task finishes its requests within its grace period.
    givenUp: isStopping(task) && down && !isShutDown(node),
  });
}

export function describeService(
  tx: ReadTx,
  networkId: string,
  serviceId: string,
): OverlayService | undefined {
  const service = tx.services.get(serviceId);
  const network = tx.networks.get(networkId);
  if (!service || !network) return undefined;
  const { spec, endpoint } = service;
  const virtual = endpoint?.virtualIps.filter((each) => each.networkId === networkId) ?? [];
  const attachment = networksOf(spec).find(({ target }) => target === networkId);
  const mesh = isIngress(network) && needsIngress(spec.endpoint);
  if (virtual.length === 0 && !attachment && !mesh) return undefined;
  const ports = mesh ? meshPorts(service) : [];
  return makeOverlayService({
    networkId,
    serviceId,
    name: spec.annotations.name,
    virtualAddresses: virtual.map(({ addr }) => addr),
    aliases: attachment?.aliases ?? [],
    ports: ports.filter(({ addresses }) => addresses.length === 0),
    restrictedPorts: ports.filter(({ addresses }) => addresses.length > 0),
    affinitySeconds: affinitySeconds(service),
    ofProject: isOfProject(spec.annotations),
    ...(hasOneAddress(spec) &&
      !isIngress(network) && {
        hasOneAddress: true,
        hostname: spec.task.container?.hostname ?? "",
      }),
    localFirst: servesLocalFirst(service),
    proxyProtocol: mesh ? proxyProtocol(service) : 0,
  });
}

/**
 * Takes only the numbers from the allocated ports. They lag behind the spec, and a port must not
 * outlive the label that restricted it.
 */
function meshPorts({ spec, endpoint }: Service): readonly OverlayPort[] {
  const { labels, ports } = publicationOf(spec);
  const findRequest = requestFinder(ports);
  return (endpoint?.ports ?? []).flatMap((allocated) => {
    const { publishMode, publishedPort: published } = allocated;
    const request = findRequest(allocated);
    if (!request || publishMode !== PortConfig_PublishMode.INGRESS || published === 0) return [];
    const port = requestedPort(request);
    const addresses = hostSubnetsOf(labels, port);
    if (addresses?.length === 0) return [];
    return makeOverlayPort({ ...port, published, ...(addresses && { addresses }) });
  });
}

function addressesOf(node: Node | undefined, networkId: string): readonly string[] {
  return node?.attachments.find(({ network }) => network.id === networkId)?.addresses ?? [];
}

function subnetContains(subnet: string, address: string): boolean {
  const [parsed, bare] = [parseIpSubnet(subnet), parseIpOfCidr(address)];
  return parsed !== undefined && bare !== undefined && containsIp(parsed, bare);
}
