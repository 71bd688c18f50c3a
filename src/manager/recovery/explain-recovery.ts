import type { Procedure } from "../../model/board/messages.ts";
import type { Task } from "../../model/generated/types.ts";
import { stepSentence } from "../../model/node/remedies.ts";
import { backupAdvice } from "../volumes/core/backup-advice.ts";
import type { VolumeView } from "../volumes/core/volume-view.ts";
import { awaitedNodeId } from "./awaited-node.ts";
import { hostName, proceduresFor } from "./procedures.ts";

/** Keeps the explanation short after the loss of a zone. */
const MAX_NODES = 3;

/** Returns the sentences of `explain` for tasks that have lost their node or their data. */
export function explainRecovery(
  view: VolumeView,
  tasks: readonly Task[],
  nowMs: number,
): readonly string[] {
  const byNode = Map.groupBy(tasks, (task) => awaitedNodeId(view, task));
  const sentences = [...byNode]
    .flatMap(([nodeId, waiting]) => (nodeId === undefined ? [] : { nodeId, waiting }))
    .slice(0, MAX_NODES)
    .flatMap(({ nodeId, waiting }) =>
      proceduresFor(view, nodeId, waiting, nowMs).flatMap((each) =>
        sentencesOf(hostName(view, nodeId), each),
      ),
    );
  return [...sentences, ...backupAdvice(view, byNode.get(undefined) ?? [], nowMs)];
}

function sentencesOf(host: string, { condition, steps }: Procedure): readonly string[] {
  const start = `${condition.replace(/\bit\b/, () => host)}:`;
  const texts = steps.map(stepSentence);
  if (texts.length === 1) return [`${start} ${texts.join()}`];
  return [start, ...texts.map((text, at) => `${at + 1}. ${text}`)];
}
