import { TaskState, type Node, type Task } from "../../model/generated/types.ts";
import { isUp, keepsLeases, serves } from "../../model/node/condition.ts";
import { isEvacuated } from "../../model/node/findings.ts";
import { hasStopped } from "../../model/status/stored-texts.ts";
import { namedVolumesOf } from "../../model/task/named-volumes.ts";
import { isServing, isWanted, stateOf } from "../orchestrator/task-order.ts";
import { currentHome, type VolumeView } from "../volumes/core/volume-view.ts";
import { failsOverAutomatically } from "./data-steps.ts";

/**
 * True if the leader lets the task's lease run out. A broken node may never confirm that the task has
 * stopped, but its watchdog needs neither the engine nor a disk.
 */
export function isLeaseWithheld(view: VolumeView, node: Node, task: Task | undefined): boolean {
  if (task && !isWanted(task) && hasFailedOver(view, task)) return true;
  if (keepsLeases(node)) return false;
  if (!task || !isWanted(task)) return true;
  if (isEvacuated(node)) return hasWaitingSuccessor(view, task) || hasReadyStandby(view, task);
  if (isUp(node)) return false;
  if (serves(node) && isServing(task) && !hasStopped(task.status)) return false;
  return hasWaitingSuccessor(view, task) || hasReadyStandby(view, task);
}

/** A task asks for its lease once its container exists. */
function hasWaitingSuccessor(view: VolumeView, { serviceId, slot }: Task): boolean {
  return view.tasks
    .inSlot(serviceId, slot)
    .some(
      (other) =>
        isWanted(other) &&
        stateOf(other) === TaskState.STARTING &&
        isUp(view.nodes.get(other.nodeId)),
    );
}

/** `volume failover` also leaves a node whose fault the leader has not noticed. */
function hasFailedOver(view: VolumeView, task: Task): boolean {
  return namedVolumesOf(task).some(
    ({ name }) => currentHome(view, name)?.failover?.nodeId === task.nodeId,
  );
}

function hasReadyStandby(view: VolumeView, task: Task): boolean {
  return namedVolumesOf(task).some(
    ({ name }) =>
      currentHome(view, name)?.nodeId === task.nodeId && failsOverAutomatically(view, name),
  );
}
