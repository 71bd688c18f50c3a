import { deepEqual } from "../../base/object/deep-equal.ts";
import {
  EndpointSpec_ResolutionMode,
  PortConfig_PublishMode,
  TaskState,
  makeNetwork,
  type EndpointSpec,
  type Network,
  type NetworkAttachment,
  type NetworkAttachmentConfig,
  type Node,
  type Service,
  type ServiceSpec,
  type Task,
} from "../../model/generated/types.ts";

/** Addresses that one object has on one network. */
export interface HeldAddresses {
  readonly networkId: string;
  readonly addresses: readonly string[];
}

const NO_ADDRESSES: readonly HeldAddresses[] = [];

/** Node-local networks such as `host` exist separately on each engine and need no allocation. */
export function isNodeLocal({ spec }: Network): boolean {
  const driver = spec.driverConfig?.name ?? "";
  return driver !== "" && driver !== "overlay";
}

export function isIngress({ spec }: Network): boolean {
  return spec.ingress;
}

/** True if any port is published through the routing mesh. */
export function needsIngress(endpoint: EndpointSpec | undefined): boolean {
  if (endpoint?.mode !== EndpointSpec_ResolutionMode.VIP) return false;
  return endpoint.ports.some(({ publishMode }) => publishMode === PortConfig_PublishMode.INGRESS);
}

/** The networks of a service's tasks. Falls back to the deprecated `ServiceSpec.networks`. */
export function networksOf(spec: ServiceSpec | undefined): readonly NetworkAttachmentConfig[] {
  const taskNetworks = spec?.task.networks ?? [];
  return taskNetworks.length > 0 ? taskNetworks : (spec?.networks ?? []);
}

/** A task in a terminal state holds no addresses, because its container has stopped. */
export function heldByTask(task: Task | undefined): readonly HeldAddresses[] {
  if (!task || task.networks.length === 0) return NO_ADDRESSES;
  if (task.status.state > TaskState.RUNNING) return NO_ADDRESSES;
  return heldBy(task.networks);
}

export function heldByService(service: Service | undefined): readonly HeldAddresses[] {
  const virtualIps = service?.endpoint?.virtualIps ?? [];
  if (virtualIps.length === 0) return NO_ADDRESSES;
  return virtualIps.map(({ networkId, addr }) => ({ networkId, addresses: [addr] }));
}

export function heldByNode(node: Node | undefined): readonly HeldAddresses[] {
  return node ? heldBy(node.attachments) : NO_ADDRESSES;
}

export function heldBy(attachments: readonly NetworkAttachment[]): readonly HeldAddresses[] {
  return attachments.map(({ network, addresses }) => ({ networkId: network.id, addresses }));
}

/**
 * The copy of a network in a node's attachment. A node is written and sent whole whenever it joins
 * a network, and Docker reads only the id, except of ingress. Source: moby executor.Configure.
 */
export function copyForNode(network: Network): Network {
  return isIngress(network) ? network : makeNetwork({ id: network.id });
}

/** Compares two versions of a node. An attachment with other addresses is in both lists. */
export function attachmentChanges(
  before: Node | undefined,
  after: Node | undefined,
): Readonly<Record<"left" | "joined", readonly NetworkAttachment[]>> {
  const [previous, current] = [before?.attachments ?? [], after?.attachments ?? []];
  const left: NetworkAttachment[] = [];
  // The allocator keeps the order and appends. Any other order only makes the lists longer.
  let keptCount = 0;
  for (const each of previous) {
    if (isSameAttachment(each, current[keptCount])) keptCount++;
    else left.push(each);
  }
  return { left, joined: current.slice(keptCount) };
}

function isSameAttachment(one: NetworkAttachment, other: NetworkAttachment | undefined): boolean {
  if (one === other) return true;
  return one.network.id === other?.network.id && deepEqual(one.addresses, other.addresses);
}
