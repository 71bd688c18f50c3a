import type { Problem } from "../../../model/board/messages.ts";
import { hostText, twinsOn } from "../../orchestrator/explain/explain-hosts.ts";
import type { Situation } from "../situation.ts";

export function twinProblems({ tx, nowMs }: Situation, nodeId: string): readonly Problem[] {
  return twinsOn(tx, nodeId).map(({ serviceId, symptom, finding }) => {
    const { title, detail, repair } = hostText(tx, nodeId, finding, nowMs);
    return {
      key: `twin/${nodeId}/${symptom.detail}`,
      tone: "failed",
      nodeIds: [nodeId],
      serviceId,
      title,
      detail,
      ...(repair && { advice: repair.text }),
      ...(repair?.command !== undefined && { command: repair.command }),
    };
  });
}
