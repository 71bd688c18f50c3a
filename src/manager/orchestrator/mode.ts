import { TaskState, type Service, type Task } from "../../model/generated/types.ts";
import { hasTrigger, isJobSpec } from "../../model/task/service-mode.ts";
import { stateOf } from "./task-order.ts";

export function isJob({ spec }: Service): boolean {
  return isJobSpec(spec);
}

/** True for global services and global jobs. */
export function isPerNode({ spec }: Service): boolean {
  return spec.global !== undefined || spec.globalJob !== undefined;
}

export function isJobTask({ jobIteration }: Task): boolean {
  return jobIteration !== undefined;
}

export function isScheduledTask(task: Task): boolean {
  return isJobTask(task) && hasTrigger(task.serviceAnnotations.labels);
}

/** Completed job tasks are retained as the record of the job's progress. */
export function isCompletedJobTask(task: Task): boolean {
  return isJobTask(task) && stateOf(task) === TaskState.COMPLETE;
}

/** The desired state of a task once it is allowed to start. */
export function finalState(task: Task): TaskState {
  return isJobTask(task) ? TaskState.COMPLETE : TaskState.RUNNING;
}
