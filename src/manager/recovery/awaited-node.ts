import { satisfiesAll } from "../../model/constraint.ts";
import type { Task } from "../../model/generated/types.ts";
import { isDown, isDownOrRemoved } from "../../model/node/condition.ts";
import { waitReason } from "../../model/status/reasons.ts";
import { isAnchor, namedVolumesOf } from "../../model/task/named-volumes.ts";
import { constraintsOf } from "../../model/task/requirements.ts";
import { isPerNode } from "../orchestrator/mode.ts";
import { awaitsNode } from "../orchestrator/moves/down-node.ts";
import { isServing, isUnassigned, isWanted } from "../orchestrator/task-order.ts";
import { currentHome, type VolumeView } from "../volumes/core/volume-view.ts";

/** Returns the id of the node, down or removed, without which the task does not run. */
export function awaitedNodeId(view: VolumeView, task: Task): string | undefined {
  const service = view.services.get(task.serviceId);
  if (!service || isPerNode(service) || !isWanted(task)) return undefined;
  if (awaitsNode(task, view.nodes.get(task.nodeId))) return task.nodeId;
  if (isServing(task)) return undefined;
  if (waitReason(task.status) === "volume") return lostHomeId(view, task);
  const replaced = view.tasks
    .inSlot(task.serviceId, task.slot)
    .find((other) => awaitsNode(other, view.nodes.get(other.nodeId)));
  if (replaced || !isUnassigned(task)) return replaced?.nodeId;
  const constraints = constraintsOf(task.spec);
  const matching = view.nodes.all().filter((node) => satisfiesAll(node, constraints));
  return matching.every(isDown) ? matching[0]?.id : undefined;
}

function lostHomeId(view: VolumeView, task: Task): string | undefined {
  return namedVolumesOf(task)
    .flatMap(({ name }) => (isAnchor(name) ? [] : (currentHome(view, name)?.nodeId ?? [])))
    .find((id) => isDownOrRemoved(view.nodes.get(id)));
}
