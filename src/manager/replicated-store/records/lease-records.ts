import type { TaskLease } from "../../../model/generated/types.ts";
import { LeaseHoldersCodec, TaskLeaseCodec } from "../../../wire/generated/codecs.ts";
import type { ReadTx, WriteTx } from "../../store/store.ts";
import { ResourceKind } from "../resources.ts";

/** By task id. Change them only with `putLease` and `removeLease`. */
export const TASK_LEASES = new ResourceKind("skein.v1.TaskLease", TaskLeaseCodec);
/** By service name in lower case. */
export const LEASE_HOLDERS = new ResourceKind("skein.v1.LeaseHolders", LeaseHoldersCodec);

export function leasesOf(tx: ReadTx, serviceName: string): readonly TaskLease[] {
  return holdersOf(tx, serviceName.toLowerCase()).flatMap((id) => TASK_LEASES.get(tx, id) ?? []);
}

export function putLease(tx: WriteTx, lease: TaskLease): void {
  const { taskId, serviceName } = lease;
  const taskIds = holdersOf(tx, serviceName);
  if (!taskIds.includes(taskId))
    LEASE_HOLDERS.put(tx, serviceName, { taskIds: [...taskIds, taskId] });
  TASK_LEASES.put(tx, taskId, lease);
}

export function removeLease(tx: WriteTx, { taskId, serviceName }: TaskLease): void {
  TASK_LEASES.remove(tx, taskId);
  const taskIds = holdersOf(tx, serviceName).filter((id) => id !== taskId);
  if (taskIds.length > 0) LEASE_HOLDERS.put(tx, serviceName, { taskIds });
  else LEASE_HOLDERS.remove(tx, serviceName);
}

function holdersOf(tx: ReadTx, serviceName: string): readonly string[] {
  return LEASE_HOLDERS.get(tx, serviceName)?.taskIds ?? [];
}
