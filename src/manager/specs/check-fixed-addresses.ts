import { textBefore } from "../../base/text.ts";
import {
  EndpointSpec_ResolutionMode,
  type Network,
  type ServiceSpec,
} from "../../model/generated/types.ts";
import { replicaRangeOf } from "../../model/labels/autoscaling.ts";
import { LABELS } from "../../model/labels/table.ts";
import { displayName } from "../../model/node/node-name.ts";
import {
  heldByNode,
  heldByService,
  heldByTask,
  networksOf,
  type HeldAddresses,
} from "../allocator/attachments.ts";
import { NetworkPool } from "../allocator/network-pool.ts";
import type { ReadTx } from "../store/store.ts";
import { precondition } from "../validation/refuse.ts";

const NAME = `ipv4_address or ipv6_address (label ${LABELS.address.key})`;

export function checkFixedAddresses(
  tx: ReadTx,
  id: string,
  spec: ServiceSpec,
  stored?: ServiceSpec,
): void {
  const addresses = LABELS.address.read(spec.annotations.labels);
  if (!addresses) return;
  const obstacle = obstacleOf(spec);
  if (obstacle !== undefined)
    precondition(`a service with ${NAME} cannot ${obstacle}: remove one of the two`);
  const networks = networksOf(spec).flatMap(({ target }) => tx.networks.get(target) ?? []);
  const families = new Set<string>();
  for (const address of addresses) {
    const network =
      networks.find((each) => new NetworkPool(each).inSubnet(address)) ??
      precondition(`address ${address} is in no subnet of the service's overlays: choose another`);
    const { name } = network.spec.annotations;
    const family = `${network.id} ${address.includes(":")}`;
    if (families.has(family))
      precondition(`address ${address} is the second of its IP version on ${name}: remove one`);
    families.add(family);
    if (stored && claims(stored, network, address)) continue;
    const holder = holderOf(tx, id, network, address);
    if (holder !== undefined)
      precondition(`address ${address} on network ${name} belongs to ${holder}`);
  }
}

function obstacleOf(spec: ServiceSpec): string | undefined {
  const { replicated, endpoint, annotations } = spec;
  if (!replicated) return "be global or a job";
  if (replicaRangeOf(spec)) return "scale automatically";
  if (replicated.replicas > 1) return "have several replicas";
  if (endpoint?.mode === EndpointSpec_ResolutionMode.DNSRR) return "have endpoint_mode: dnsrr";
  return LABELS.composeVirtualIp.isSet(annotations.labels) ? "have endpoint_mode: vip" : undefined;
}

function claims(spec: ServiceSpec, { id }: Network, address: string): boolean {
  return (
    LABELS.address.read(spec.annotations.labels)?.includes(address) === true &&
    networksOf(spec).some(({ target }) => target === id)
  );
}

/** Names the holder, with the remedy. */
function holderOf(tx: ReadTx, id: string, network: Network, address: string): string | undefined {
  if (network.ipam?.configs.some(({ gateway }) => gateway === address))
    return "its gateway: choose another";
  const others = tx.services.using("network", network.id).filter((each) => each.id !== id);
  const has = (held: readonly HeldAddresses[]): boolean =>
    held.some(
      ({ networkId, addresses }) =>
        networkId === network.id && addresses.some((each) => textBefore(each, "/") === address),
    );
  // Two services that exchanged their addresses in one step would wait for each other.
  const rival = others.find(
    (each) => claims(each.spec, network, address) || has(heldByService(each)),
  );
  if (rival)
    return `service ${rival.spec.annotations.name}: choose another, or first remove that service or deploy it with another fixed address`;
  const task = tx.tasks.using("network", network.id).find((each) => has(heldByTask(each)));
  const node = tx.nodes.all().find((each) => has(heldByNode(each)));
  const holder =
    (task && `a container of ${task.serviceAnnotations.name || "docker run"}`) ??
    (node && `node ${displayName(node)}`);
  return holder && `${holder}: choose another, or reserve it with "skein down" and "skein up"`;
}
