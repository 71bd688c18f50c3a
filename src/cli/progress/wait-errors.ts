import { hasDataAdvice } from "../../model/status/stored-texts.ts";
import { ExitError } from "../exit.ts";
import { describeDownNodes } from "./assess.ts";
import type { Observation } from "./stall-detector.ts";
import { describeCauses, lastFailure } from "./task-failure.ts";

export function stalledError(
  { service, tasks, assessment }: Observation,
  limitMs: number,
  waitFlag: string | undefined,
  undoCommand: string | undefined,
): ExitError {
  const { done, wanted, isJob } = assessment;
  const down = describeDownNodes(assessment);
  const name = service.Spec.Name ?? service.ID;
  const count =
    wanted === undefined
      ? "no tasks were created: does a node meet the constraints?"
      : `${done} out of ${wanted} tasks ${isJob ? "complete" : "running"}`;
  const failure = lastFailure(tasks);
  const hasOutput = failure !== undefined && failure.Status.State !== "rejected";
  return new ExitError(
    [
      `service ${name} has made no progress for ${limitMs / 1000}s: ${count}`,
      ...(down === undefined ? [] : [`A task is waiting for its node: ${down}`]),
      ...describeCauses(tasks, service.Spec.Labels),
      `The change stays in effect.${waitFlag ? ` Use --${waitFlag} to wait longer.` : ""}`,
      "Find the cause, then correct the service:",
      `  skein explain ${name}`,
      ...(hasOutput ? [`  skein service logs ${name}`] : []),
      `  skein service update [OPTIONS] ${name}`,
      ...(undoCommand && service.PreviousSpec
        ? ["Or return to the previous version:", `  ${undoCommand}`]
        : []),
    ].join("\n"),
  );
}

export function pausedError(
  { service, tasks }: Observation,
  undoCommand: string | undefined,
): ExitError {
  const name = service.Spec.Name ?? service.ID;
  const { State: state, Message: message = "" } = service.UpdateStatus ?? {};
  const isUpdate = state === "paused";
  const headline = `service ${isUpdate ? "update" : "rollback"} paused: ${message}`;
  const causes = describeCauses(tasks, service.Spec.Labels);
  if (causes.length === 0 || hasDataAdvice(message))
    return new ExitError([headline, ...causes].join("\n"));
  const undo = undoCommand ?? (isUpdate ? `skein service rollback ${name}` : undefined);
  return new ExitError(
    [
      headline,
      ...causes,
      `Read the output, then ${undo ? "return to the previous version" : "correct the service"}:`,
      `  skein service logs ${name}`,
      `  ${undo ?? `skein service update [OPTIONS] ${name}`}`,
    ].join("\n"),
  );
}
