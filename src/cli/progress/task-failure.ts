import { ENDED_STATES, type Task } from "../engine-api/task.ts";
import type { Labels } from "../engine-api/common.ts";
import { LABELS } from "../../model/labels/table.ts";
import { timeOrder } from "../format/ago.ts";
import { isHealthOverdue, troubleIn, isPoolWait } from "../../model/status/stored-texts.ts";

/** Only the tasks of a job are meant to exit, so for other tasks exit code 0 is a failure too. */
export function hasFailed({ Status: { State: state }, JobIteration: job }: Task): boolean {
  return state === "failed" || state === "rejected" || (state === "complete" && job === undefined);
}

export function lastFailure(tasks: readonly Task[]): Task | undefined {
  const endOf = (task: Task): string => task.Status.Timestamp ?? task.CreatedAt;
  return tasks.filter(hasFailed).sort((a, b) => timeOrder(endOf(b), endOf(a)))[0];
}

/** `labels` are those of the task's service. */
export function describeFailure({ Status: status, Spec: spec }: Task, labels?: Labels): string {
  if (status.State === "complete") {
    const restarts = (spec.RestartPolicy?.Condition ?? "any") === "any";
    const remedy = LABELS.composeService.isSet(labels)
      ? `set ${restarts ? 'restart: "no" or ' : ""}deploy.mode: replicated-job`
      : "use --mode replicated-job";
    return `A task exited with code 0. A service needs a command that keeps running; to run a command once, ${remedy}.`;
  }
  const code = status.ContainerStatus?.ExitCode ?? 0;
  const outcome = code > 0 ? `exited with code ${code}` : "failed";
  return `A task ${outcome}: ${status.Err ?? status.State}`;
}

/** Lists the distinct errors of waiting tasks, then the most recent failure. */
export function describeCauses(tasks: readonly Task[], labels?: Labels): readonly string[] {
  const errors = new Set(tasks.filter(isBlocked).map(({ Status: status }) => status.Err));
  const failure = lastFailure(tasks);
  return [
    ...[...errors].slice(0, MAX_CAUSES).map((error = "") => `A task is waiting: ${error}`),
    ...(failure ? [describeFailure(failure, labels)] : []),
  ];
}

const MAX_CAUSES = 3;

/** True if the task should run and has not ended. */
export function isCurrent({ DesiredState: desired, Status: status }: Task): boolean {
  return desired !== "shutdown" && desired !== "remove" && !ENDED_STATES.includes(status.State);
}

/** True if the task waits for a node or an address that is not available, or for a failing health check. */
export function isBlocked(task: Task): boolean {
  const { State: state, Err: error = "" } = task.Status;
  return (
    isCurrent(task) &&
    error !== "" &&
    !isPoolWait(error) &&
    (state === "new" ||
      state === "pending" ||
      isHealthOverdue(error) ||
      troubleIn(error) === "unhealthy")
  );
}
