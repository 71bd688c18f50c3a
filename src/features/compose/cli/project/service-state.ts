import { canaryOf, type Service } from "../../../../cli/engine-api/service.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { describeDownNodes } from "../../../../cli/progress/assess.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { isCurrent, lastFailure } from "../../../../cli/progress/task-failure.ts";
import { HEALTH_GRACE_MS } from "../../core/up/cutover-rules.ts";
import { readinessIn } from "../../../../model/task/readiness.ts";

/** After a crash, an unchanged service is monitored like a changed one for this long. */
const RECENT_CRASH_MS = 60_000;

/**
 * Returns a function that tells if the condition `service_started` is met. A name resolves only once
 * its task is healthy, so dependents wait for that, but only briefly: its health may need a dependent.
 */
export function startTracker(): (observation: Observation, nowMs: number) => boolean {
  let startingMs: number | undefined;
  return ({ tasks, assessment }, nowMs) => {
    const hasTask = (...states: readonly string[]): boolean =>
      tasks.some(({ Status: status }) => states.includes(status.State));
    if (hasTask("starting")) startingMs ??= nowMs;
    const isLate = nowMs - (startingMs ?? nowMs) >= HEALTH_GRACE_MS;
    return (
      assessment.converged ||
      isLate ||
      hasTask("complete", "failed") ||
      (assessment.isJob && hasTask("running"))
    );
  };
}

/** True if a service that is not a job has finished its work with exit code 0, and is not restarted. */
export function hasExited(observation: Observation): boolean {
  const { tasks, assessment } = observation;
  if (assessment.converged || tasks.some(isCurrent)) return false;
  return exitedCount(observation) >= Math.max(1, assessment.wanted ?? 1);
}

/** True if some replicas have finished their work, all others run, and no update is left to do or has failed. */
export function hasPartlyExited(observation: Observation): boolean {
  const { service, assessment } = observation;
  const { done, wanted = 0, converged } = assessment;
  const isSettled = (service.UpdateStatus?.State ?? "completed") === "completed";
  return isSettled && !converged && done > 0 && done + exitedCount(observation) === wanted;
}

/** Counts the replicas that have exited with code 0, and are not restarted. */
function exitedCount({ service, tasks, assessment }: Observation): number {
  if (assessment.isJob || alwaysRestarts(service)) return 0;
  const slotOf = ({ Slot: slot, NodeID: node }: Task): unknown => slot ?? node;
  const live = new Set(tasks.filter(isCurrent).map(slotOf));
  const complete = tasks.filter(({ Status: status }) => status.State === "complete");
  return new Set(complete.map(slotOf).filter((slot) => !live.has(slot))).size;
}

/** True if a service with an unchanged spec will not become ready without new tasks. */
export function needsRetry(observation: Observation): boolean {
  const { service, tasks, assessment } = observation;
  const { converged, isJob, done, wanted = 0 } = assessment;
  const state = service.UpdateStatus?.State ?? "";
  if (hasExited(observation) && state === "updating") return true;
  // New tasks would also replace the replicas that still work.
  if (hasPartlyExited(observation)) return false;
  if (converged || state === "updating" || state === "rollback_started") return false;
  if (canaryOf(service.UpdateStatus) === "ready") return false;
  if (tasks.some(mayBeMigrating)) return false;
  const live = tasks.filter(isCurrent).length;
  if (isJob) return state === "paused" || (live === 0 && tasks.length > done);
  return (
    state.endsWith("paused") || (!alwaysRestarts(service) && tasks.length > live && live < wanted)
  );
}

/**
 * True for a task on trial that has not answered yet, and can write to a mount. Replacing it could
 * interrupt a migration.
 */
export function mayBeMigrating(task: Task): boolean {
  const writes = (task.Spec.ContainerSpec?.Mounts ?? []).some(
    (mount) => mount.ReadOnly !== true && mount.Type !== "tmpfs",
  );
  const { isTrial = false } = readinessIn(task.Labels);
  return isCurrent(task) && task.Status.State === "starting" && isTrial && writes;
}

/** True if a running task would not show that the service works: it may be between two crashes. */
export function isUnstable({ tasks, assessment }: Observation, wallMs: number): boolean {
  const crashedMs = Date.parse(lastFailure(tasks)?.Status.Timestamp ?? "");
  return !assessment.converged || wallMs - crashedMs < RECENT_CRASH_MS;
}

export function alwaysRestarts({ Spec: spec }: Pick<Service, "Spec">): boolean {
  return (spec.TaskTemplate.RestartPolicy?.Condition ?? "any") === "any";
}

/** States that can last: an image is pulled, a health check has not passed, a program works. */
const SLOW_STATES = ["preparing", "starting", "running"];

/** Returns undefined while there is nothing worth a line. */
export function describeProgress({ assessment }: Observation): string | undefined {
  const { done, wanted = 0, slots, isJob, converged } = assessment;
  const goal = isJob ? "complete" : "running";
  const [problem] = slots.flatMap(({ state, error, earlierError }) => {
    if (error !== undefined) return `${state}: ${error}`;
    return earlierError === undefined ? [] : `retrying after: ${earlierError}`;
  });
  const count = `${done} of ${wanted} ${goal}`;
  if (converged) return isJob ? undefined : count;
  const state = slots.find((slot) => SLOW_STATES.includes(slot.state))?.state;
  return (
    describeDownNodes(assessment) ?? problem?.replace(/\s+/g, " ") ?? (done > 0 ? count : state)
  );
}
