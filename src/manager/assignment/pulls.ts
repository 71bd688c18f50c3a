import {
  TaskState,
  makeImagePull,
  type ImagePull,
  type PullResult,
  type Task,
} from "../../model/generated/types.ts";
import {
  earlyPullOf,
  hasOtherImage,
  pullIdOf,
  specVersionOf,
  withEarlyPull,
} from "../../model/labels/early-pull.ts";
import type { WriteTx } from "../store/store.ts";
import { updateTask } from "../store/update-task.ts";

/**
 * Records a node's finished pulls, and returns the remaining ones. A node gets a service's registry
 * credentials only for a task that the update has labelled. Results for an earlier spec are ignored.
 */
export function syncPulls(
  tx: WriteTx,
  nodeId: string,
  results: readonly PullResult[],
): readonly ImagePull[] {
  const pulls: ImagePull[] = [];
  for (const task of tx.tasks.onNode(nodeId).filter(isPulling)) {
    const service = tx.services.get(task.serviceId);
    if (!service || !hasOtherImage(task, service)) continue;
    const id = pullIdOf(service.id, service.specVersion);
    const error = results.find((result) => result.id === id)?.error;
    if (error === undefined) {
      const { image = "", pullOptions } = service.spec.task.container ?? {};
      pulls.push(makeImagePull({ id, image, registryAuth: pullOptions?.registryAuth ?? "" }));
    } else {
      const state = error === "" ? "done" : "failed";
      updateTask(tx, withEarlyPull(task, { state, specVersion: specVersionOf(service), error }));
    }
  }
  return pulls;
}

function isPulling(task: Task): boolean {
  return task.desiredState <= TaskState.RUNNING && earlyPullOf(task)?.state === "pulling";
}
