import {
  NodeStatus_State,
  TaskState,
  makeListServiceStatusesResponse_ServiceStatus,
  type ListServiceStatusesResponse_ServiceStatus,
  type Node,
  type Task,
} from "../../../model/generated/types.ts";
import type { ReadTx } from "../../store/store.ts";

/**
 * Counts a service's tasks. All counts are zero for an unknown service. Source: swarmkit
 * manager/controlapi.
 */
export function serviceStatus(
  tx: ReadTx,
  serviceId: string,
): ListServiceStatusesResponse_ServiceStatus {
  const service = tx.services.get(serviceId);
  const tasks = tx.tasks.ofService(serviceId);
  const downIds = downNodeIds(tx.nodes.all());
  const iteration = service?.jobStatus?.jobIteration?.index;
  const current =
    iteration === undefined
      ? tasks
      : tasks.filter((task) => (task.jobIteration?.index ?? 0) === iteration);
  const count = (predicate: (task: Task) => boolean): number => current.filter(predicate).length;
  const { replicated, replicatedJob, global, globalJob } = service?.spec ?? {};
  return makeListServiceStatusesResponse_ServiceStatus({
    serviceId,
    // Task states reported by a node that is now down are stale.
    runningTasks: count(
      ({ status, nodeId }) =>
        status?.state === TaskState.RUNNING && (downIds.size === 0 || !downIds.has(nodeId)),
    ),
    desiredTasks:
      (replicated && Number(replicated.replicas)) ??
      (replicatedJob && Number(replicatedJob.maxConcurrent)) ??
      (global
        ? count(({ desiredState }) => desiredState === TaskState.RUNNING)
        : globalJob
          ? count(
              ({ status, desiredState }) =>
                desiredState === TaskState.COMPLETE && (status?.state ?? 0) < TaskState.COMPLETE,
            )
          : 0),
    completedTasks:
      iteration === undefined ? 0 : count(({ status }) => status?.state === TaskState.COMPLETE),
  });
}

/** Keyed by the store's list of nodes. Reading each task's node took most of `service ls`. */
const downIdsCache = new WeakMap<readonly Node[], ReadonlySet<string>>();

function downNodeIds(nodes: readonly Node[]): ReadonlySet<string> {
  const isDown = ({ status }: Node): boolean => status?.state === NodeStatus_State.DOWN;
  const ids = downIdsCache.get(nodes) ?? new Set(nodes.filter(isDown).map(({ id }) => id));
  downIdsCache.set(nodes, ids);
  return ids;
}
