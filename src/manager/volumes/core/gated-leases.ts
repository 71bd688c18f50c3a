import { TaskState, type Task } from "../../../model/generated/types.ts";
import { isUnleasedNeighbour, specGateObstacle } from "../../../model/node/lease-gate.ts";
import { isAnchor, namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { poolOn } from "./standby.ts";
import type { VolumeView } from "./volume-view.ts";

/** Says why a successor must wait for the task's stop, even if its node closes its network. */
export function gateObstacle(view: VolumeView, task: Task): string | undefined {
  const obstacle = specGateObstacle(task);
  if (obstacle !== undefined) return obstacle;
  const volumes = namedVolumesOf(task).filter(({ name }) => !isAnchor(name));
  if (volumes.length === 0) return "it has no volume";
  // A volume that was created by hand may be shared storage.
  const stray = volumes.find(({ name }) => poolOn(view, task.nodeId, name) === "");
  if (stray) return `volume ${stray.name} is not in a pool`;
  const neighbour = view.tasks
    .onNode(task.nodeId)
    .find((other) => mayRun(other) && isUnleasedNeighbour(task, other));
  return (
    neighbour && `${neighbour.serviceAnnotations.name} mounts its volume without "standby: auto"`
  );
}

/** A node without a leader restarts a server that has ended. */
function mayRun({ status, desiredState }: Task): boolean {
  return !isTerminal(status.state) || desiredState === TaskState.RUNNING;
}
