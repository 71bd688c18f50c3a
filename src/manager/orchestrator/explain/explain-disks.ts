import { fullDiskOf } from "../../../model/disks/space.ts";
import type { Task } from "../../../model/generated/types.ts";
import { nodeName, type ClusterView } from "./cluster-view.ts";

const MAX_LISTED_NODES = 5;

/** Names the nearly full disks on the tasks' nodes. */
export function explainDisks(view: ClusterView, tasks: readonly Task[]): readonly string[] {
  return [...new Set(tasks.map(({ nodeId }) => nodeId))]
    .flatMap((id) => {
      const reason = fullDiskOf(view.nodes.get(id));
      if (reason === undefined) return [];
      return `A disk of ${nodeName(view, id)} is nearly full: ${reason}. New tasks prefer other nodes. For the steps, run "skein status".`;
    })
    .slice(0, MAX_LISTED_NODES);
}
