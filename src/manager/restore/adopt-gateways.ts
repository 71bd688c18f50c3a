import {
  makeNetworkAttachment,
  type NetworkAttachment,
  type StoreSnapshot,
  type SurveyResponse,
} from "../../model/generated/types.ts";
import { containsIp, formatIp, parseIpAddress, parseIpSubnet } from "../../model/ip-address.ts";
import { heldByTask } from "../allocator/attachments.ts";

export type WorkerSurvey = Pick<SurveyResponse, "tasks"> & Partial<Pick<SurveyResponse, "bridges">>;

/**
 * Gives each worker the gateways that its containers use, because a bridge in use cannot change.
 * An object that has such an address in the backup has released it since: a task is dropped, and
 * the allocator gives a node or service another one.
 */
export function adoptGateways(
  backup: StoreSnapshot,
  surveys: ReadonlyMap<string, WorkerSurvey>,
): StoreSnapshot {
  const taken = new Set<string>();
  const isFree = (networkId: string, addresses: readonly string[]): boolean =>
    !addresses.some((address) => taken.has(`${networkId}/${address}`));
  const adopted = new Map<string, NetworkAttachment[]>();
  for (const [nodeId, survey] of surveys) {
    const own = gatewaysOf(backup, survey).filter((each) =>
      isFree(each.network.id, each.addresses),
    );
    for (const { network, addresses } of own)
      for (const address of addresses) taken.add(`${network.id}/${address}`);
    adopted.set(nodeId, own);
  }
  const nodes = backup.nodes.map((node) => {
    const own = adopted.get(node.id) ?? [];
    const kept = node.attachments.filter(
      ({ network: { id }, addresses }) =>
        isFree(id, addresses) && !own.some(({ network }) => network.id === id),
    );
    return { ...node, attachments: [...kept, ...own] };
  });
  const services = backup.services.map(({ endpoint, ...service }) => ({
    ...service,
    endpoint: endpoint && {
      ...endpoint,
      virtualIps: endpoint.virtualIps.filter(({ networkId, addr }) => isFree(networkId, [addr])),
    },
  }));
  const tasks = backup.tasks.filter((task) =>
    heldByTask(task).every(({ networkId, addresses }) => isFree(networkId, addresses)),
  );
  return { ...backup, nodes, services, tasks };
}

function gatewaysOf(
  { networks }: StoreSnapshot,
  { tasks, bridges = [] }: WorkerSurvey,
): readonly NetworkAttachment[] {
  const used = new Set(tasks.flatMap(heldByTask).map(({ networkId }) => networkId));
  return networks
    .filter(({ id }) => used.has(id))
    .flatMap((network) => {
      const { gateways = [] } = bridges.find(({ networkId }) => networkId === network.id) ?? {};
      const addresses = (network.ipam?.configs ?? []).flatMap(({ subnet: cidr }) => {
        const subnet = parseIpSubnet(cidr);
        const ip = gateways
          .map(parseIpAddress)
          .find((each) => each && subnet && containsIp(subnet, each));
        return ip ? formatIp(ip) + cidr.slice(cidr.indexOf("/")) : [];
      });
      return addresses.length > 0 ? makeNetworkAttachment({ network, addresses }) : [];
    });
}
