import type { CommandContext } from "../../../../cli/command.ts";
import { ExitError } from "../../../../cli/exit.ts";
import { escapeControls } from "../../../../cli/format/terminal-text.ts";
import { MonitorPeriod } from "../../../../cli/progress/monitor-period.ts";
import { pollPauseMs } from "../../../../cli/progress/poll.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { describeCauses, hasFailed } from "../../../../cli/progress/task-failure.ts";
import { waitForService, type WaitOptions } from "../../../../cli/progress/wait.ts";
import { failureOutput, withOutput } from "./failure-output.ts";
import { checkReturned, isRolledBack, overdueCheck, checkLate } from "./trial-watch.ts";
import { checkImageVolumes } from "../project/unnamed-volumes.ts";
import { HealthWatch } from "./health-watch.ts";
import { alwaysRestarts, hasExited, hasPartlyExited } from "../project/service-state.ts";
import { canaryOf } from "../../../../cli/engine-api/service.ts";
import { closedPortsIn, failureIn } from "../../../../model/status/stored-texts.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { MAX_FAILURES } from "../../core/up/cutover-rules.ts";

const MISSING_IMAGE =
  "If only one host has the image, add build: to the service, or use the name that skein image push prints";

export const EXITED = "exited with code 0";

export interface ReadyOptions extends Omit<WaitOptions, "quiet" | "isDone"> {
  readonly observe: NonNullable<WaitOptions["observe"]>;
  readonly onProgress: (observation: Observation, isHealthy: boolean) => void;
  /** True if the service may crash only because another one is still initializing. */
  readonly mayRecover: () => boolean;
  /** Ends the wait at a ready canary, also if it would be promoted automatically. */
  readonly promotes: boolean;
  /** An answered probe replaces the monitor period, as a health check does. */
  readonly isQuick?: boolean | undefined;
}

/** Waits until a service is ready or has finished, and returns that state. Errors quote its output. */
export async function waitUntilReady(
  context: CommandContext,
  name: string,
  options: ReadyOptions,
): Promise<string> {
  const failures = new TaskFailures();
  let last: Observation | undefined;
  let firstOutput: Promise<void> | undefined;
  const health = new HealthWatch(context, options.isQuick === true);
  const hasSettled = partialExitTracker(context, options);
  const checkOverdue = overdueCheck(context, name);
  const observe = async (mustBeNew: boolean): Promise<Observation> => {
    const observation = await options.observe(mustBeNew);
    // Otherwise the wait ends at once.
    if (options.isStable !== true || observation.service.UpdateStatus?.State === "updating")
      await health.record(observation);
    return observation;
  };
  const isDone = (observation: Observation): boolean => {
    last = observation;
    if (isRolledBack(observation, options)) {
      options.onProgress(observation, false);
      checkReturned(name, observation);
      return false;
    }
    if (hasExited(observation) || hasSettled(observation)) return true;
    if (options.unchanged) checkLate(name, observation);
    if (options.timeout === undefined) checkOverdue(observation);
    failures.record(observation, options.mayRecover());
    checkFailures(name, observation, failures, options.undoCommand);
    const { service, assessment } = observation;
    const isPaused = service.UpdateStatus?.State === "paused";
    options.onProgress(observation, health.isHealthy(observation));
    // The wait may continue for minutes, so the cause is shown at once.
    if (failures.crashCount > 0 && !assessment.isJob && !isPaused) {
      firstOutput ??= failureOutput(context, observation).then(
        (lines) => context.stderr.write(lines.map((line) => `${line}\n`).join("")),
        () => undefined, // The wait reports an interruption.
      );
    }
    // After a crash, a passed check does not show that the service stays up.
    const isSuspect = failures.crashCount > 0 || (!!options.unchanged && options.isStable !== true);
    if (health.isReady && !isSuspect) return true;
    return options.promotes && canaryOf(service.UpdateStatus) === "ready";
  };
  try {
    const polling = { quiet: true, observe, isDone, pauseMs: pollPauseMs };
    await waitForService(context, name, { ...options, ...polling });
    if (!last) return "scheduled"; // Only the wait for a scheduled job ends without a look at its tasks.
    const state = finalState(name, last);
    if (options.isStable !== true) await checkImageVolumes(context, last);
    if (!options.unchanged) warnOfClosedPorts(context, name, last);
    return state;
  } catch (error) {
    throw await withOutput(context, error, last);
  } finally {
    await firstOutput;
  }
}

