import { Counter } from "../base/object/counter.ts";
import { parseConstraints, satisfies, type Constraint } from "../model/constraint.ts";
import {
  NodeSpec_Availability,
  type Node,
  type Resources,
  type Task,
} from "../model/generated/types.ts";
import { LABELS } from "../model/labels/table.ts";
import { isDown, isUp, takesTasks } from "../model/node/condition.ts";
import { missingForOptions } from "../model/node/container-support.ts";
import { isAvoided } from "../model/node/findings.ts";
import { constraintsOf, supportsPlatform } from "../model/task/requirements.ts";
import { isHeld, isWaitingSuccessor } from "../model/node/hold.ts";
import { countOf } from "./figures.ts";
import type { Check, Filter } from "./filter.ts";
import { hostPorts, type NodeInfo } from "./node-info.ts";
import { nearestByResources } from "./nearest.ts";
import { describeMissingPlugins, missingPlugin } from "./plugins.ts";

/** True if the node accepts new tasks. */
export function isReady(node: Node): boolean {
  const isActive = node.spec.availability === NodeSpec_Availability.ACTIVE;
  return isActive && takesTasks(node) && !isAvoided(node);
}

/**
 * A paused node takes back the tasks that its hold or a volume command has stopped. An unfit one
 * passes, because it is the last resort.
 */
export function isReadyFor(node: Node, task: Task): boolean {
  if (node.spec.availability !== NodeSpec_Availability.PAUSE)
    return isUp(node) && node.spec.availability === NodeSpec_Availability.ACTIVE;
  const returns =
    isWaitingSuccessor(task) || LABELS.returnsTo.read(task.annotations.labels) === node.id;
  return isUp(node) && returns && !isHeld(node);
}

const ready: Filter = (task) => ({
  changesWithTasks: false,
  admits: ({ node }) => isReadyFor(node, task),
  explain: (count) => `${countOf(count, "node")} not available for new tasks`,
  detail: describeUnready,
});

/** Explains why a task was not placed on a node that passes all filters. */
export const HEALTHY: Check = {
  changesWithTasks: false,
  admits: ({ node }) => !isAvoided(node),
  explain: (count) => `${countOf(count, "node")} unfit`,
};

function describeUnready(nodes: readonly NodeInfo[]): string {
  const counts = Counter.of(nodes.map(({ node }) => unreadyReason(node)));
  return [...counts].map(([reason, count]) => `${count} ${reason}`).join(", ");
}

function unreadyReason(node: Node): string {
  const { spec } = node;
  if (isHeld(node)) return "held";
  if (spec.availability === NodeSpec_Availability.DRAIN) return "drained";
  if (spec.availability === NodeSpec_Availability.PAUSE) return "paused";
  return isDown(node) ? "down" : "not connected";
}

const resources: Filter = ({ spec }) => {
  const required = spec.resources?.reservations;
  if (required === undefined || isEmptyReservation(required)) return undefined;
  return {
    changesWithTasks: true,
    admits: (node) =>
      required.nanoCpus <= node.nanoCpus &&
      required.memoryBytes <= node.memoryBytes &&
      node.generic.covers(required.generic),
    reason: "resources",
    explain: (count) => `insufficient resources on ${countOf(count, "node")}`,
    detail: (nodes) => nearestByResources(required, nodes),
  };
};

function isEmptyReservation({ nanoCpus, memoryBytes, generic }: Resources): boolean {
  return nanoCpus === 0 && memoryBytes === 0 && generic.length === 0;
}

const plugins: Filter = (task) => {
  const missing = missingPlugin(task);
  return (
    missing && {
      changesWithTasks: false,
      admits: ({ node }) => missing(node) === undefined,
      reason: "plugin",
      explain: (count) => `missing plugin on ${countOf(count, "node")}`,
      detail: (nodes) =>
        describeMissingPlugins(
          nodes.map(({ node }) => node),
          missing,
        ),
    }
  );
};

const containerOptions: Filter = ({ serviceAnnotations }) => {
  const missing = missingForOptions(serviceAnnotations.labels);
  return (
    missing && {
      changesWithTasks: false,
      admits: ({ node }) => missing(node) === undefined,
      explain: (count) => `unsupported container option on ${countOf(count, "node")}`,
      detail: (nodes) =>
        [...Counter.of(nodes.map(({ node }) => missing(node) ?? ""))]
          .map(([name, count]) => `needs ${name} on ${countOf(count, "node")}`)
          .join(", "),
    }
  );
};

const constraints: Filter = ({ spec }) => {
  const texts = constraintsOf(spec);
  if (texts.length === 0) return undefined;
  const parsed = parseConstraints(texts);
  return {
    changesWithTasks: false,
    admits: ({ node }) => parsed.ok && parsed.value.every((one) => satisfies(node, one)),
    reason: "constraints",
    explain: (count) => `scheduling constraints not satisfied on ${countOf(count, "node")}`,
    detail: (nodes) => (parsed.ok ? describeUnsatisfied(parsed.value, nodes) : parsed.error),
  };
};

/** Lists each constraint with the number of nodes that fail it, in descending order. */
function describeUnsatisfied(required: readonly Constraint[], nodes: readonly NodeInfo[]): string {
  return required
    .map((constraint) => ({
      constraint,
      count: nodes.filter(({ node }) => !satisfies(node, constraint)).length,
    }))
    .filter(({ count }) => count > 0)
    .sort((left, right) => right.count - left.count)
    .map(({ constraint: { key, operator, value }, count }) => {
      return `${key}${operator}${value} on ${countOf(count, "node")}`;
    })
    .join(", ");
}

const platforms: Filter = ({ spec }) => {
  const required = spec.placement?.platforms ?? [];
  if (required.length === 0) return undefined;
  return {
    changesWithTasks: false,
    admits: ({ node }) => supportsPlatform(node, required),
    reason: "platform",
    explain: (count) => `unsupported platform on ${countOf(count, "node")}`,
    detail: () =>
      `image runs on ${required.map(({ os, architecture }) => `${os}/${architecture}`).join(", ")}`,
  };
};

const ports: Filter = (task) => {
  const required = hostPorts(task);
  if (required.length === 0) return undefined;
  return {
    changesWithTasks: true,
    admits: (node) => !required.some((port) => node.usesPort(port)),
    reason: "host_port",
    explain: (count) => `host-mode port already in use on ${countOf(count, "node")}`,
    detail: (nodes) =>
      required
        .map(
          (port) =>
            `${port} on ${countOf(nodes.filter((node) => node.usesPort(port)).length, "node")}`,
        )
        .join(", "),
  };
};

const maxReplicas: Filter = ({ spec, serviceId }) => {
  const limit = spec.placement?.maxReplicas ?? 0;
  if (limit === 0) return undefined;
  return {
    changesWithTasks: true,
    admits: (node) => node.activeOf(serviceId) < limit,
    reason: "max_replicas",
    explain: () => "max replicas per node limit exceed",
    detail: (nodes) => `${limit} on each of ${countOf(nodes.length, "node")}`,
  };
};

/** Same order as in Swarm. A rejected node is attributed to the first filter that it fails. */
export const FILTERS: readonly Filter[] = [
  ready,
  resources,
  plugins,
  constraints,
  platforms,
  containerOptions,
  ports,
  maxReplicas,
];
