import type { Consequence, Problem } from "../../../model/board/messages.ts";
import type { Task } from "../../../model/generated/types.ts";
import { awaitedNodeId } from "../../recovery/awaited-node.ts";
import { hostName, proceduresFor } from "../../recovery/procedures.ts";
import type { Finding, Situation } from "../situation.ts";
import { concernsPreview } from "./preview-problems.ts";
import { isFailoverKey } from "./standby-problems.ts";

/**
 * Moves each finding with a cause below the problem of that node. The joined problem takes the
 * position of its first finding.
 */
export function joinByCause(
  situation: Situation,
  findings: readonly Finding[],
): readonly Problem[] {
  const byKey = new Map(findings.map((each) => [each.key, each]));
  const causeOf = ({ key, causeId, nodeIds: [nodeId] = [] }: Finding): string | undefined =>
    causeId ?? (nodeId !== undefined && keysOf(nodeId).includes(key) ? nodeId : undefined);
  return [...Map.groupBy(findings, (each) => causeOf(each) ?? each)].flatMap(([cause, group]) => {
    if (typeof cause !== "string") return withoutCause(cause);
    const own = keysOf(cause).flatMap((key) => byKey.get(key) ?? []);
    const problem = own[0] ?? removedProblem(situation, cause);
    // The projection can lag behind the store, and not have the node's problem yet.
    if (!problem) return group.map(withoutCause);
    const others = group
      .filter((each) => each !== problem)
      .sort((a, b) => rankOf(situation, a) - rankOf(situation, b));
    return withConsequences(situation, cause, problem, others);
  });
}

/** Only the first consequences are shown in full, so lost writes come first, and previews last. */
function rankOf(situation: Situation, finding: Finding): number {
  return concernsPreview(situation, finding) ? 2 : Number(!isFailoverKey(finding.key));
}

/** Returns the keys that the node's own problem can have. */
function keysOf(nodeId: string): readonly string[] {
  return [`down/${nodeId}`, `held/${nodeId}`];
}

export function withoutCause({ causeId: _causeId, ...problem }: Finding): Problem {
  return problem;
}

function removedProblem({ tx, facts }: Situation, nodeId: string): Problem | undefined {
  if (tx.nodes.get(nodeId)) return undefined;
  return {
    key: `removed/${nodeId}`,
    tone: "lost",
    title: `The data of ${hostName(facts.volumes(tx), nodeId)} is missing`,
    detail: "That node was removed, and no other has taken over its volumes.",
  };
}

function withConsequences(
  situation: Situation,
  nodeId: string,
  problem: Problem,
  findings: readonly Finding[],
): Problem {
  const { tx, facts, nowMs } = situation;
  const consequences = [...Map.groupBy(findings, ({ key }) => key).values()].flatMap(([first]) =>
    first ? consequenceOf(first) : [],
  );
  const tasks = waitingTasks(situation, nodeId, consequences);
  const procedures = proceduresFor(facts.volumes(tx), nodeId, tasks, nowMs);
  return {
    ...problem,
    ...(consequences.some(({ serviceId }) => serviceId !== undefined) && { tone: "waiting" }),
    ...(consequences.length > 0 && { consequences }),
    ...(procedures.length > 0 && { procedures }),
  };
}

function consequenceOf({ key, title, detail, serviceId }: Finding): Consequence {
  return { key, title, detail, ...(serviceId !== undefined && { serviceId }) };
}

function waitingTasks(
  { tx, projection, facts }: Situation,
  nodeId: string,
  consequences: readonly Consequence[],
): readonly Task[] {
  const view = facts.volumes(tx);
  return [...new Set(consequences.flatMap(({ serviceId }) => serviceId ?? []))]
    .flatMap((id) => projection.suspectsOf(id))
    .flatMap(({ id }) => tx.tasks.get(id) ?? [])
    .filter((task) => awaitedNodeId(view, task) === nodeId);
}
