import { NodeRole, type Task } from "../model/generated/types.ts";
import { LABELS } from "../model/labels/table.ts";
import { isAvoided } from "../model/node/findings.ts";
import type { NodeInfo } from "./node-info.ts";

export interface Tier {
  readonly nodes: readonly NodeInfo[];
  /** True for half-broken nodes. */
  readonly isLastResort: boolean;
}

/**
 * Returns the sets of nodes to try in turn. An entry job has the key to a DNS zone, which managers
 * store anyway. So it gets a worker only if no manager admits it, however often it has failed there.
 */
export function tiersOf(task: Task, nodes: readonly NodeInfo[]): readonly Tier[] {
  if (LABELS.runOn.read(task.serviceAnnotations.labels) !== "entry") return byHealth(nodes);
  return [nodes.filter(({ node }) => node.role === NodeRole.MANAGER), nodes].flatMap(byHealth);
}

function byHealth(nodes: readonly NodeInfo[]): readonly Tier[] {
  const avoided = nodes.filter(({ node }) => isAvoided(node));
  if (avoided.length === 0) return [{ nodes, isLastResort: false }];
  return [
    { nodes: nodes.filter(({ node }) => !isAvoided(node)), isLastResort: false },
    { nodes: avoided, isLastResort: true },
  ];
}
