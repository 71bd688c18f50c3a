import type { Task } from "../../../model/generated/types.ts";
import { isDown } from "../../../model/node/condition.ts";
import {
  describeFinding,
  findingParagraph,
  type FindingText,
} from "../../../model/node/finding-text.ts";
import { findingOf, hostFindingOf, type Finding } from "../../../model/node/findings.ts";
import type { Symptom } from "../../../model/node/symptoms.ts";
import { nodeName, type ClusterView } from "./cluster-view.ts";

const MAX_LISTED_NODES = 5;

/** Names the faults of the nodes that have, or had, these tasks, and the twins of their service. */
export function explainHosts(
  view: ClusterView,
  tasks: readonly Task[],
  nowMs: number,
): readonly string[] {
  return [...new Set(tasks.map(({ nodeId }) => nodeId))]
    .flatMap((id) => {
      const twins = twinsOn(view, id).filter((each) => each.serviceId === tasks[0]?.serviceId);
      return [...twins.map(({ finding }) => finding), hostFindingOf(view.nodes.get(id))].flatMap(
        (finding) => (finding ? findingParagraph(hostText(view, id, finding, nowMs)) : []),
      );
    })
    .slice(0, MAX_LISTED_NODES);
}

interface ReportedTwin {
  readonly serviceId: string;
  readonly symptom: Symptom;
  /** Has only that symptom. */
  readonly finding: Finding;
}

/**
 * Returns the containers outside Skein that run one of the node's tasks a second time. Ignores the
 * symptoms of a down or recovering node, which are outdated.
 */
export function twinsOn(view: ClusterView, nodeId: string): readonly ReportedTwin[] {
  const node = view.nodes.get(nodeId);
  const stored = findingOf(node);
  if (!stored || stored.returnsAtMs !== undefined || isDown(node)) return [];
  return stored.symptoms.flatMap((symptom) => {
    if (symptom.kind !== "twin") return [];
    const { serviceId } =
      view.tasks.onNode(nodeId).find((each) => each.serviceAnnotations.name === symptom.subject) ??
      {};
    const finding = { symptoms: [symptom], verdict: "minor", sinceMs: stored.sinceMs } as const;
    return serviceId === undefined ? [] : { serviceId, symptom, finding };
  });
}

export function hostText(
  view: ClusterView,
  nodeId: string,
  finding: Finding,
  nowMs: number,
): FindingText {
  return describeFinding(nodeName(view, nodeId), finding, (id) => nodeName(view, id), nowMs);
}
