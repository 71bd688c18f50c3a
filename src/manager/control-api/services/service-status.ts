import {
  NodeStatus_State,
  TaskState,
  makeListServiceStatusesResponse_ServiceStatus,
  type ListServiceStatusesResponse_ServiceStatus,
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
        status?.state === TaskState.RUNNING &&
        tx.nodes.get(nodeId)?.status?.state !== NodeStatus_State.DOWN,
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
