import { memoize } from "../../../base/object/memoize.ts";
import {
  TaskState,
  makeListServiceStatusesResponse_ServiceStatus,
  type ListServiceStatusesResponse_ServiceStatus,
  type Node,
  type Task,
} from "../../../model/generated/types.ts";
import { isDown } from "../../../model/node/condition.ts";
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
  // A down node keeps its task of a global service, but is not one of the nodes that should run it.
  const countOnLiveNodes = (predicate: (task: Task) => boolean): number =>
    count((task) => predicate(task) && !downIds.has(task.nodeId));
  const { replicated, replicatedJob, global, globalJob } = service?.spec ?? {};
  return makeListServiceStatusesResponse_ServiceStatus({
    serviceId,
    runningTasks: countRunning(current, downIds),
    desiredTasks:
      (replicated && Number(replicated.replicas)) ??
      (replicatedJob && Number(replicatedJob.maxConcurrent)) ??
      (global
        ? countOnLiveNodes(({ desiredState }) => desiredState === TaskState.RUNNING)
        : globalJob
          ? countOnLiveNodes(
              ({ status, desiredState }) =>
                desiredState === TaskState.COMPLETE && status.state < TaskState.COMPLETE,
            )
          : 0),
    completedTasks:
      iteration === undefined ? 0 : count(({ status }) => status.state === TaskState.COMPLETE),
  });
}

const NO_IDS: ReadonlySet<string> = new Set();
/** Keyed by the store's list of nodes. Reading each task's node took most of `service ls`. */
const downNodeIds = memoize((nodes: readonly Node[]): ReadonlySet<string> => {
  const down = nodes.filter(isDown);
  return down.length === 0 ? NO_IDS : new Set(down.map(({ id }) => id));
});

/** Keyed by the store's list of a service's tasks, so that an unchanged service is not scanned. */
const runningCache = new WeakMap<
  readonly Task[],
  { readonly downIds: ReadonlySet<string>; readonly count: number }
>();

/** Excludes tasks on down nodes, whose reported states are stale. */
function countRunning(tasks: readonly Task[], downIds: ReadonlySet<string>): number {
  const cached = runningCache.get(tasks);
  if (cached?.downIds === downIds) return cached.count;
  let count = 0;
  for (const { status, nodeId } of tasks) {
    if (status.state === TaskState.RUNNING && (downIds.size === 0 || !downIds.has(nodeId))) count++;
  }
  runningCache.set(tasks, { downIds, count });
  return count;
}
