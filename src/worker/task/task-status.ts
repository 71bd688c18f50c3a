import { unreachable } from "../../base/assert.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import { TaskState } from "../../model/generated/types.ts";
import type { ContainerStatus, PortStatus, Task, TaskStatus } from "../../model/generated/types.ts";
import { awaitsHealth } from "../../model/task/task-state.ts";
import { timestampOf } from "../../model/time.ts";
import type { Step } from "./next-step.ts";
import { hasStopped, restartNoteIn } from "../../model/status/stored-texts.ts";
import { withReloadReport, type ReloadReport } from "../../model/proxy/reload.ts";

/** Container details read from the engine after a step. */
export interface Observation {
  readonly container?: ContainerStatus | undefined;
  /** A container that is reported before its start, so that a client can attach to it. */
  readonly prepared?: ContainerStatus | undefined;
  readonly ports?: PortStatus | undefined;
  readonly reload?: ReloadReport | undefined;
  readonly stopError?: string;
  /** Added to the status error, the only free text that `service ps` shows. */
  readonly warnings?: readonly string[];
}

export type StepOutcome = Observation &
  (
    | { readonly kind: "done" }
    /** Temporary error: the state is unchanged and the step is retried. */
    | { readonly kind: "postponed"; readonly error: string }
    /** Permanent error: the task ends. */
    | { readonly kind: "failed"; readonly error: string }
  );

/** Status message for each state. Source: swarmkit agent/exec/controller.go. */
const MESSAGES: ReadonlyMap<TaskState, string> = new Map([
  [TaskState.ACCEPTED, "accepted"],
  [TaskState.PREPARING, "preparing"],
  [TaskState.READY, "prepared"],
  [TaskState.STARTING, "starting"],
  [TaskState.RUNNING, "started"],
  [TaskState.COMPLETE, "finished"],
  [TaskState.SHUTDOWN, "shutdown"],
]);

/**
 * Returns the status after a step. A fatal error rejects the task before `starting` and fails it
 * from then on. Returns the same object if nothing changed, so that no report is sent.
 */
export function statusAfter(
  task: Pick<Task, "status">,
  step: Step,
  outcome: StepOutcome,
  wallMs: number,
): TaskStatus {
  const before = task.status;
  const after = {
    ...applyOutcome(
      outcome.reload ? withReloadReport(before, outcome.reload) : before,
      step,
      outcome,
    ),
    ...containerFields(before, step, outcome),
  };
  return deepEqual(before, after) ? before : { ...after, timestamp: timestampOf(wallMs) };
}

/** True if the task is starting without errors, so that no control loop waits for this status. */
export function isIntermediate(status: TaskStatus, desiredState: TaskState): boolean {
  const { state, err } = status;
  return state < Math.min(desiredState, TaskState.RUNNING) && err === "" && !awaitsHealth(status);
}

function applyOutcome(before: TaskStatus, step: Step, outcome: StepOutcome): TaskStatus {
  const warnings = (outcome.warnings ?? []).concat(outcome.stopError ?? []);
  switch (outcome.kind) {
    case "done": {
      const state = stateAfter(before.state, step);
      const note = step.do === "restart" ? restartNoteIn(before) : undefined;
      if (state === before.state && note === undefined) return before;
      const err = note ?? warnings.join("; ");
      return { ...before, state, message: MESSAGES.get(state) ?? "", err };
    }
    case "postponed":
      // Another error would send traffic to the stopped container again.
      if (hasStopped(before) && outcome.error !== "") return before;
      return { ...before, err: withoutMountData(outcome.error) };
    case "failed": {
      const hasStarted = before.state >= TaskState.STARTING;
      const state = hasStarted ? TaskState.FAILED : TaskState.REJECTED;
      return { ...before, state, err: [withoutMountData(outcome.error), ...warnings].join("; ") };
    }
    default:
      return unreachable(outcome);
  }
}

/** An engine quotes a volume's mount options, which may hold a password. Viewers see task errors. */
function withoutMountData(error: string): string {
  return error.replace(/, data: .*: /, ", data: hidden: ");
}

function stateAfter(state: TaskState, step: Step): TaskState {
  switch (step.do) {
    case "nothing":
    case "reload":
      return state;
    case "enter":
      return step.state;
    case "prepare":
      return TaskState.READY;
    case "start":
    case "restart":
      return TaskState.RUNNING;
    case "wait":
      return TaskState.COMPLETE;
    case "shutDown":
      return TaskState.SHUTDOWN;
    default:
      return unreachable(step);
  }
}

/** The status includes the container only from `starting` on, because it may not exist earlier. */
function containerFields(
  before: TaskStatus,
  step: Step,
  outcome: StepOutcome,
): Pick<TaskStatus, "container" | "portStatus"> {
  const hasStarted =
    before.state >= TaskState.STARTING || stateAfter(before.state, step) > TaskState.READY;
  return {
    container: (hasStarted ? outcome.container : outcome.prepared) ?? before.container,
    portStatus: (hasStarted ? outcome.ports : undefined) ?? before.portStatus,
  };
}
