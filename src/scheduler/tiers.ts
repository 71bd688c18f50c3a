import { NodeRole, type Task } from "../model/generated/types.ts";
import { LABELS } from "../model/labels/table.ts";
import type { NodeInfo } from "./node-info.ts";

/**
 * Returns the sets of nodes to try in turn. An entry job has the key to a DNS zone, which managers
 * store anyway. So it gets a worker only if no manager admits it, however often it has failed there.
 */
export function tiersOf(task: Task, nodes: readonly NodeInfo[]): readonly (readonly NodeInfo[])[] {
  if (LABELS.runOn.read(task.serviceAnnotations.labels) !== "entry") return [nodes];
  return [nodes.filter(({ node }) => node.role === NodeRole.MANAGER), nodes];
}
