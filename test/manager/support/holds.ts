import {
  RestartPolicy_RestartCondition,
  makeContainerSpec,
  makeMount,
  makeRestartPolicy,
  makeTaskSpec,
  Mount_Type,
  PortConfig_PublishMode,
  makeEndpointSpec,
  makeJobStatus,
  makePortConfig,
  makeVersion,
  type NodeSpec_Availability,
  type Service,
  type ServiceSpec,
  type Task,
  type TaskSpec,
} from "../../../src/model/generated/types.ts";
import {
  heldSpec,
  holdProgress,
  releasedSpec,
  type HoldProgress,
} from "../../../src/model/node/hold.ts";
import { webService, type TestCluster } from "./cluster.ts";

export const NEVER_RESTART = makeRestartPolicy({ condition: RestartPolicy_RestartCondition.NONE });

export const WITH_VOLUME = makeContainerSpec({
  image: "app:1",
  mounts: [makeMount({ type: Mount_Type.VOLUME, source: "data", target: "/data" })],
});

export const HOST_PORT = makeEndpointSpec({
  ports: [
    makePortConfig({ targetPort: 80, publishedPort: 80, publishMode: PortConfig_PublishMode.HOST }),
  ],
});

export function appTask(fields: Partial<TaskSpec> = {}): TaskSpec {
  return makeTaskSpec({ container: makeContainerSpec({ image: "app:1" }), ...fields });
}

/** A job that never restarts a task. */
export function job(id: string, mode: Partial<ServiceSpec>): Service {
  const spec = { replicated: undefined, task: appTask({ restart: NEVER_RESTART }), ...mode };
  return {
    ...webService(0, { id, spec }),
    jobStatus: makeJobStatus({ jobIteration: makeVersion() }),
  };
}

export function setAvailability(
  cluster: TestCluster,
  id: string,
  availability: NodeSpec_Availability,
): Promise<void> {
  return cluster.setNode(id, (node) => ({ ...node, spec: { ...node.spec, availability } }));
}

export function tasksOn(cluster: TestCluster, nodeId: string): readonly Task[] {
  return cluster.store.view((tx) => tx.tasks.onNode(nodeId));
}

export function progressOf(cluster: TestCluster, nodeId: string): HoldProgress {
  return holdProgress(tasksOn(cluster, nodeId));
}

export function startHold(cluster: TestCluster, nodeId: string): Promise<void> {
  return cluster.setNode(nodeId, (node) => ({ ...node, spec: heldSpec(node.spec) }));
}

export function endHold(cluster: TestCluster, nodeId: string): Promise<void> {
  return cluster.setNode(nodeId, (node) => ({ ...node, spec: releasedSpec(node.spec) }));
}

/** Holds the node and waits until it is empty. */
export async function hold(cluster: TestCluster, nodeId: string, limitMs = 5000): Promise<void> {
  await startHold(cluster, nodeId);
  const isEmpty = (): boolean => progressOf(cluster, nodeId).live.length === 0;
  await cluster.sim.runUntil(isEmpty, limitMs, `${nodeId} to be empty`);
}

/** Releases the node and waits until its tasks run. */
export async function release(cluster: TestCluster, nodeId: string, limitMs = 1000): Promise<void> {
  await endHold(cluster, nodeId);
  const isBack = (): boolean => progressOf(cluster, nodeId).waiting.length === 0;
  await cluster.sim.runUntil(isBack, limitMs, `the tasks of ${nodeId} to run`);
}
