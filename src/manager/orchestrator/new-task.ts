import {
  TaskState,
  makeEndpoint,
  makeTask,
  makeTaskStatus,
  type Driver,
  type Service,
  type Task,
  type Timestamp,
} from "../../model/generated/types.ts";
import { writesStorage } from "../../model/task/shared-storage.ts";
import { isJob } from "./mode.ts";
import { updatesStartFirst } from "./moves/replacement.ts";
import { isStoppingWriter } from "./restart.ts";
import { hasClient } from "../../model/task/one-off.ts";

/** A replica's slot number, or the node of a global task. */
export interface TaskSlot {
  /** Starts at 1 for replicated services. 0 for global tasks. */
  readonly slot: number;
  /** Empty until the scheduler chooses one. */
  readonly nodeId: string;
}

export interface NewTask extends TaskSlot {
  readonly id: string;
  readonly at: Timestamp;
  readonly desiredState: TaskState;
  /** The cluster default, used if the task spec sets no log driver. */
  readonly defaultLogDriver: Driver | undefined;
}

/**
 * Builds a task from the service's current spec. Source: swarmkit manager/orchestrator/task.go
 * NewTask.
 */
export function newTask(service: Service, options: NewTask): Task {
  const { spec, specVersion } = service;
  return makeTask({
    id: options.id,
    serviceId: service.id,
    serviceAnnotations: spec.annotations,
    spec: spec.task,
    specVersion,
    jobIteration: service.jobStatus?.jobIteration,
    slot: options.slot,
    nodeId: options.nodeId,
    status: makeTaskStatus({ state: TaskState.NEW, timestamp: options.at, message: "created" }),
    desiredState: options.desiredState,
    endpoint: makeEndpoint({ spec: spec.endpoint }),
    logDriver: spec.task.logDriver ?? options.defaultLogDriver,
  });
}

/**
 * Returns the desired state of a task that fills an empty slot. It waits in READY if the slot's last
 * task may still be writing, also on another node, as after a scale-down and up.
 */
export function initialDesiredState(service: Service, slotTasks: () => readonly Task[]): TaskState {
  if (hasClient({ serviceAnnotations: service.spec.annotations })) return TaskState.READY;
  const isExclusive = writesStorage(service.spec.task) && !updatesStartFirst(service);
  if (isExclusive && slotTasks().some(isStoppingWriter)) return TaskState.READY;
  return isJob(service) ? TaskState.COMPLETE : TaskState.RUNNING;
}
