import type { BoardNode } from "../../../model/board/messages.ts";
import { serviceHeadline } from "../../../model/board/text.ts";
import { durationText } from "../../../model/duration-text.ts";
import type { Task } from "../../../model/generated/types.ts";
import { writesStorage } from "../../../model/task/shared-storage.ts";
import { namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { failsOverAutomatically } from "../../recovery/data-steps.ts";
import { completeStandby } from "../../volumes/core/standby.ts";
import type { VolumeView } from "../../volumes/core/volume-view.ts";
import { isBound } from "../../volumes/core/volume-rule.ts";
import { slotName, tasksInSlotOf } from "../../orchestrator/explain/cluster-view.ts";
import { isPerNode } from "../../orchestrator/mode.ts";
import { awaitsNode, downPatienceMs, isPinned } from "../../orchestrator/moves/down-node.ts";
import { mayRestart } from "../../orchestrator/restart.ts";
import { isUnassigned } from "../../orchestrator/task-order.ts";
import type { Finding, Situation } from "../situation.ts";
import { currentOf, isLost } from "../../orchestrator/health/failures.ts";

/** Reports the tasks that stay on a down node without a replacement. */
export function strandedProblems(situation: Situation, row: BoardNode): readonly Finding[] {
  const { tx } = situation;
  if (row.state !== "down") return [];
  return tx.tasks
    .onNode(row.id)
    .filter((task) => awaitsNode(task, tx.nodes.get(row.id)) && !isUnassigned(task))
    .flatMap((task) => strandedProblem(situation, task, row.name) ?? []);
}

function strandedProblem(
  { tx, projection, facts }: Situation,
  task: Task,
  host: string,
): Finding | undefined {
  const service = tx.services.get(task.serviceId);
  const row = projection.services.get(task.serviceId);
  const slotTasks = tasksInSlotOf(tx, task);
  if (!service || !row || isPerNode(service) || currentOf(slotTasks) !== task) return undefined;
  const cannotMove =
    isPinned(service, task, tx.nodes.all()) ||
    isBound(facts.volumes(tx), task) ||
    (row.mode !== "job" && !mayRestart(task, slotTasks));
  const waitMs = downPatienceMs(tx, task);
  if (!cannotMove && waitMs === 0) return undefined;
  const outlook = cannotMove
    ? (standbyOutlook(facts.volumes(tx), task) ??
      "It can run on no other node, and waits for this one.")
    : `Unless the node returns, the task is given up after a patience of ${durationText(waitMs)}.`;
  const data = !cannotMove && writesStorage(task.spec) ? ` Local volumes stay on ${host}.` : "";
  const isServing = !isLost(tx, task);
  return {
    key: `node-down/${row.id}`,
    tone: "waiting",
    title: isServing ? `${row.name} depends on the disk of ${host}` : serviceHeadline(row),
    detail: `${slotName(tx, task)} ${isServing ? "still serves" : "is"} on ${host}. ${outlook}${data}`,
    serviceId: row.id,
    causeId: task.nodeId,
  };
}

function standbyOutlook(view: VolumeView, task: Task): string | undefined {
  const name = namedVolumesOf(task).find((each) => completeStandby(view, each.name))?.name ?? "";
  const standby = completeStandby(view, name);
  if (!standby) return undefined;
  return failsOverAutomatically(view, name)
    ? `Unless the node returns, it fails over to ${standby.hostname}.`
    : `It waits for that node, or for a failover to ${standby.hostname}.`;
}
