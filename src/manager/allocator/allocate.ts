import { deepEqual } from "../../base/object/deep-equal.ts";
import { err, ok, type Result } from "../../base/result.ts";
import {
  EndpointSpec_ResolutionMode,
  TaskState,
  makeEndpoint,
  makeEndpoint_VirtualIP,
  makeNetworkAttachment,
  makeNetworkAttachmentConfig,
  makeTaskStatus,
  type Endpoint,
  type Endpoint_VirtualIP,
  type Network,
  type NetworkAttachment,
  type NetworkAttachmentConfig,
  type Node,
  type PortConfig_Protocol,
  type Service,
  type Task,
  type Timestamp,
} from "../../model/generated/types.ts";
import type { AddressAllocator, OwnerLookup } from "./address-allocator.ts";
import { isNodeLocal, needsIngress, networksOf } from "./attachments.ts";
import { allocatePorts, arePortsAllocated, resolvePorts } from "./ports.ts";
import { encodeReason } from "../../model/status/reasons.ts";
import type { WaitReason } from "../../model/status/stored-texts.ts";
import { missingNetworks } from "../../model/proxy/reload.ts";
import { LABELS } from "../../model/labels/table.ts";
import { withTaskLabel } from "../../model/labels/task-cause.ts";
import { takesReplicaAddress } from "../../model/task/replica-address.ts";

/** The subset of a transaction that allocation reads. */
export interface AllocationView extends OwnerLookup {
  readonly networks: { get(id: string): Network | undefined };
  readonly services: OwnerLookup["services"] & {
    /** Services that publish the port. */
    publishing(protocol: PortConfig_Protocol, publishedPort: number): readonly Service[];
  };
}

const PENDING_MESSAGE = "pending task scheduling";
const WAITING_MESSAGE = "waiting for network addresses or ports";

/**
 * Allocates the service's ports and virtual IPs, keeping existing ones that still match the spec.
 * Returns the same object if nothing changed. Errors are shown to users. Source: swarmkit
 * manager/allocator.
 */
export function allocateService(
  service: Service,
  allocator: AddressAllocator,
  view: AllocationView,
): Result<Service, string> {
  if (isServiceAllocated(service, allocator)) return ok(service);
  const { spec, endpoint: before } = service;
  const isFree = (protocol: PortConfig_Protocol, port: number): boolean =>
    view.services.publishing(protocol, port).every(({ id }) => id === service.id);
  const ports = allocatePorts(
    spec.endpoint?.ports ?? [],
    before?.ports ?? [],
    allocator.ports,
    isFree,
  );
  if (!ports.ok) return ports;
  const virtualIps = allocateVirtualIps(service, allocator, view);
  if (!virtualIps.ok) return virtualIps;
  const endpoint = makeEndpoint({
    spec: spec.endpoint,
    ports: ports.value,
    virtualIps: virtualIps.value,
  });
  return ok(deepEqual(endpoint, before) ? service : { ...service, endpoint });
}

/** True if the service has exactly the ports and virtual IPs that its spec requires. */
export function isServiceAllocated(service: Service, allocator: AddressAllocator): boolean {
  const { spec, endpoint: allocated } = service;
  const wanted = virtualNetworks(service, allocator);
  const networkIds = new Set(allocated?.virtualIps.map(({ networkId }) => networkId));
  if (networkIds.size !== wanted.length || !wanted.every((id) => networkIds.has(id))) return false;
  if (LABELS.address.key in spec.annotations.labels) {
    const kept = wanted.flatMap((id) => virtualIpsOn(service, id, allocator).kept);
    if (kept.length !== (allocated?.virtualIps.length ?? 0)) return false;
  }
  const ports = spec.endpoint?.ports ?? [];
  if (allocated === undefined) return ports.length === 0;
  if (!deepEqual(allocated.spec, spec.endpoint)) return false;
  return arePortsAllocated(ports, allocated.ports);
}

/**
 * Allocates an address on each network of a NEW task, copies the service's ports and virtual IPs
 * into it for the agent, and moves it to PENDING. The service must already be allocated. Errors are
 * shown to users.
 */
