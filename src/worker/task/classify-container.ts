import { TaskState, type Task } from "../../model/generated/types.ts";
import { isRestarting } from "../../model/status/stored-texts.ts";
import { isTerminal } from "../../model/task/task-state.ts";

/** The agent's record of a container's task. */
export interface TaskRecord {
  /** With its local status. Undefined if the agent only removes an unknown container. */
  readonly task: Task | undefined;
  /** The task is no longer assigned to this node. */
  readonly dropped: boolean;
}

/**
 * Classifies a container in the engine's list for the start gate:
 *
 * - `stray`: it runs, although its task is unknown or has ended.
 * - `vacated`: it has stopped, and its task is unassigned. Successors do not wait for its removal,
 *   which can fail for a long time.
 * - `tracked`: the task's own status decides.
 */
export function classifyContainer(
  isRunning: boolean,
  record: TaskRecord | undefined,
): "stray" | "vacated" | "tracked" {
  if (record?.task === undefined) return isRunning ? "stray" : "tracked";
  const state = record.task.status.state;
  if (isRunning) return isTerminal(state) ? "stray" : "tracked";
  // Otherwise, a start may still be in flight.
  const hasStarted = state === TaskState.RUNNING && !isRestarting(record.task.status);
  return record.dropped && hasStarted ? "vacated" : "tracked";
}
