import {
  TaskState,
  makeEndpoint_VirtualIP,
  type Service,
  type Task,
} from "../../model/generated/types.ts";
import { isOfProject } from "../../model/task/project-habits.ts";
import { hasReplicaAddress, replicaAddressOf } from "../../model/task/replica-address.ts";
import type { AddressAllocator, OwnerLookup } from "./address-allocator.ts";

/**
 * Adds a virtual IP for all replicas if a service grows while a task has the first one as its replica
 * address. The task may have announced that address, which must then keep leading to it alone.
 * The service keeps both, because clients may have resolved either. A full network gets none.
 */
export function withSecondVirtualIps(
  service: Service,
  listTasks: () => readonly Task[],
  allocator: AddressAllocator,
  owners: OwnerLookup,
): Service {
  const { id, spec, endpoint } = service;
  if (!endpoint || !isOfProject(spec.annotations) || (spec.replicated?.replicas ?? 0) <= 1)
    return service;
  const holders = listTasks().filter(
    (task) => task.desiredState <= TaskState.RUNNING && hasReplicaAddress(task),
  );
  const ipv4 = endpoint.virtualIps.filter(({ addr }) => !addr.includes(":"));
  const added = ipv4.flatMap(({ networkId }) => {
    const isHeld = holders.some((task) => replicaAddressOf(task, networkId) !== undefined);
    if (!isHeld || ipv4.filter((each) => each.networkId === networkId).length > 1) return [];
    const result = allocator.allocateFor("service", id, networkId, owners);
    const [addr, ...ipv6] = result.ok ? result.value : [];
    allocator.release(networkId, ipv6);
    return addr === undefined ? [] : makeEndpoint_VirtualIP({ networkId, addr });
  });
  if (added.length === 0) return service;
  return { ...service, endpoint: { ...endpoint, virtualIps: [...endpoint.virtualIps, ...added] } };
}
