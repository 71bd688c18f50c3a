import type { Task } from "../../../model/generated/types.ts";
import {
  describeFinding,
  findingParagraph,
  type FindingText,
} from "../../../model/node/finding-text.ts";
import { findingOf, type Finding } from "../../../model/node/findings.ts";
import { nodeName, type ClusterView } from "./cluster-view.ts";

const MAX_LISTED_NODES = 5;

/** Names the faults of the nodes that have, or had, these tasks. */
export function explainHosts(
  view: ClusterView,
  tasks: readonly Task[],
  nowMs: number,
): readonly string[] {
  return [...new Set(tasks.map(({ nodeId }) => nodeId))]
    .flatMap((id) => {
      const finding = findingOf(view.nodes.get(id));
      return finding ? findingParagraph(hostText(view, id, finding, nowMs)) : [];
    })
    .slice(0, MAX_LISTED_NODES);
}

export function hostText(
  view: ClusterView,
  nodeId: string,
  finding: Finding,
  nowMs: number,
): FindingText {
  return describeFinding(nodeName(view, nodeId), finding, (id) => nodeName(view, id), nowMs);
}
