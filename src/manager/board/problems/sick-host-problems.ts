import { isDown } from "../../../model/node/condition.ts";
import {
  hostFindingOf,
  isEvacuated,
  type Finding as HostFinding,
} from "../../../model/node/findings.ts";
import { hostText } from "../../orchestrator/explain/explain-hosts.ts";
import { proceduresFor } from "../../recovery/procedures.ts";
import type { Finding, Situation } from "../situation.ts";

const CONFIRMED = "sick/";

/** True for a fault that has already outlasted the deadline of a check. */
export function isSickHostKey(key: string): boolean {
  return key.startsWith(CONFIRMED);
}

export function sickHostProblems(situation: Situation, id: string): readonly Finding[] {
  const { tx, facts, nowMs } = situation;
  const node = tx.nodes.get(id);
  const finding = hostFindingOf(node) ?? unstoredFinding(situation, id);
  const kind = finding?.symptoms[0]?.kind;
  if (!finding || !kind) return [];
  const { title, detail, repair } = hostText(tx, id, finding, nowMs);
  const procedures =
    isEvacuated(node) && !isDown(node) ? proceduresFor(facts.volumes(tx), id, [], nowMs) : [];
  return [
    {
      // Another cause is another post.
      key: finding.verdict === "unconfirmed" ? `path/${id}` : `${CONFIRMED}${id}/${kind}`,
      tone: repair && finding.verdict !== "minor" ? "failed" : "waiting",
      nodeIds: [id],
      title,
      detail,
      ...(repair && { advice: repair.text }),
      ...(repair?.command !== undefined && { command: repair.command }),
      // The first procedure is the repair.
      ...(procedures.length > 1 && { procedures }),
      ...(isDown(node) && kind !== "flaps" && { causeId: id }),
    },
  ];
}

/** With fewer than three managers, nothing can be stored while the disk of one hangs. */
function unstoredFinding({ facts, nowMs }: Situation, id: string): HostFinding | undefined {
  const symptoms = facts.ownSymptoms?.(id).filter(({ kind }) => kind === "diskHangs") ?? [];
  if (symptoms.length === 0 || facts.managers().length > 2) return undefined;
  return { symptoms, verdict: "noFitNode", sinceMs: nowMs };
}
