import { isLive, isWanted } from "../../../manager/orchestrator/task-order.ts";
import { replicasBeside } from "../../../manager/volumes/core/followers.ts";
import { keptRooms } from "../../../manager/volumes/core/kept-room.ts";
import { claimOrProblem } from "../../../manager/volumes/core/targets.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import type { Node } from "../../../model/generated/types.ts";
import { missingImageError, sourceOf } from "../../../model/images/kept.ts";
import { claimRoom, takesRoom } from "../../../scheduler/kept-room.ts";
import { NodeInfo } from "../../../scheduler/node-info.ts";
import type { StandbyGroup } from "./groups.ts";

/** Says why the scheduler would not place all the group's replicas on the node. */
export function startObstacle(
  view: VolumeView,
  { services, names }: StandbyGroup,
  node: Node,
): string | undefined {
  const tasks = services.flatMap((service) => replicasBeside(service, names));
  const isOwn = (serviceId?: string): boolean => services.some(({ id }) => id === serviceId);
  const info = new NodeInfo(node);
  if (tasks.some(takesRoom)) {
    for (const task of view.tasks.onNode(node.id))
      if (isWanted(task) && isLive(task) && !isOwn(task.serviceId))
        info.add({ task, generic: task.assignedGenericResources });
    // Another group may have failed over to the node a moment ago.
    for (const room of keptRooms(view))
      if (room.isHome && room.nodeId === node.id && !isOwn(room.tasks[0]?.serviceId))
        claimRoom(info, room);
  }
  return tasks.map((task) => claimOrProblem(info, task)).find(Boolean);
}

/** Says why the standby cannot get an image. That of a job or a failed update must not block a failover. */
export function imageObstacle(
  view: VolumeView,
  { record, services, uses }: StandbyGroup,
  node: Node,
): string | undefined {
  if (record?.pullError) return `an image is missing on ${record.pullError}`;
  const hasRun = (image: string): boolean =>
    uses.some(({ task }) => task.spec.container?.image === image && task.status.container);
  return services
    .filter((service) => service.spec.replicated?.replicas && hasRun(sourceOf(service)))
    .map((service) => missingImageError(view.missingImagesOn?.(node.id), service, node))
    .find(Boolean);
}
