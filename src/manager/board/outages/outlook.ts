import type { BoardOutage } from "../../../model/board/messages.ts";
import { ageText } from "../../../model/board/text.ts";
import {
  UpdateStatus_UpdateState,
  type Task,
  type Service,
} from "../../../model/generated/types.ts";
import { conditionOf, isDown } from "../../../model/node/condition.ts";
import { isHeld } from "../../../model/node/hold.ts";
import { FAILOVER_SILENCE_MS } from "../../../model/node/timers.ts";
import { waitReason } from "../../../model/status/reasons.ts";
import { namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { timestampMs } from "../../../model/time.ts";
import { nodeName, tasksInSlotOf } from "../../orchestrator/explain/cluster-view.ts";
import { isPerNode } from "../../orchestrator/mode.ts";
import { downPatienceMs, isPinned } from "../../orchestrator/moves/down-node.ts";
import { mayRestart } from "../../orchestrator/restart.ts";
import { createdAtMs, isUnassigned, isWanted } from "../../orchestrator/task-order.ts";
import { failsOverAutomatically } from "../../recovery/data-steps.ts";
import { completeStandby } from "../../volumes/core/standby.ts";
import { isBound } from "../../volumes/core/volume-rule.ts";
import type { Situation } from "../situation.ts";
import type { Outage } from "../../orchestrator/health/service-outage.ts";
import type { ReadTx } from "../../store/store.ts";
import { currentOf, failuresOf } from "../../orchestrator/health/failures.ts";

const ROUNDING_MS = 5000;
/** After this delay, Skein no longer promises that a step succeeds without the operator. */
const OVERDUE_MS = 120_000;

type Outlook = Pick<BoardOutage, "outlook" | "isAutomatic" | "target">;

const automatic = (outlook: string): Outlook => ({ outlook, isAutomatic: true });
const manual = (outlook: string): Outlook => ({ outlook, isAutomatic: false });

/** Describes what Skein does about an outage. */
export function outlookOf(situation: Situation, outage: Outage): Outlook {
  const { cause, service, nodeId } = outage;
  const { name } = service.spec.annotations;
  const tasks = situation.tx.tasks.ofService(service.id);
  const task = currentOf(tasks);
  if (cause === "stopped") return manual("It stays so until you start it.");
  if (cause === "errors" || cause === "unhealthy") return manual(`See "skein logs ${name}".`);
  if (cause === "release")
    return service.updateStatus?.state === UpdateStatus_UpdateState.ROLLBACK_STARTED
      ? automatic("Skein is rolling it back.")
      : manual(`See "skein explain ${name}".`);
  if (!task || !isWanted(task)) return manual(`See "skein explain ${name}".`);
  if (cause === "crash" && failuresOf(task, tasks).length > 1)
    return manual("Skein keeps restarting it.");
  if (nodeId === "") return startOutlook(situation, task);
  const node = situation.tx.nodes.get(nodeId);
  const hasLeft = task.nodeId !== nodeId;
  if (hasLeft && !isUnassigned(task)) return startOutlook(situation, task);
  const host = nodeName(situation.tx, nodeId);
  if (conditionOf(node) === "rebooting") return automatic(`It starts when ${host} has booted.`);
  if (isHeld(node)) return manual(`It waits for ${host}, which is held.`);
  return (
    failoverOutlook(situation, task, nodeId) ??
    (hasLeft ? startOutlook(situation, task) : replacementOutlook(situation, outage, task))
  );
}

function startOutlook({ tx, nowMs }: Situation, task: Task): Outlook {
  const advice = `See "skein explain ${task.serviceAnnotations.name}".`;
  const ageMs = nowMs - createdAtMs(task);
  if (isUnassigned(task))
    return task.status.err === ""
      ? automatic("Skein is choosing a node for it.")
      : manual(waitReason(task.status) === "volume" ? `It waits for its data. ${advice}` : advice);
  const host = nodeName(tx, task.nodeId);
  return ageMs < OVERDUE_MS
    ? automatic(`It is starting on ${host}.`)
    : manual(`It has not started on ${host}. ${advice}`);
}

function failoverOutlook(situation: Situation, task: Task, nodeId: string): Outlook | undefined {
  const { tx, facts } = situation;
  const view = facts.volumes(tx);
  const names = namedVolumesOf(task).flatMap(({ name }) =>
    view.homes.get(name)?.nodeId === nodeId ? name : [],
  );
  const target = names.flatMap((name) => completeStandby(view, name)?.hostname ?? [])[0];
  if (target === undefined) return undefined;
  if (!names.some((name) => failsOverAutomatically(view, name)))
    return manual(`${target} has a copy of its data, but takes over only on your command.`);
  if (!isDown(tx.nodes.get(nodeId))) return { ...automatic(`It is moving to ${target}.`), target };
  const lease = tasksInSlotOf(tx, task).flatMap(({ id }) => view.leaseOf?.(id) ?? [])[0];
  const { renewedMs = 0, holdMs = FAILOVER_SILENCE_MS } = lease ?? {};
  const dueMs = (renewedMs || downSinceMs(situation, nodeId)) + holdMs;
  return { ...countdown(situation, target, dueMs), target };
}

function replacementOutlook(
  situation: Situation,
  { service, nodeId }: Outage,
  task: Task,
): Outlook {
  const { tx, facts } = situation;
  const host = nodeName(tx, nodeId);
  if (isBound(facts.volumes(tx), task)) return manual(`It waits for ${host}, which has its data.`);
  if (cannotMove(tx, service, task))
    return manual(`It can run on no other node, and waits for ${host}.`);
  const dueMs = downSinceMs(situation, nodeId) + downPatienceMs(tx, task);
  return countdown(situation, "another node", dueMs);
}

export function cannotMove(tx: ReadTx, service: Service, task: Task): boolean {
  return (
    isPerNode(service) ||
    isPinned(service, task, tx.nodes.all()) ||
    !mayRestart(task, tasksInSlotOf(tx, task))
  );
}

/** The store has only the time of the node's latest change. */
function downSinceMs({ tx }: Situation, nodeId: string): number {
  return timestampMs(tx.nodes.get(nodeId)?.meta.updatedAt);
}

function countdown({ nowMs }: Situation, host: string, dueMs: number): Outlook {
  if (nowMs - dueMs > OVERDUE_MS) return manual(`Its start on ${host} is overdue.`);
  const restMs = Math.ceil((dueMs - nowMs) / ROUNDING_MS) * ROUNDING_MS;
  return automatic(
    `It starts on ${host} ${restMs > 0 ? `in about ${ageText(restMs)}` : "shortly"}.`,
  );
}
