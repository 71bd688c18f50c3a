import {
  TaskState,
  makeMeta,
  makeReplicatedService,
  makeRestartPolicy,
  makeService,
  makeServiceSpec,
  makeTask,
  makeTaskSpec,
  makeTaskStatus,
  makeVersion,
  type Node,
  type RestartPolicy,
  type Service,
  type ServiceSpec,
  type Task,
  type TaskSpec,
} from "../../../src/model/generated/types.ts";
import type { ClusterView } from "../../../src/manager/orchestrator/explain/cluster-view.ts";
import { timestampOf } from "../../../src/model/time.ts";

/** Builds a task of service `s`, by default running in slot 1. Times are in seconds. */
export function task(
  id: string,
  options: {
    readonly slot?: number;
    readonly nodeId?: string;
    readonly state?: TaskState;
    readonly desired?: TaskState;
    readonly createdS?: number;
    readonly reachedS?: number;
    readonly version?: number;
    readonly restart?: Partial<RestartPolicy>;
    readonly spec?: TaskSpec;
    readonly message?: string;
  } = {},
): Task {
  const restart = options.restart && makeRestartPolicy(options.restart);
  return makeTask({
    id,
    serviceId: "s",
    slot: options.slot ?? 1,
    nodeId: options.nodeId ?? "n1",
    meta: makeMeta({ createdAt: timestampOf((options.createdS ?? 0) * 1000) }),
    specVersion: makeVersion({ index: options.version ?? 0 }),
    spec: options.spec ?? makeTaskSpec({ restart }),
    desiredState: options.desired ?? TaskState.RUNNING,
    status: makeTaskStatus({
      state: options.state ?? TaskState.RUNNING,
      appliedAt: timestampOf((options.reachedS ?? options.createdS ?? 0) * 1000),
      message: options.message ?? "",
    }),
  });
}

export function service(
  replicas: number,
  options: Omit<Partial<Service>, "spec"> & { spec?: Partial<ServiceSpec> } = {},
): Service {
  return makeService({
    id: "s",
    specVersion: makeVersion(),
    ...options,
    spec: makeServiceSpec({
      task: makeTaskSpec(),
      replicated: makeReplicatedService({ replicas }),
      ...options.spec,
    }),
  });
}

/** A cluster with one service. */
export function viewOf(
  only: Service,
  tasks: readonly Task[],
  nodes: readonly Node[] = [],
): ClusterView {
  return {
    clusters: { all: () => [] },
    services: { get: () => only },
    nodes: { get: (id) => nodes.find((node) => node.id === id), all: () => nodes },
    tasks: {
      get: (id) => tasks.find((each) => each.id === id),
      ofService: () => tasks,
      inSlot: (_serviceId, slot) => tasks.filter((each) => each.slot === slot),
      onNode: (nodeId) => tasks.filter((each) => each.nodeId === nodeId),
    },
  };
}
