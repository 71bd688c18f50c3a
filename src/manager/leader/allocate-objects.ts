import type { Service, Task, Timestamp } from "../../model/generated/types.ts";
import type { AddressAllocator } from "../allocator/address-allocator.ts";
import {
  allocateService,
  allocateTask,
  isServiceAllocated,
  waitingTask,
} from "../allocator/allocate.ts";
import type { WriteTx } from "../store/store.ts";

const SERVICE_UNALLOCATED = "its service waits for virtual addresses or ports";

/** The service, with its ports and virtual addresses where they can be had. */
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

/** The new task made pending, or still new with the reason why. Writes nothing. */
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
