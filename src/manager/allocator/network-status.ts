import type { Network } from "../../model/generated/types.ts";
import type { NetworkStatus, SubnetStatus } from "../../model/network-status.ts";
import type { ClusterObjects } from "./address-allocator.ts";
import { heldByNode, heldByService, heldByTask } from "./attachments.ts";
import { SubnetBitmap } from "./subnet-bitmap.ts";

/** Counts addresses from the stored objects, because only the leader has an allocator. Scans all tasks. */
export function networkStatus({ id, ipam }: Network, cluster: ClusterObjects): NetworkStatus {
  const held = [
    ...cluster.nodes.all().flatMap(heldByNode),
    ...cluster.services.all().flatMap(heldByService),
    ...cluster.tasks.all().flatMap(heldByTask),
  ].flatMap(({ networkId, addresses }) => (networkId === id ? addresses : []));
  const subnets: Record<string, SubnetStatus> = {};
  for (const config of ipam?.configs ?? []) {
    const bitmap = SubnetBitmap.of(config);
    if (!bitmap) continue;
    const taken = new Set(
      [config.gateway, ...Object.values(config.reserved), ...held].flatMap(
        (address) => bitmap.inSubnet(address) ?? [],
      ),
    );
    for (const address of taken) bitmap.take(address);
    subnets[config.subnet] = {
      IPsInUse: taken.size + (bitmap.isIpv4 ? 2 : 1),
      DynamicIPsAvailable: bitmap.freeCount,
    };
  }
  return { IPAM: { Subnets: subnets } };
}
