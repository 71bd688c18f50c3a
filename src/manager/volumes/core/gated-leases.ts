import { TaskState, type Service, type Task } from "../../../model/generated/types.ts";
import { isUnleasedNeighbour, specGateObstacle } from "../../../model/node/lease-gate.ts";
import { failsOverAlone } from "../../../model/node/leases.ts";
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

/** Says what happens to the service's tasks at the end of their leases, and how long a failover waits for that. */
export function explainLeases(view: VolumeView, service: Service): readonly string[] {
  const sentences = view.tasks.ofService(service.id).flatMap((task) => {
    const lease = view.leaseOf?.(task.id);
    const isRunning = [task.status.state, task.desiredState].every(
      (each) => each === TaskState.RUNNING,
    );
    if (!lease || !isRunning || !failsOverAlone(task.serviceAnnotations.labels)) return [];
    if (lease.waiver !== 0)
      return "Its volumes have no copy to fail over to, so it keeps running without a leader.";
    const wait = `A failover waits ${Math.round(lease.holdMs / 1000)} s after the last renewal of its lease`;
    if (lease.isGated) return `${wait}, at whose end ${lease.hostname} closes its network.`;
    const reason =
      gateObstacle(view, task) ??
      "closing its network needs skeind 0.5.0 on its node and the leader, Linux 5.16 and nft 1.0.1";
    return `${wait}, until the task has stopped, because ${reason}.`;
  });
  return [...new Set(sentences)];
}

/** A node without a leader restarts a server that has ended. */
function mayRun({ status, desiredState }: Task): boolean {
  return !isTerminal(status.state) || desiredState === TaskState.RUNNING;
}
