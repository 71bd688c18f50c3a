import type { BoardService, Problem } from "../../../model/board/messages.ts";
import { serviceHeadline, taskLabel } from "../../../model/board/text.ts";
import { durationText } from "../../../model/duration-text.ts";
import { TaskState, type Service } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isShutDown, servesWithFailedDisk } from "../../../model/status/stored-texts.ts";
import { writesStorage } from "../../../model/task/shared-storage.ts";
import { isBound } from "../../volumes/core/volume-rule.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { isPerNode } from "../../orchestrator/mode.ts";
import { downPatienceMs, isPinned } from "../../orchestrator/moves/down-node.ts";
import { isWanted } from "../../orchestrator/task-order.ts";
import type { Remedy, Situation } from "../situation.ts";
import { repairDisk } from "./disk-problems.ts";

/** Reports a task that stays on a down node without a replacement. */
export function downNodeProblems(
  situation: Situation,
  service: Service,
  row: BoardService,
): readonly Problem[] {
  const { tx, projection, facts } = situation;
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
  const isServing =
    servesWithFailedDisk(tx.nodes.get(tile.nodeId)?.status) &&
    task?.status.state === TaskState.RUNNING;
  const place = isServing
    ? `still serves on ${name}, whose disk accepts no writes`
    : `is on ${name}, which is down`;
  return [
    {
      key: `node-down/${row.id}`,
      tone: "waiting",
      title: isServing ? `${row.name} depends on the disk of ${name}` : serviceHeadline(row),
      detail: `${taskLabel(tile)} ${place}. ${outlook}${data}`,
      serviceId: row.id,
      ...recoverNode(situation, tile.nodeId),
    },
  ];
}

export function recoverNode({ tx }: Situation, nodeId: string): Remedy {
  const name = nodeName(tx, nodeId);
  const node = tx.nodes.get(nodeId);
  if (servesWithFailedDisk(node?.status)) return repairDisk(name);
  const fault = LABELS.engineMissing.read(node?.description?.engine?.labels);
  if (fault !== undefined && !isShutDown(node?.status))
    return {
      advice: `Repair the fault that ${name} has reported. On ${name}:`,
      command: "skein doctor",
    };
  return {
    advice: `Start ${name}, or restore its network. To find the cause, on ${name}:`,
    command: "skein doctor",
  };
}
