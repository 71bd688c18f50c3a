import type {
  Cluster,
  Network,
  Node,
  Service,
  Task,
  VolumeHome,
} from "../../../model/generated/types.ts";
import { isWanted } from "../../../manager/orchestrator/task-order.ts";
import { isTerminal } from "../../../model/task/task-state.ts";

/** The state of a swarm, whether Docker or Skein leads it. It has no data of secrets or configs. */
export interface ClusterFacts {
  readonly cluster: Cluster;
  /** The managers have their `managerStatus`. */
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  readonly tasks: readonly Task[];
  readonly networks: readonly Network[];
  readonly secrets: readonly SecretFacts[];
  readonly configIds: readonly string[];
  readonly csiVolumeNames: readonly string[];
  readonly homes: readonly VolumeHome[];
  readonly tokenNames: readonly string[];
  readonly hasAlerts?: boolean;
  readonly hasBackups: boolean;
}

export interface SecretFacts {
  readonly id: string;
  readonly name: string;
  /** Empty for a secret whose data is in the store. */
  readonly driver: string;
}

/** The state that only the host itself can read. */
export interface HostFacts {
  /** The running containers, including those of tasks. */
  readonly containers: readonly ContainerFacts[];
  /** The ports that the switch needs and another program has. */
  readonly busyPorts: readonly BusyPort[];
  /** Why Skein cannot keep its state here, with the fix. */
  readonly diskProblem: string | undefined;
  /** Why Skein cannot run overlay networks here, with the fix. */
  readonly overlayProblem: string | undefined;
  /** Why Skein cannot encrypt networks here, with the fix. */
  readonly encryptionProblem: string | undefined;
  /** True if the engine has live-restore, and a hand-back can turn that off. */
  readonly endsLiveRestore?: boolean;
  /** The engine's other settings with which it refuses swarm mode. */
  readonly swarmConflicts: readonly string[];
}

export interface ContainerFacts {
  readonly name: string;
  /** Empty for a standalone container. */
  readonly serviceName: string;
  /** The targets of its anonymous volumes. */
  readonly anonymousVolumes: readonly string[];
  readonly mountsSocket: boolean;
  /** True if it has the label `skein.network`. */
  readonly joinsByLabel: boolean;
}

export interface NeededPort {
  readonly purpose: "pilot" | "encryption" | "images";
  readonly protocol: "tcp" | "udp";
  readonly port: number;
}

export interface BusyPort extends NeededPort {
  readonly owner: string | undefined;
}

/** True for a task that runs or is about to. */
export function isCurrent(task: Task): boolean {
  return isWanted(task) && !isTerminal(task.status.state);
}

export function nameOf({ spec }: Service | Network): string {
  return spec.annotations.name;
}

/** Leaves out what a worker may not know: the objects that its own tasks do not use. */
export function visibleTo(facts: ClusterFacts, nodeId: string): ClusterFacts {
  const own = facts.tasks.filter((task) => task.nodeId === nodeId && isCurrent(task));
  const usedIds = new Set(
    own.flatMap(({ serviceId, networks, spec }) => [
      serviceId,
      ...networks.map(({ network }) => network.id),
      ...(spec.container?.secrets ?? []).map(({ secretId }) => secretId),
    ]),
  );
  return {
    ...facts,
    services: facts.services.filter(({ id }) => usedIds.has(id)),
    networks: facts.networks.filter(({ id }) => usedIds.has(id)),
    secrets: facts.secrets.filter(({ id }) => usedIds.has(id)),
    tasks: own,
    csiVolumeNames: [],
    tokenNames: [],
    hasAlerts: false,
    hasBackups: false,
    homes: facts.homes.filter((home) => home.nodeId === nodeId),
  };
}
