import { TaskState, type Task } from "../../model/generated/types.ts";
import { heldTaskOf } from "../../model/node/hold.ts";

/**
 * Sends the tasks that return to a Docker Engine after a hold so that it joins one network at a time.
 * An engine awaits only one bulk sync per peer. Of two concurrent joins, one may therefore wait 30 s,
 * and until then the engine learns no name of another host, on any network.
 * Source: moby networkdb, bulkSyncNode.
 */
export class NetworkJoins {
  readonly #joinedIds = new Set<string>();
  readonly #waitingTaskIds = new Set<string>();
  #joiningTaskId: string | undefined;

  /** Records a change; `task` is undefined if it was deleted. Returns the ids of tasks to try again. */
  observe(taskId: string, task: Task | undefined): readonly string[] {
    const state = task?.status.state ?? TaskState.REMOVE;
    if (task && state >= TaskState.READY && state <= TaskState.RUNNING)
      for (const id of networkIdsOf(task)) this.#joinedIds.add(id);
    if (taskId !== this.#joiningTaskId || state < TaskState.READY) return [];
    this.#joiningTaskId = undefined;
    const taskIds = [...this.#waitingTaskIds];
    this.#waitingTaskIds.clear();
    return taskIds;
  }

  /** Returns false if a task that the engine has not received must wait for another one's join. */
  admit(task: Task): boolean {
    const isReturning =
      heldTaskOf(task) !== undefined &&
      task.status.state === TaskState.ASSIGNED &&
      task.desiredState < TaskState.SHUTDOWN;
    if (!isReturning || networkIdsOf(task).every((id) => this.#joinedIds.has(id))) return true;
    this.#joiningTaskId ??= task.id;
    if (this.#joiningTaskId === task.id) return true;
    this.#waitingTaskIds.add(task.id);
    return false;
  }
}

function networkIdsOf({ networks }: Task): readonly string[] {
  return networks.map(({ network }) => network.id);
}
