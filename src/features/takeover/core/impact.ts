import { Counter } from "../../../base/object/counter.ts";
import { isJobTask } from "../../../manager/orchestrator/mode.ts";
import {
  findReplicaToMove,
  runsElsewhere,
  type HoldView,
} from "../../../manager/orchestrator/moves/hold.ts";
import { isLive } from "../../../manager/orchestrator/task-order.ts";
import {
  Mount_Type,
  PortConfig_PublishMode,
  type Mount,
  type Node,
  type PortConfig,
  type Task,
} from "../../../model/generated/types.ts";
import { isWaitingSuccessor } from "../../../model/node/hold.ts";
import { mountsNamedVolume, mountsOf } from "../../../model/task/named-volumes.ts";
import { PROTOCOL_NAMES } from "../../../model/task/port-key.ts";
import { PER_TASK } from "../../../model/task/mount-kind.ts";
import { isCurrent, nameOf, type ClusterFacts } from "./facts.ts";
import { sortedNames, warn, type Finding } from "./findings.ts";
import { serviceAsRun } from "../../../manager/orchestrator/dirty.ts";

/** The visible effects of one host's switch. */
export interface Impact {
  /** Services whose tasks restart there, with the number if there are several. */
  readonly restarts: readonly string[];
  /** Services of which one replica first moves to another host. */
  readonly moves: readonly string[];
  /** Services that run nowhere during the switch. */
  readonly down: readonly string[];
  /** Published ports that the host closes during the switch. */
  readonly ports: readonly string[];
  /** Attachable networks that its standalone containers lose during the switch. */
  readonly networks: readonly string[];
}

/** The tasks of one node that a hold replaces, with their services. */
export interface Workload {
  readonly node: Node;
  /** Each with the spec that its successor gets. */
  readonly tasks: readonly Task[];
  readonly attachments: readonly Task[];
  readonly services: readonly HoldView[];
}

/** Indexes the facts once, and returns a function that finds a node's workload. */
export function workloadsOf(facts: ClusterFacts): (node: Node) => Workload {
  const current = facts.tasks.filter(
    (task) => isCurrent(task) && (isLive(task) || isWaitingSuccessor(task)),
  );
  const byNode = Map.groupBy(current, ({ nodeId }) => nodeId);
  const byService = Map.groupBy(current, ({ serviceId }) => serviceId);
  const servicesById = new Map(facts.services.map((service) => [service.id, service]));
  const nodesById = new Map(facts.nodes.map((node) => [node.id, node]));
  const nodes = { get: (id: string) => nodesById.get(id), all: () => facts.nodes };
  return (node) => {
    const own = byNode.get(node.id) ?? [];
    const tasks = own.flatMap((task) => {
      const service = servicesById.get(task.serviceId);
      if (!service) return [];
      const { spec } = serviceAsRun(service, task, node);
      return { ...task, spec: spec.task, serviceAnnotations: spec.annotations };
    });
    const services = [...new Set(tasks.map(({ serviceId }) => serviceId))]
      .flatMap((id) => servicesById.get(id) ?? [])
      .map((service) => ({ service, tasks: byService.get(service.id) ?? [], node, nodes }));
    return { node, tasks, services, attachments: own.filter(({ spec }) => spec.attachment) };
  };
}

export function serviceNameOf({ serviceAnnotations }: Task): string {
  return serviceAnnotations.name;
}

export function impactOf(facts: ClusterFacts, { tasks, attachments, services }: Workload): Impact {
  const moved = services.flatMap((view) => findReplicaToMove(view) ?? []);
  const movedIds = new Set(moved.map(({ id }) => id));
  const counts = Counter.of(tasks.filter(({ id }) => !movedIds.has(id)).map(serviceNameOf));
  const isDown = (view: HoldView): boolean =>
    !view.tasks.some(
      (task) => isJobTask(task) || movedIds.has(task.id) || runsElsewhere(view, task),
    );
  const meshPorts = facts.services
    .flatMap(({ endpoint }) => endpoint?.ports ?? [])
    .filter(({ publishMode }) => publishMode === PortConfig_PublishMode.INGRESS);
  // Only the status has a port that the engine chose, but Engine 28 may report none.
  const hostPorts = tasks
    .flatMap(({ status, endpoint }) => [
      ...(status.portStatus?.ports ?? []),
      ...(endpoint?.ports ?? []),
    ])
    .filter(({ publishedPort }) => publishedPort !== 0);
  return {
    restarts: sortedNames([...counts].map(([name, n]) => (n > 1 ? `${name} (${n} tasks)` : name))),
    moves: sortedNames(moved.map(serviceNameOf)),
    down: sortedNames(services.filter(isDown).map(({ service }) => nameOf(service))),
    ports: sortedNames([...meshPorts, ...hostPorts].map(portText)),
    networks: sortedNames(
      attachments.flatMap(({ networks }) => networks.map(({ network }) => nameOf(network))),
    ),
  };
}

function portText({ publishedPort, protocol }: PortConfig): string {
  return `${publishedPort}/${PROTOCOL_NAMES[protocol]}`;
}

/** Finds what the restart itself loses or changes. */
export function restartChecks({ tasks }: Workload): readonly Finding[] {
  return [
    ...anonymousVolumeWarning(
      tasks.flatMap((task) =>
        mountsOf(task.spec)
          .filter(isPerTask)
          .map(({ target }) => volumeText(serviceNameOf(task), target)),
      ),
    ),
    ...warn(
      tasks.filter(({ spec }) => mountsNamedVolume(spec)).map(serviceNameOf),
      "A prune during the switch would delete the volumes of these services",
      "Pause any scheduled clean-up of this host.",
    ),
    ...warn(
      tasks.filter(isJobTask).map(serviceNameOf),
      "Running jobs are stopped and start from the beginning",
      "Let them finish first.",
    ),
    ...warn(
      tasks.filter(({ spec }) => spec.container?.image.includes("@") === false).map(serviceNameOf),
      "The images of these services have no digest, so the restart pulls whatever their tag names now",
    ),
  ];
}

export const ANONYMOUS_VOLUMES = "Anonymous volumes start empty, as at any restart of a task";

export function anonymousVolumeWarning(names: readonly string[]): readonly Finding[] {
  return warn(
    names,
    ANONYMOUS_VOLUMES,
    "The old ones stay on the host. If a service needs their data, first copy it to a named volume and mount that.",
  );
}

export function volumeText(serviceName: string, target: string): string {
  return `${target} of ${serviceName}`;
}

function isPerTask({ type, source }: Mount): boolean {
  return type === Mount_Type.VOLUME && (source === "" || PER_TASK.test(source));
}
