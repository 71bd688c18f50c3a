import type { BoardService, Problem } from "../../../model/board/messages.ts";
import { serviceHeadline, taskLabel } from "../../../model/board/text.ts";
import { durationText } from "../../../model/duration-text.ts";
import type { Service } from "../../../model/generated/types.ts";
import { writesStorage } from "../../../model/task/shared-storage.ts";
import { isBound } from "../../volumes/core/volume-rule.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { isPerNode } from "../../orchestrator/mode.ts";
import { downPatienceMs, isPinned } from "../../orchestrator/moves/down-node.ts";
import { isWanted } from "../../orchestrator/task-order.ts";
import type { Remedy, Situation } from "../situation.ts";

/** Reports a task that stays on a down node without a replacement. */
export function downNodeProblems(
  { tx, projection, facts }: Situation,
  service: Service,
  row: BoardService,
): readonly Problem[] {
  if (isPerNode(service)) return [];
  const tile = projection.suspectsOf(row.id).find(({ id, health, movedTo }) => {
    const lost = health === "lost" && movedTo === undefined ? tx.tasks.get(id) : undefined;
    return lost !== undefined && isWanted(lost);
  });
  if (!tile) return [];
  const spec = service.spec.task;
  const task = tx.tasks.get(tile.id);
  const cannotMove =
    task !== undefined &&
    (isPinned(service, task, tx.nodes.all()) || isBound(facts.volumes(tx), task));
  const waitMs = task ? downPatienceMs(tx, task) : 0;
  if (!cannotMove && waitMs === 0) return [];
  const name = nodeName(tx, tile.nodeId);
  const outlook = cannotMove
    ? "It can run on no other node, and waits for this one."
    : `Unless the node returns, the task is given up after a patience of ${durationText(waitMs)}.`;
  const data = !cannotMove && writesStorage(spec) ? ` Local volumes stay on ${name}.` : "";
  return [
    {
      key: `node-down/${row.id}`,
      tone: "waiting",
      title: serviceHeadline(row),
      detail: `${taskLabel(tile)} is on ${name}, which is down. ${outlook}${data}`,
      serviceId: row.id,
      ...recoverNode(name),
    },
  ];
}

export function recoverNode(name: string): Remedy {
  return {
    advice: `Start ${name}, or restore its network. To find the cause, on ${name}:`,
    command: "skein doctor",
  };
}
