import {
  TaskState,
  UpdateStatus_UpdateState,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import {
  PER_SLOT,
  mountSourcesOf,
  volumesByName,
  namedVolumesOf,
  type NamedVolume,
} from "../../../model/task/named-volumes.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { hasCopy, type VolumeView } from "./volume-view.ts";
import { startsFirst } from "../../../model/task/start-order.ts";

export interface VolumeUse extends NamedVolume {
  readonly service: Service;
  readonly task: Task;
}

export function usesBy(service: Service, tasks: readonly Task[]): readonly VolumeUse[] {
  return tasks.flatMap((task) => namedVolumesOf(task).map((each) => ({ ...each, service, task })));
}

/** Returns all uses of the same volume. Reads only the tasks of the services that mount it. */
export function usesLike(view: VolumeView, { name, mount, task }: VolumeUse): readonly VolumeUse[] {
  return view.services.all().flatMap((service) => {
    const sources = mountSourcesOf(service.spec.task);
    if (!sources.has(name) && !sources.has(mount.source)) return [];
    const tasks =
      PER_SLOT.test(mount.source) && !sources.has(name)
        ? view.tasks.inSlot(service.id, task.slot)
        : view.tasks.ofService(service.id);
    return tasks.flatMap((each) =>
      (volumesByName(each).get(name) ?? []).map((volume) => ({ ...volume, service, task: each })),
    );
  });
}

/** True if the task has a node, and runs there or is about to. */
export function isInUse({ task: { status, desiredState } }: VolumeUse): boolean {
  const isLive = status.state >= TaskState.ASSIGNED && !isTerminal(status.state);
  return isLive && desiredState < TaskState.SHUTDOWN;
}

/**
 * Returns the ids of the nodes that have the volume. A task counts too, because it may have created
 * the volume since its node's last report. For a node that does not report, so does an ended task.
 */
export function nodesWithCopy(
  view: VolumeView,
  name: string,
  uses: readonly VolumeUse[],
): readonly string[] {
  const current = new Set(uses.filter(isInUse).map(({ task }) => task.nodeId));
  const former = new Set(
    uses.filter(({ task }) => task.status.container).map(({ task }) => task.nodeId),
  );
  return view.nodes
    .all()
    .map(({ id }) => id)
    .filter((id) => current.has(id) || (hasCopy(view, id, name) ?? former.has(id)));
}

/** True while a start-first update waits for this task. Its successor would count as a success unchecked. */
export function isOnTrial({ service, task }: VolumeUse): boolean {
  const isUpdating = service.updateStatus?.state === UpdateStatus_UpdateState.UPDATING;
  return isUpdating && startsFirst(task) && task.status.state < TaskState.RUNNING;
}
