import { counted } from "../../../../model/board/text.ts";
import { satisfiesAll } from "../../../../model/constraint.ts";
import type { Node, TaskSpec } from "../../../../model/generated/types.ts";
import { lastFaultOf } from "../../../../model/node/condition.ts";
import {
  capacityOf,
  constraintsOf,
  reservedBy,
  supportsPlatform,
} from "../../../../model/task/requirements.ts";

export interface Demand {
  readonly task: TaskSpec;
  /** Tasks that must run at the same time. */
  readonly count: number;
  /** A port in host mode admits one task per node. */
  readonly hasHostPort: boolean;
}

/**
 * Says why the tasks cannot all run, even if every node were up, active and empty. Returns undefined
 * if waiting may help.
 */
export function placementProblem(demand: Demand, nodes: readonly Node[]): string | undefined {
  const { task, count, hasHostPort } = demand;
  if (!nodes.every(isDescribed)) return undefined;
  const constraints = constraintsOf(task);
  const matching = nodes.filter((node) => satisfiesAll(withRole(node), constraints));
  if (matching.length === 0)
    return `no node meets ${constraints.join(" and ")}. Correct deploy.placement.constraints, or label a node with 'skein node update --label-add KEY=VALUE NODE'`;
  const usable = matching.filter((node) => supportsPlatform(node, task.placement?.platforms ?? []));
  if (usable.length === 0)
    return "its image is not for the platform of any node that it may use. Choose another image, or add such a node";
  const sizes = usable.map((node) => roomOn(node, task));
  if (sizes.every((size) => size === 0))
    return "it reserves more CPU or memory than any node has that it may use. Lower deploy.resources.reservations, or add a larger node";
  const perNode = Math.min(
    hasHostPort ? 1 : Infinity,
    Number(task.placement?.maxReplicas) || Infinity,
  );
  const room = sizes.reduce((sum, size) => sum + Math.min(size, perNode), 0);
  if (room >= count) return undefined;
  return `it has ${counted(count, "replica")}, but only ${room} can run on ${counted(usable.length, "node")}. Lower deploy.replicas, or add a node with 'skein node add root@HOST'`;
}

/** A node that is joining, or whose engine is down, may turn out to fit. */
function isDescribed(node: Node): boolean {
  return Boolean(node.description?.hostname) && lastFaultOf(node) === undefined;
}

/** The API shows only the desired role, which the node will have soon. */
function withRole(node: Node): Node {
  return { ...node, role: node.spec.desiredRole };
}

/** Returns how many tasks the node's CPUs and memory admit. */
function roomOn(node: Node, task: TaskSpec): number {
  const [needed, total] = [reservedBy(task), capacityOf(node)];
  // Zero means that the node has not reported it.
  const fit = (key: keyof typeof total): number =>
    needed[key] === 0 || total[key] === 0 ? Infinity : Math.floor(total[key] / needed[key]);
  return Math.min(fit("nanoCpus"), fit("memoryBytes"));
}
