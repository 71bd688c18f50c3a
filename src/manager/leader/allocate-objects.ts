import type { Service, Task, Timestamp } from "../../model/generated/types.ts";
import type { AddressAllocator } from "../allocator/address-allocator.ts";
import {
  allocateService,
  allocateTask,
  isServiceAllocated,
  waitingTask,
} from "../allocator/allocate.ts";
import type { WriteTx } from "../store/store.ts";

const SERVICE_UNALLOCATED = "its service is waiting for virtual addresses or ports";

/**
 * Allocates and writes the service's ports and virtual IPs. On failure, returns the service
 * unchanged.
 */
export function tryAllocateService(
  tx: WriteTx,
  allocator: AddressAllocator,
  serviceId: string,
): Service | undefined {
  const service = tx.services.get(serviceId);
  if (!service) return undefined;
  const result = allocateService(service, allocator, tx);
  if (!result.ok || result.value === service) return service;
  tx.update("service", result.value);
  return tx.services.get(serviceId);
}

/**
 * Returns the task as PENDING, or as NEW with the allocation error. Does not write to the store.
 */
export function tryAllocateTask(
  tx: WriteTx,
  allocator: AddressAllocator,
  task: Task,
  service: Service | undefined,
  at: Timestamp,
): Task {
  if (service && !isServiceAllocated(service, allocator)) {
    const result = allocateService(service, allocator, tx);
    return waitingTask(task, result.ok ? SERVICE_UNALLOCATED : result.error, at);
  }
  const result = allocateTask(task, service, allocator, tx, at);
  return result.ok ? result.value : waitingTask(task, result.error, at);
}
