import { must } from "../../../base/assert.ts";
import { ignoreNotFound, messageOf } from "../../../base/errors.ts";
import type { CommandContext } from "../../command.ts";
import { lastOutput } from "../../commands/service/last-output.ts";
import type { Service } from "../../engine-api/service.ts";
import { EXIT, ExitError, exitCodeOf } from "../../exit.ts";
import type { Observation } from "../../progress/stall-detector.ts";
import { describeCauses, isCurrent } from "../../progress/task-failure.ts";
import { observe, waitForService, type WaitOptions } from "../../progress/wait.ts";
import {
  applyChange,
  planService,
  type ResolveImage,
  type ServiceChange,
} from "../deploy/service-change.ts";
import type { PreparedStack } from "../deploy/stack-objects.ts";
import { removeServices } from "../remove-stack.ts";
import { isJobService } from "./project-services.ts";
import { hasExited, needsRetry } from "./service-state.ts";

/** Enough for a stack trace and the message above it. */
const OUTPUT_LINES = 50;

export const EXITED = "exited with code 0";

export interface DeployRequest {
  readonly key: string;
  /** Replace the tasks even if the spec is unchanged. */
  readonly force: boolean;
  readonly resolveImage: ResolveImage;
  readonly withRegistryAuth: boolean;
  readonly say: (text: string) => void;
}

/** Creates, updates or restarts one service. Returns it if it was left as it is. */
export async function deployService(
  context: CommandContext,
  prepared: PreparedStack,
  { key, force, resolveImage, withRegistryAuth, say }: DeployRequest,
): Promise<Service | undefined> {
  const { client } = context;
  const { stack } = prepared.stackContext;
  const isKnown = prepared.existing.some(({ Spec: spec }) => spec.Name === `${stack}_${key}`);
  // The service may have changed while it waited for its dependencies.
  const before = isKnown
    ? await observe(client, `${stack}_${key}`).catch(ignoreNotFound)
    : undefined;
  const change = await planService(context, prepared, key, {
    current: before?.service,
    resolveImage,
  });
  if (!before) {
    say("creating");
    await applyChange(context, change);
    return undefined;
  }
  const { service } = before;
  const restarts = force || (change.isSame && needsRetry(before));
  if (change.isSame && !restarts) {
    // Any update would run a job again.
    if (withRegistryAuth && !isJobService(service)) await applyChange(context, change);
    return service;
  }
  say(change.isSame ? "restarting" : "updating");
  if (isJobService(service) && before.tasks.some(isCurrent)) {
    // An update would start the next run while this one is still stopping.
    await removeServices(context, stack, [service]);
    await applyChange(context, { ...change, current: undefined });
  } else await applyChange(context, restarts ? forced(change) : change);
  return undefined;
}

function forced(change: ServiceChange): ServiceChange {
  const { TaskTemplate: task } = change.spec;
  const ForceUpdate = Number(task.ForceUpdate ?? 0) + 1;
  return { ...change, spec: { ...change.spec, TaskTemplate: { ...task, ForceUpdate } } };
}

/** Waits until a service is ready or has finished, and returns that state. Errors quote its output. */
export async function waitUntilReady(
  context: CommandContext,
  name: string,
  options: Omit<WaitOptions, "quiet" | "isDone">,
  onProgress: (observation: Observation) => void,
): Promise<string> {
  let last: Observation | undefined;
  const isDone = (observation: Observation): boolean => {
    last = observation;
    const { service, tasks, assessment } = observation;
    if (assessment.isJob && service.UpdateStatus?.State === "paused") {
      throw new ExitError([`job ${name} failed`, ...describeCauses(tasks)].join("\n"));
    }
    if (hasExited(observation)) return true;
    onProgress(observation);
    return false;
  };
  try {
    await waitForService(context, name, { ...options, quiet: true, isDone });
    return finalState(name, must(last, "the wait has observed the service"));
  } catch (error) {
    if (exitCodeOf(error) === EXIT.interrupted || !last) throw error;
    const output = await lastOutput(context, "service", last.service.ID, OUTPUT_LINES);
    const lines = output
      ? [`Last output of ${name}:`, ...output.Lines.map((line) => `  ${line}`)]
      : [];
    throw new ExitError([messageOf(error), ...lines].join("\n"), EXIT.failed, { cause: error });
  }
}

function finalState(name: string, observation: Observation): string {
  if (hasExited(observation)) return EXITED;
  const { converged, isJob } = observation.assessment;
  // An update with `failure_action: continue` completes although its tasks fail.
  if (!converged) {
    throw new ExitError(
      [`service ${name} is not ready`, ...describeCauses(observation.tasks)].join("\n"),
    );
  }
  return isJob ? "completed" : "ready";
}
