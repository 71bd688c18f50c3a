import { UpdateStatus_UpdateState, type Service } from "../../../model/generated/types.ts";
import type { ClusterView } from "../explain/cluster-view.ts";
import { isJob } from "../mode.ts";
import { isHalted } from "./canary-specs.ts";
import { UpdateSlots, isUpdating } from "./update-slots.ts";

/** True from the change of a spec until its update or rollback has completed. */
export function hasUnfinishedUpdate(view: ClusterView, service: Service): boolean {
  if (isJob(service)) return false;
  if (isUpdating(service) || isPaused(service)) return true;
  // The updater sets the status only after the change has been stored.
  const tasks = view.tasks.ofService(service.id);
  return new UpdateSlots(service)
    .list({ service, tasks, findNode: (id) => view.nodes.get(id) })
    .some(({ dirty }) => dirty.length > 0);
}

/** True if the update or rollback waits for a command. */
export function isPaused(service: Service): boolean {
  const state = service.updateStatus?.state;
  return isHalted(service) || state === UpdateStatus_UpdateState.ROLLBACK_PAUSED;
}
