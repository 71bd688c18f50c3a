import { durationText } from "../../../model/duration-text.ts";
import { TaskState, type Task } from "../../../model/generated/types.ts";
import { isShutDown } from "../../../model/node/condition.ts";
import { WithheldStarts } from "../../../model/task/withheld-starts.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { failsOverAlone, needsLease } from "../../../model/node/leases.ts";
import { isHeld, isWaitingSuccessor } from "../../../model/node/hold.ts";
import { isJobTask } from "../mode.ts";
import { downPatienceMs, exhaustedReplacementOf, isPinned } from "../moves/down-node.ts";
import { mayRestart } from "../restart.ts";
import { byAge, isWanted, stateOf } from "../task-order.ts";
import { nodeName, slotName, tasksInSlotOf, type ClusterView } from "./cluster-view.ts";
import { hasStopped } from "../../../model/status/stored-texts.ts";

/** Says what a task waits for, if a hold has tied it to its node. */
export function explainHold(view: ClusterView, task: Task): string | undefined {
  if (!isWaitingSuccessor(task)) return undefined;
  const name = nodeName(view, task.nodeId);
  return isHeld(view.nodes.get(task.nodeId))
    ? `It starts on ${name} when the takeover, hand-back or reboot of that host releases it, and waits even if the node is down. Draining the node moves it.`
    : `It starts on ${name}, where its predecessor ran before the node was held. A forced update of the service moves it.`;
}

/** Says what will happen to a task that is still wanted on a down node. */
export function explainSilence(view: ClusterView, task: Task): string {
  const ending = failsOverAlone(task.serviceAnnotations.labels) ? "disconnects or stops" : "stops";
  const limit = needsLease(task) ? ` and ${ending} it when its lease runs out` : "";
  const state = hasStopped(task.status) ? "has stopped" : "may still be running";
  const cause = isShutDown(view.nodes.get(task.nodeId)) ? " for a shutdown or reboot" : limit;
  const start = `${slotName(view, task)} ${state} on ${nodeName(view, task.nodeId)}, which is down${cause}`;
  const slotTasks = tasksInSlotOf(view, task);
  const service = view.services.get(task.serviceId);
  const exhausted = service && exhaustedReplacementOf({ service, task, slotTasks });
  if (exhausted)
    return `${start}. Its replacement, task ${exhausted.id}, may not restart, so it waits for the node.`;
  if (view.isBound?.(task) === true)
    return `${start}. Its volume is there, so it waits for the node.`;
  const replacement = slotTasks.find((other) => isWanted(other) && byAge(other, task) > 0);
  if (replacement)
    return `${start}. It stays if the node returns before task ${replacement.id} runs.`;
  if (service && isPinned(service, task, view.nodes.all()))
    return `${start}. It can run on no other node, so it waits for this one.`;
  const isReplaceable = mayRestart(task, slotTasks);
  if (!isReplaceable && !isJobTask(task))
    return `${start}. Its restart condition allows no replacement, so it waits for the node.`;
  const outcome = isReplaceable ? "replaced" : "given up";
  const patience = durationText(downPatienceMs(view, task));
  return `${start}. It is ${outcome} when the node has been down for ${patience} (${LABELS.patience.key}), or is drained.`;
}

/** Names the task that must end before this one starts on its node, if any. */
export function explainBlockedStart(view: ClusterView, task: Task): string | undefined {
  if (task.nodeId === "" || stateOf(task) > TaskState.READY) return undefined;
  const starts = new WithheldStarts(view.nodes.get(task.nodeId)?.description);
  for (const other of view.tasks.onNode(task.nodeId)) starts.observe(other.id, other);
  const blocker = starts.findBlocker(task);
  if (blocker === undefined) return undefined;
  const reason =
    blocker.serviceId === task.serviceId && blocker.slot === task.slot
      ? "its predecessor on this node"
      : "which writes the same volume or path";
  return `It starts when task ${blocker.id} (${slotName(view, blocker)}), ${reason}, has stopped.`;
}

/** Names the step of a task whose node reports no obstacle. */
export function explainSlowStart(view: ClusterView, task: Task): string | undefined {
  const { state, err, container } = task.status;
  if (err !== "" || !isWanted(task)) return undefined;
  const host = nodeName(view, task.nodeId);
  if (state === TaskState.PREPARING)
    return `${host} is pulling its image or creating its container.`;
  if (state !== TaskState.STARTING) return undefined;
  const id = container?.containerId.slice(0, 12) ?? "CONTAINER";
  return (
    "It counts as running once its container has started and passed its health check, if it has one. " +
    `"docker inspect --format '{{json .State}}' ${id}" on ${host} shows the latest checks.`
  );
}