export function allocateTask(
  task: Task,
  service: Service | undefined,
  allocator: AddressAllocator,
  view: AllocationView,
  at: Timestamp,
): Result<Task, string> {
  const networks = allocateAttachments(task, service, allocator, view);
  if (!networks.ok) return networks;
  const isMarked = service !== undefined && takesReplicaAddress(task, service);
  return ok({
    ...withTaskLabel(task, LABELS.replicaAddress.key, isMarked ? "true" : undefined),
    networks: networks.value.length > 0 ? networks.value : NO_NETWORKS,
    endpoint: taskEndpointOf(task.endpoint?.spec, service),
    status: makeTaskStatus({ state: TaskState.PENDING, timestamp: at, message: PENDING_MESSAGE }),
  });
}

/** Adds the addresses that a running task needs for its new spec, as far as they are free. */
export function extendTask(task: Task, allocator: AddressAllocator, view: AllocationView): Task {
  const added = missingNetworks(task).flatMap((config) => {
    const attachment = allocateAttachment(task, config, allocator, view);
    return attachment.ok ? attachment.value : [];
  });
  return added.length === 0 ? task : { ...task, networks: [...task.networks, ...added] };
}

const NO_NETWORKS: Task["networks"] = Object.freeze([]);
/** The last endpoint computed for each service, which its tasks share. */
const taskEndpoints = new WeakMap<Service, Endpoint>();

function taskEndpointOf(spec: Endpoint["spec"], service: Service | undefined): Endpoint {
  const cached = service && taskEndpoints.get(service);
  if (cached && cached.spec === spec) return cached;
  const endpoint = makeEndpoint({
    spec,
    ports: resolvePorts(spec?.ports ?? [], service?.endpoint?.ports ?? []),
    virtualIps: service?.endpoint?.virtualIps ?? [],
  });
  if (service) taskEndpoints.set(service, endpoint);
  return endpoint;
}

/** Records why a task is still NEW. Returns the same object if the error is unchanged. */
export function waitingTask(task: Task, err: string, at: Timestamp, reason: WaitReason): Task {
  if (task.status.err === err) return task;
  const texts = { message: WAITING_MESSAGE, err, unknownFields: encodeReason(reason, err) };
  return { ...task, status: makeTaskStatus({ state: TaskState.NEW, timestamp: at, ...texts }) };
}

/**
 * Attaches the node to the ingress network and to the networks of its tasks. Other attachments are
 * dropped unless `shouldKeep` returns true. Returns the same node object if nothing changed.
 */
export function allocateNode(
  node: Node,
  allocator: AddressAllocator,
  view: AllocationView,
  shouldKeep: (networkId: string) => boolean,
): { readonly node: Node; readonly faults: readonly string[] } {
  const wanted = new Set(allocator.networksUsedOn(node.id));
  if (allocator.ingressId !== undefined) wanted.add(allocator.ingressId);
  const attachments: NetworkAttachment[] = [];
  for (const attachment of node.attachments) {
    const id = attachment.network.id;
    const isRetained = allocator.has(id) && (wanted.has(id) || shouldKeep(id));
    if (isRetained) attachments.push(attachment);
    wanted.delete(id);
  }
  const faults: string[] = [];
  for (const id of wanted) {
    const network = view.networks.get(id);
    if (!network) continue;
    const addresses = allocator.allocateFor("node", node.id, id, view);
    if (addresses.ok)
      attachments.push(makeNetworkAttachment({ network, addresses: addresses.value }));
    else faults.push(addresses.error);
  }
  const same =
    attachments.length === node.attachments.length &&
    attachments.every((attachment, at) => attachment === node.attachments[at]);
  return { node: same ? node : { ...node, attachments }, faults };
}

/** Networks on which the service needs a virtual IP, ingress first. */
function virtualNetworks({ spec }: Service, allocator: AddressAllocator): readonly string[] {
  if (spec.endpoint?.mode === EndpointSpec_ResolutionMode.DNSRR) return [];
  const specNetworks = networksOf(spec).map(({ target }) => target);
  const mesh = needsIngress(spec.endpoint) && allocator.ingressId !== undefined;
  const all =
    mesh && allocator.ingressId !== undefined
      ? [allocator.ingressId, ...specNetworks]
      : specNetworks;
  return [...new Set(all.filter((id) => allocator.has(id)))];
}

