import { isRestarting } from "../../model/status/stored-texts.ts";
import { isTerminal } from "../../model/task/task-state.ts";
import { TaskState, type Task } from "../../model/generated/types.ts";

/** The agent's next action for a task. */
export type Step =
  | { readonly do: "nothing" }
  /** Enter a state that needs no work. */
  | { readonly do: "enter"; readonly state: TaskState }
  | { readonly do: Work };

/** Steps that call the engine. */
export type Work = "prepare" | "start" | "restart" | "wait" | "reload" | "shutDown";

const NOTHING: Step = { do: "nothing" };

/**
 * Returns the step that moves a task one state towards its desired state. Work in progress is
 * finished first. A task pauses in `accepted` or `ready` until the desired state advances.
 * Source: swarmkit agent/exec/controller.go `Do`.
 */
export function nextStep(task: Pick<Task, "desiredState" | "status">): Step {
  const state = task.status.state;
  if (isTerminal(state)) return NOTHING;
  if (task.desiredState >= TaskState.SHUTDOWN) return { do: "shutDown" };
  if (state > task.desiredState) return NOTHING;

  switch (state) {
    case TaskState.PREPARING:
      return { do: "prepare" };
    case TaskState.STARTING:
      return { do: "start" };
    case TaskState.RUNNING:
      return { do: isRestarting(task.status) ? "restart" : "wait" };
    case TaskState.NEW:
    case TaskState.PENDING:
    case TaskState.ASSIGNED:
      return enterBelow(task.desiredState, state, TaskState.ACCEPTED);
    case TaskState.ACCEPTED:
      return enterBelow(task.desiredState, state, TaskState.PREPARING);
    case TaskState.READY:
      return enterBelow(task.desiredState, state, TaskState.STARTING);
    default:
      return NOTHING; // Unknown state from a newer manager: wait for an update.
  }
}

function enterBelow(desired: TaskState, state: TaskState, next: TaskState): Step {
  return state < desired ? { do: "enter", state: next } : NOTHING;
}