function warnOfClosedPorts({ stderr }: CommandContext, name: string, { tasks }: Observation): void {
  const running = tasks.filter(({ Status: status }) => status.State === "running");
  for (const text of new Set(running.flatMap(({ Status: status }) => closedPortsIn(status.Err))))
    stderr.write(
      `WARNING: ${name}: ${escapeControls(text)}. If it is unused, remove it from ports\n`,
    );
}

/** Returns a function that tells if some replicas have finished, and the others have lasted the monitor period. */
function partialExitTracker(
  { clock }: CommandContext,
  { unchanged }: ReadyOptions,
): (observation: Observation) => boolean {
  const monitor = new MonitorPeriod();
  return (observation) => {
    if (hasPartlyExited(observation))
      return !!unchanged || monitor.record(observation, clock.monotonicMs()) <= 0;
    monitor.reset();
    return false;
  };
}

/** Throws if the service will not become ready. */
function checkFailures(
  name: string,
  observation: Observation,
  failures: TaskFailures,
  undoCommand: string | undefined,
): void {
  const { service, tasks, assessment } = observation;
  const isScript = LABELS.composeScript.isSet(service.Spec.Labels);
  const isOver = tasks.length > 0 && tasks.every((task) => task.DesiredState === "shutdown");
  const isPaused = service.UpdateStatus?.State === "paused";
  const hasEnded = isPaused && (assessment.isJob || (isScript && isOver));
  if (!hasEnded && !failures.isHopeless(observation)) return;
  const outcome = hasEnded
    ? "failed, and is not restarted: it has no restart key"
    : "keeps failing";
  const headline = assessment.isJob ? `job ${name} failed` : `service ${name} ${outcome}`;
  const causes = describeCauses(tasks, service.Spec.Labels);
  const advice = causes.some((cause) => failureIn(cause) === "missingImage") ? [MISSING_IMAGE] : [];
  if (undoCommand && service.PreviousSpec && !assessment.isJob)
    advice.push(`To return to the previous version: ${undoCommand}`);
  throw new ExitError([headline, ...causes, ...advice].join("\n"));
}

/** Counts the tasks that fail during a wait. The manager retains only the last few. */
class TaskFailures {
  #earlierIds: ReadonlySet<string> | undefined;
  readonly #crashedIds = new Set<string>();
  readonly #rejectedIds = new Set<string>();
  /** Crashes up to the last time at which another service may have caused them. */
  #excusedCount = 0;

  get crashCount(): number {
    return this.#crashedIds.size;
  }

  record({ service, tasks }: Observation, mayRecover: boolean): void {
    const failed = tasks.filter(
      (task) => hasFailed(task) && (task.Status.State !== "complete" || alwaysRestarts(service)),
    );
    this.#earlierIds ??= new Set(failed.map(({ ID: id }) => id));
    for (const { ID: id, Status: status } of failed) {
      if (this.#earlierIds.has(id)) continue;
      (status.State === "rejected" ? this.#rejectedIds : this.#crashedIds).add(id);
    }
    if (mayRecover) this.#excusedCount = this.crashCount;
  }

  /** A node rejects a task for reasons that no other service changes, such as a missing image. */
  isHopeless({ assessment }: Observation): boolean {
    const count = this.#rejectedIds.size + this.crashCount - this.#excusedCount;
    const isComplete = assessment.isJob && assessment.converged;
    return !isComplete && count >= MAX_FAILURES * Math.max(1, assessment.wanted ?? 1);
  }
}

function finalState(name: string, observation: Observation): string {
  if (hasExited(observation)) return EXITED;
  const { done, wanted = 0 } = observation.assessment;
  if (hasPartlyExited(observation)) return `${done} of ${wanted} running, the rest ${EXITED}`;
  const message = observation.service.UpdateStatus?.Message ?? "";
  if (canaryOf(observation.service.UpdateStatus) === "ready") return message;
  const { converged, isJob } = observation.assessment;
  // An update with `failure_action: continue` completes although its tasks fail.
  if (!converged) {
    throw new ExitError(
      [
        `service ${name} is not ready`,
        ...describeCauses(observation.tasks, observation.service.Spec.Labels),
      ].join("\n"),
    );
  }
  return isJob ? "completed" : "ready";
}