function allocateVirtualIps(
  service: Service,
  allocator: AddressAllocator,
  view: AllocationView,
): Result<readonly Endpoint_VirtualIP[], string> {
  const before = service.endpoint?.virtualIps ?? [];
  const allocated: Endpoint_VirtualIP[] = [];
  for (const networkId of virtualNetworks(service, allocator)) {
    const { kept, missing } = virtualIpsOn(service, networkId, allocator);
    if (kept.length > 0 && missing.length === 0) {
      allocated.push(...kept);
      continue;
    }
    const addresses = allocator.allocateFor("service", service.id, networkId, view, missing);
    if (!addresses.ok) {
      const fresh = allocated.filter((each) => !before.includes(each));
      for (const each of fresh) allocator.release(each.networkId, [each.addr]);
      return addresses;
    }
    // Put IPv4 last: Docker Engine uses the last virtual IP of a network and supports only IPv4.
    for (const addr of [...addresses.value].reverse()) {
      const own = kept.filter((each) => isSameFamily(each.addr, addr));
      if (own.length > 0) allocator.release(networkId, [addr]);
      allocated.push(...(own.length > 0 ? own : [makeEndpoint_VirtualIP({ networkId, addr })]));
    }
  }
  return ok(allocated);
}

/** A fixed address replaces the other virtual IPs of its family. */
function virtualIpsOn(
  { spec, endpoint }: Service,
  networkId: string,
  allocator: AddressAllocator,
): { readonly kept: readonly Endpoint_VirtualIP[]; readonly missing: readonly string[] } {
  const fixed = allocator.addressesOn(
    networkId,
    LABELS.address.read(spec.annotations.labels) ?? [],
  );
  const kept = (endpoint?.virtualIps ?? [])
    .filter((each) => each.networkId === networkId)
    .filter(({ addr }) => fixed.includes(addr) || !fixed.some((each) => isSameFamily(each, addr)));
  return { kept, missing: fixed.filter((each) => !kept.some(({ addr }) => addr === each)) };
}

function isSameFamily(left: string, right: string): boolean {
  return left.includes(":") === right.includes(":");
}

function allocateAttachments(
  task: Task,
  service: Service | undefined,
  allocator: AddressAllocator,
  view: AllocationView,
): Result<readonly NetworkAttachment[], string> {
  const configs = requestedAttachments(task, service, allocator);
  if (!configs.ok) return configs;
  const allocated: NetworkAttachment[] = [];
  for (const config of configs.value) {
    const attachment = allocateAttachment(task, config, allocator, view);
    if (!attachment.ok) {
      for (const { network, addresses } of allocated) allocator.release(network.id, addresses);
      return attachment;
    }
    allocated.push(attachment.value);
  }
  return ok(allocated);
}

/** The ingress network comes first. Source: swarmkit taskCreateNetworkAttachments. */
function requestedAttachments(
  task: Task,
  service: Service | undefined,
  allocator: AddressAllocator,
): Result<readonly NetworkAttachmentConfig[], string> {
  // The task's spec may be older than the service's, so only the deprecated field is read there.
  const specNetworks =
    task.spec.networks.length > 0 ? task.spec.networks : (service?.spec.networks ?? []);
  if (!needsIngress(task.endpoint?.spec)) return ok(specNetworks);
  if (allocator.ingressId === undefined) {
    return err("there is no ingress network: create one with --ingress, or publish with mode=host");
  }
  return ok([makeNetworkAttachmentConfig({ target: allocator.ingressId }), ...specNetworks]);
}

function allocateAttachment(
  task: Task,
  { target, aliases, addresses: wanted, driverAttachmentOpts }: NetworkAttachmentConfig,
  allocator: AddressAllocator,
  view: AllocationView,
): Result<NetworkAttachment, string> {
  const network = view.networks.get(target);
  if (!network) return err(`network ${target} no longer exists: update the service`);
  const attachmentWith = (addresses: readonly string[]): NetworkAttachment =>
    makeNetworkAttachment({ network, addresses, aliases, driverAttachmentOpts });
  if (isNodeLocal(network)) return ok(attachmentWith([]));
  const addresses = allocator.allocateForTask({ id: task.id, wanted }, target, view);
  return addresses.ok ? ok(attachmentWith(addresses.value)) : addresses;
}
