import { newTask } from "../../../src/manager/orchestrator/new-task.ts";
import {
  NodeRole,
  RaftMemberStatus_Reachability,
  TaskState,
  makeCluster,
  makeContainerSpec,
  makeEngineDescription,
  makeManagerStatus,
  makeTaskSpec,
  makeTaskStatus,
  type ContainerSpec,
  type Node,
  type Service,
  type ServiceSpec,
  type Task,
} from "../../../src/model/generated/types.ts";
import { timestampOf } from "../../../src/model/time.ts";
import type { ClusterFacts, HostFacts } from "../../../src/features/takeover/core/facts.ts";
import { webService } from "../../manager/support/cluster.ts";
import { node } from "../../support/build.ts";

export type Agent = "docker" | "skein";

/** A node whose id starts with `m` is a reachable manager. */
export function host(id: string, agent: Agent = "docker", change: Partial<Node> = {}): Node {
  const { spec, description, status, ...rest } = node(id);
  const role = id.startsWith("m") ? NodeRole.MANAGER : NodeRole.WORKER;
  const labels = agent === "skein" ? { "io.skein.version": "0.1.0" } : {};
  const engine = makeEngineDescription({ engineVersion: "26.1.5", labels });
  const reachability = RaftMemberStatus_Reachability.REACHABLE;
  return {
    ...rest,
    role,
    spec: { ...spec, desiredRole: role },
    description: { ...description!, hostname: id, engine },
    status: { ...status, addr: "192.0.2.1" },
    managerStatus: role === NodeRole.MANAGER ? makeManagerStatus({ reachability }) : undefined,
    ...change,
  };
}

export function service(
  id: string,
  replicas: number,
  container: Partial<ContainerSpec> = {},
  spec: Partial<ServiceSpec> = {},
): Service {
  const task = makeTaskSpec({
    container: makeContainerSpec({ image: `app@sha256:${"a".repeat(64)}`, ...container }),
  });
  return webService(replicas, { id, spec: { task, ...spec } });
}

/** Returns a running task of the service on each of the nodes. */
export function runningOn(owner: Service, ...nodeIds: readonly string[]): readonly Task[] {
  return nodeIds.map((nodeId, at) => ({
    ...newTask(owner, {
      id: `${owner.id}.${at + 1}`,
      slot: at + 1,
      nodeId,
      at: timestampOf(0),
      desiredState: TaskState.RUNNING,
      defaultLogDriver: undefined,
    }),
    status: makeTaskStatus({ state: TaskState.RUNNING }),
  }));
}

export function swarm(facts: Partial<ClusterFacts>, agent: Agent = "docker"): ClusterFacts {
  return {
    cluster: makeCluster(),
    nodes: [host("m1", agent), host("w1", agent)],
    services: [],
    tasks: [],
    networks: [],
    secrets: [],
    configIds: [],
    csiVolumeNames: [],
    homes: [],
    tokenNames: [],
    hasBackups: false,
    ...facts,
  };
}

export function hostFacts(facts: Partial<HostFacts>): HostFacts {
  return {
    containers: [],
    busyPorts: [],
    diskProblem: undefined,
    overlayProblem: undefined,
    encryptionProblem: undefined,
    swarmConflicts: [],
    ...facts,
  };
}
