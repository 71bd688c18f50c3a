import { errorCodeOf, messageOf } from "../../../../base/errors.ts";
import { listNames } from "../../../../base/text.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { EXIT, ExitError } from "../../../../cli/exit.ts";
import { escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import { awaitsPoint, hasSucceeded } from "../../../../model/projects/releases.ts";
import { wantsPool } from "../../../../model/task/history.ts";
import { projectData } from "../../json/project-json.ts";
import type { ProjectPlan, Step } from "../project/plan-project.ts";
import { writtenBy } from "../project/claims.ts";
import type { HeldProject } from "../project/held-project.ts";
import { projectPath } from "../project/project-client.ts";
import type { Observation } from "../../../../cli/progress/stall-detector.ts";
import { pullFailureIn, taskFailureIn } from "../../../../model/status/stored-texts.ts";
import { tasksOf } from "../project/containers.ts";

const UNSTARTED = ["new", "pending", "assigned", "accepted", "preparing", "ready", "rejected"];

interface PointOptions {
  readonly stack: string;
  readonly plan: ProjectPlan;
  readonly removed: readonly Service[];
  /** A rollback may be the repair of an outage, so it continues without a point. */
  readonly isRollback: boolean;
}

/** Has the leader keep the project's present data. Returns false if there is no point. */
export async function takePoint(
  context: CommandContext,
  { stack, plan, removed, isRollback }: PointOptions,
): Promise<boolean> {
  const specs = [
    ...plan.steps.map(({ change }) => change.spec),
    ...[...plan.observed.values()].map(({ service }) => service.Spec),
  ];
  if (!specs.some(({ Labels: labels = {} }) => wantsPool(labels))) return false;
  return requestPoint(
    context,
    stack,
    { rollback: isRollback },
    !isRollback && touchesData(plan, removed),
  );
}

/** Precedes a use of unreleased code or files by a command that records no release. A failure is only a warning. */
export async function takeEarlyPoint(
  context: CommandContext,
  held: HeldProject,
  stack: string,
): Promise<void> {
  if (held.point !== undefined || held.releases.length === 0) return;
  held.point = "early";
  await requestPoint(context, stack, { early: true }, false);
}

export async function requestPoint(
  { client, stdout, stderr, interrupt }: CommandContext,
  stack: string,
  query: Readonly<Record<string, boolean>>,
  isRequired: boolean,
): Promise<boolean> {
  try {
    const answer = await client.post<unknown>(`${projectPath(stack)}/point`, {}, { query });
    const { point, warnings } = escapeForTerminal(stderr, projectData.read(answer, ""));
    for (const warning of warnings) stderr.write(`WARNING: ${warning}\n`);
    if (point) stdout.write(`Took a point of ${listNames(point.names)}\n`);
    return point !== undefined;
  } catch (error) {
    if (interrupt.aborted) throw error;
    if (isUnknownRoute(error)) return false;
    const message = `cannot take a point of the data: ${messageOf(error)}`;
    if (isRequired)
      refuse(
        `${message}\nNo service was changed. To deploy without a way back for the data, add --no-point. For one service without data, run "skein up --no-deps SERVICE"`,
      );
    stderr.write(`WARNING: ${escapeForTerminal(stderr, message)}\n`);
    return false;
  }
}

/** An older daemon takes it for a request to the engine, which only an admin may make. */
export function isUnknownRoute(error: unknown): boolean {
  return ["notFound", "permissionDenied"].includes(errorCodeOf(error));
}

/** True if the release runs a job, or changes a service that writes to a volume or path. */
function touchesData({ steps }: ProjectPlan, removed: readonly Service[]): boolean {
  const changed = steps.filter(({ action }) => action !== "keep");
  const specs = [
    ...changed.flatMap(({ change }) => [change.spec, change.current?.Spec]),
    ...removed.map(({ Spec: spec }) => spec),
  ];
  const mounts = specs.flatMap((spec) => spec?.TaskTemplate.ContainerSpec?.Mounts ?? []);
  return changed.some(({ kind }) => kind === "job") || mounts.flatMap(writtenBy).length > 0;
}

/** A rollout has failed before any of its containers started. */
export class UnstartedError extends ExitError {}

/**
 * True if a container of the step may have run. After a rollback, the observed tasks are the old
 * ones, so it reads the task that caused it.
 */
export async function mayHaveStarted(
  context: CommandContext,
  { action, isUnverified, before }: Step,
  { service, tasks }: Observation,
): Promise<boolean> {
  if (action === "keep" && !isUnverified) return false;
  const oldIds = action === "keep" ? [] : (before?.tasks ?? []).map(({ ID: id }) => id);
  const { State: state = "", Message: message = "" } = service.UpdateStatus ?? {};
  if (!state.startsWith("rollback"))
    return tasks.some(
      ({ ID: id, Status: status }) => !oldIds.includes(id) && !UNSTARTED.includes(status.State),
    );
  if (pullFailureIn(message) !== undefined) return false;
  const { taskId } = taskFailureIn(message) ?? {};
  const failed = (await tasksOf(context, service.ID)).find(({ ID: id }) => id === taskId);
  return failed?.Status.State !== "rejected";
}

/** Names `rollback --data` in the error of a failed release, if that command would work. */
export function withUndoAdvice(
  { program }: CommandContext,
  { releases }: HeldProject,
  hasPoint: boolean,
  error: unknown,
): unknown {
  const good = releases.findLast(hasSucceeded);
  if (!good || !(error instanceof ExitError) || error.exitCode !== EXIT.failed) return error;
  if (awaitsPoint(good) && !(hasPoint && good === releases.at(-1))) return error;
  const advice = `If a migration has damaged the data, '${program} rollback --data' returns to release ${good.number} and its data`;
  return new ExitError(`${error.message}\n${advice}`, EXIT.failed, { cause: error });
}
