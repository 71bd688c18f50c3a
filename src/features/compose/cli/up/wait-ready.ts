import { messageOf } from "../../../../base/errors.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import { lastOutput } from "../../../../cli/logs/last-output.ts";
import { EXIT, ExitError, exitCodeOf } from "../../../../cli/exit.ts";
import { pollPauseMs } from "../../../../cli/progress/poll.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { describeCauses, hasFailed } from "../../../../cli/progress/task-failure.ts";
import { waitForService, type WaitOptions } from "../../../../cli/progress/wait.ts";
import { checkImageVolumes } from "./unnamed-volumes.ts";
import { hasExited } from "./service-state.ts";
import { canaryOf } from "../../../../cli/engine-api/service.ts";
import { failureIn } from "../../../../model/status/stored-texts.ts";
import { LABELS } from "../../../../model/labels/table.ts";

/** Enough for a stack trace and the message above it. */
const OUTPUT_LINES = 50;
/** Failures per replica after which a service is given up, unless waiting may help. */
const MAX_FAILURES = 3;

const MISSING_IMAGE =
  "If only one host has the image, add build: to the service, or use the name that skein image push prints";

export const EXITED = "exited with code 0";

export interface ReadyOptions extends Omit<WaitOptions, "quiet" | "isDone"> {
  readonly onProgress: (observation: Observation) => void;
  /** True if the service may crash only because another one is still initializing. */
  readonly mayRecover: () => boolean;
  /** Ends the wait at a ready canary, also if it would be promoted automatically. */
  readonly promotes: boolean;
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
  const isDone = (observation: Observation): boolean => {
    last = observation;
    if (hasExited(observation)) return true;
    failures.record(observation);
    const { service, tasks, assessment } = observation;
    const isPaused = service.UpdateStatus?.State === "paused";
    const isScript = LABELS.composeScript.isSet(service.Spec.Labels);
    const isOver = tasks.length > 0 && tasks.every((task) => task.DesiredState === "shutdown");
    const hasEnded = isPaused && (assessment.isJob || (isScript && isOver));
    if (hasEnded || failures.isHopeless(observation, options.mayRecover())) {
      const outcome = hasEnded
        ? "failed, and is not restarted: it has no restart key"
        : "keeps failing";
      const headline = assessment.isJob ? `job ${name} failed` : `service ${name} ${outcome}`;
      const causes = describeCauses(tasks);
      const advice = causes.some((cause) => failureIn(cause) === "missingImage")
        ? [MISSING_IMAGE]
        : [];
      throw new ExitError([headline, ...causes, ...advice].join("\n"));
    }
    options.onProgress(observation);
    // The wait may continue for minutes, so the cause is shown at once.
    if (failures.crashCount > 0 && !assessment.isJob && !isPaused) {
      firstOutput ??= outputOf(context, observation).then(
        (lines) => context.stderr.write(lines.map((line) => `${line}\n`).join("")),
        () => undefined, // The wait reports an interruption.
      );
    }
    return options.promotes && canaryOf(service.UpdateStatus) === "ready";
  };
  try {
    await waitForService(context, name, { ...options, quiet: true, isDone, pauseMs: pollPauseMs });
    if (!last) return "scheduled"; // Only the wait for a scheduled job ends without a look at its tasks.
    const state = finalState(name, last);
    if (options.isStable !== true) await checkImageVolumes(context, last);
    return state;
  } catch (error) {
    if (exitCodeOf(error) === EXIT.interrupted || !last) throw error;
    const lines = [messageOf(error), ...(await outputOf(context, last))];
    throw new ExitError(lines.join("\n"), EXIT.failed, { cause: error });
  } finally {
    await firstOutput;
  }
}

/** Counts the tasks that fail during a wait. The manager retains only the last few. */
class TaskFailures {
  #earlierIds: ReadonlySet<string> | undefined;
  readonly #crashedIds = new Set<string>();
  readonly #rejectedIds = new Set<string>();

  get crashCount(): number {
    return this.#crashedIds.size;
  }

  record({ tasks }: Observation): void {
    const failed = tasks.filter(hasFailed);
    this.#earlierIds ??= new Set(failed.map(({ ID: id }) => id));
    for (const { ID: id, Status: status } of failed) {
      if (this.#earlierIds.has(id)) continue;
      (status.State === "rejected" ? this.#rejectedIds : this.#crashedIds).add(id);
    }
  }

  /** A node rejects a task for reasons that no other service changes, such as a missing image. */
  isHopeless({ assessment }: Observation, mayRecover: boolean): boolean {
    const count = this.#rejectedIds.size + (mayRecover ? 0 : this.#crashedIds.size);
    return !assessment.converged && count >= MAX_FAILURES * (assessment.wanted ?? 1);
  }
}

async function outputOf(
  context: CommandContext,
  { service }: Observation,
): Promise<readonly string[]> {
  const output = await lastOutput(context, "service", service.ID, OUTPUT_LINES);
  if (!output) return [];
  return [
    `Last output of ${service.Spec.Name ?? service.ID}:`,
    ...output.Lines.map((line) => `  ${line}`),
  ];
}

function finalState(name: string, observation: Observation): string {
  if (hasExited(observation)) return EXITED;
  const message = observation.service.UpdateStatus?.Message ?? "";
  if (canaryOf(observation.service.UpdateStatus) === "ready") return message;
  const { converged, isJob } = observation.assessment;
  // An update with `failure_action: continue` completes although its tasks fail.
  if (!converged) {
    throw new ExitError(
      [`service ${name} is not ready`, ...describeCauses(observation.tasks)].join("\n"),
    );
  }
  return isJob ? "completed" : "ready";
}
