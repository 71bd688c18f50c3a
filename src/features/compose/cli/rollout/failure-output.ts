import { messageOf } from "../../../../base/errors.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import { EXIT, ExitError, exitCodeOf } from "../../../../cli/exit.ts";
import { lastOutput } from "../../../../cli/logs/last-output.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { describeCauses } from "../../../../cli/progress/task-failure.ts";
import {
  hasRefusedPage,
  hasUnavailablePage,
  taskFailureIn,
  withPlainCause,
} from "../../../../model/status/stored-texts.ts";
import { tasksOf } from "../project/containers.ts";

/** Enough for a stack trace and the message above it. */
const OUTPUT_LINES = 50;

const PROBE_ADVICE =
  "If that page is intended, name another with x-skein: { probe: /PATH }, or turn the check off with probe: off";
const MAINTENANCE_ADVICE = "For a maintenance page, run 'skein stop SERVICE' instead";

/** Quotes the task that has ended the update, or else the service's last failed one. */
export async function failureOutput(
  context: CommandContext,
  { service, tasks }: Observation,
): Promise<readonly string[]> {
  const taskId = taskFailureIn(service.UpdateStatus?.Message)?.taskId;
  const named = taskId ? await lastOutput(context, "anyTask", taskId, OUTPUT_LINES) : undefined;
  const isReplaced = taskId !== undefined && tasks.every(({ ID: id }) => id !== taskId);
  const output =
    named ??
    (isReplaced ? undefined : await lastOutput(context, "service", service.ID, OUTPUT_LINES));
  // After a rollback, no other line names the exit code.
  const all = isReplaced ? await tasksOf(context, service.ID).catch(() => []) : [];
  const causes = describeCauses(
    all.filter(({ ID: id }) => id === taskId),
    service.Spec.Labels,
  );
  if (!output) return causes;
  return [
    ...causes,
    `Last output of ${service.Spec.Name ?? service.ID}:`,
    ...output.Lines.map((line) => `  ${line}`),
  ];
}

export async function withOutput(
  context: CommandContext,
  error: unknown,
  last: Observation | undefined,
): Promise<unknown> {
  if (exitCodeOf(error) === EXIT.interrupted || !last) return error;
  const message = withPlainCause(messageOf(error));
  const advice = [
    ...(hasRefusedPage(message) ? [PROBE_ADVICE] : []),
    ...(hasUnavailablePage(message) ? [MAINTENANCE_ADVICE] : []),
  ];
  const lines = [message, ...(await failureOutput(context, last)), ...advice];
  return new ExitError(lines.join("\n"), EXIT.failed, { cause: error });
}
