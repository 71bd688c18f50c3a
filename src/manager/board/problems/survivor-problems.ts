import { listNames } from "../../../base/text.ts";
import { survivorText, useCommand } from "../../../model/status/survivor-text.ts";
import { allSurvivors, offeredCopy } from "../../volumes/core/survivors.ts";
import type { Finding, Situation } from "../situation.ts";

/** Reports the surviving copies that have data which the cluster lacks. */
export function survivorProblems({ tx, facts }: Situation): readonly Finding[] {
  const view = facts.volumes(tx);
  return allSurvivors(view).flatMap(({ poolId, nodeId, volumes: [name = ""] }) => {
    const copy = offeredCopy(view, name);
    if (copy?.poolId !== poolId || copy.nodeId !== nodeId) return [];
    return {
      key: `survivor/${name}`,
      tone: "waiting",
      title: `A copy of ${listNames(copy.volumes)} has survived`,
      detail: `Node ${survivorText(copy)}, which this cluster does not use.`,
      advice: "To use it:",
      command: useCommand(name, copy),
    };
  });
}
