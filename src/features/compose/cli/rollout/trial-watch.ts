import type { CommandContext } from "../../../../cli/command.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { ExitError } from "../../../../cli/exit.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import type { WaitOptions } from "../../../../cli/progress/wait.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { taskFailureIn } from "../../../../model/status/stored-texts.ts";
import { readinessIn } from "../../../../model/task/readiness.ts";
import { mayBeMigrating } from "../project/service-state.ts";

/** The leader decides at the update limit, unless a dependency is away. */
const VERDICT_MS = 60_000;

export const RETURNED = "was rolled back, and its old version runs";

/** True if the leader has given up the update, so that the observed tasks are the old ones. */
export function isRolledBack(
  { service }: Observation,
  { unchanged }: Pick<WaitOptions, "unchanged">,
): boolean {
  const { State: state = "", Message: message } = service.UpdateStatus ?? {};
  const isByDefault = service.Spec.UpdateConfig?.FailureAction !== "rollback";
  return !unchanged && isByDefault && state.startsWith("rollback") && !!taskFailureIn(message);
}

/** Throws once the old version runs again. */
export function checkReturned(name: string, { service, assessment }: Observation): void {
  const { State: state, Message: message } = service.UpdateStatus ?? {};
  if (state !== "rollback_completed" || !assessment.converged) return;
  const cause = taskFailureIn(message)?.cause ?? "";
  throw new ExitError(`service ${name} ${RETURNED}: ${cause}`);
}

/** Throws if an earlier command's update still waits for its task to answer. */
export function checkLate(name: string, { service, tasks }: Observation): void {
  const { State: state, Message: message = "" } = service.UpdateStatus ?? {};
  const isLate = (task: Task): boolean =>
    task.Status.State === "running" && readinessIn(task.Labels).isLate === true;
  if (state === "paused" && tasks.some((task) => isLate(task) || mayBeMigrating(task)))
    throw new ExitError(`service ${name} has not answered yet: ${message}`);
}

/** Returns a function that throws once a task has waited for its answers well beyond the update limit. */
export function overdueCheck(
  { clock, program }: CommandContext,
  name: string,
): (observation: Observation) => void {
  const seenMs = new Map<string, number>();
  return ({ service, tasks }) => {
    const limitMs = LABELS.updateLimit.read(service.Spec.Labels) + VERDICT_MS;
    for (const { ID: id, Status: status, Labels: labels } of tasks) {
      if (status.State !== "starting" || !status.Err || !LABELS.readiness.isSet(labels)) continue;
      const sinceMs = seenMs.get(id) ?? clock.monotonicMs();
      seenMs.set(id, sinceMs);
      if (clock.monotonicMs() - sinceMs > limitMs)
        throw new ExitError(
          `service ${name} is not ready: ${status.Err}\nThe update continues. A service that it needs may be away: run '${program} status'`,
        );
    }
  };
}
