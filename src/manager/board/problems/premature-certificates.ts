import type { BoardNode, Problem } from "../../../model/board/messages.ts";
import { ageText } from "../../../model/board/text.ts";
import { nodeArgument } from "../../../model/node/node-name.ts";
import type { Situation } from "../situation.ts";

const CAUSE = "It was issued while a clock was ahead, or this manager's clock is behind.";

/** The leader replaces such a certificate within seconds, unless the node has no open connection. */
export function prematureNodeProblems(situation: Situation, node: BoardNode): readonly Problem[] {
  const { tx, facts, nowMs } = situation;
  const validity = facts.validity(tx.nodes.get(node.id)?.certificate?.certificate);
  if (!validity || validity.fromMs <= nowMs) return [];
  return [
    {
      key: `certificate/${node.id}`,
      tone: "waiting",
      nodeIds: [node.id],
      title: `The certificate of ${node.name} is valid only in ${ageText(validity.fromMs - nowMs)}`,
      detail: `${CAUSE} Until then, the node cannot open a connection, as it must after a reboot.`,
      ...repair(situation, node),
    },
  ];
}

function repair(
  { tx }: Situation,
  { id, name, isManager }: BoardNode,
): Pick<Problem, "advice" | "command"> {
  const condition = "If the clocks are right and this stays,";
  if (!isManager) {
    return {
      advice: `${condition} leave and join again. On ${name}:`,
      command: "skein leave --force",
    };
  }
  if (tx.clusters.all()[0]?.rootCa?.caKey.length) {
    return { advice: `${condition} on ${name}:`, command: "systemctl restart skeind" };
  }
  return {
    advice: `${condition} demote ${name}, then let it leave and join again:`,
    command: `skein node demote ${nodeArgument(tx, id)}`,
  };
}

/** Stays only with an external CA. Otherwise the leader signs the root again. */
export function prematureRootProblem(inMs: number): Problem {
  return {
    key: "root",
    tone: "waiting",
    title: `The root certificate is valid only in ${ageText(inMs)}`,
    detail: `${CAUSE} Nodes cannot open connections until then: if this stays, restart none of them.`,
  };
}
