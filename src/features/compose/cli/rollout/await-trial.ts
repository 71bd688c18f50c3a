import type { StackObserver } from "../project/stack-observer.ts";
import type { ProjectPlan } from "../project/plan-project.ts";
import { ExitError } from "../../../../cli/exit.ts";
import type { Trial, ProjectRecord } from "../../../../model/generated/types.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { HeldProject } from "../project/held-project.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { readProjectRecord } from "../project/project-client.ts";
import { poll } from "../../../../cli/progress/poll.ts";
import { isOpenTrial, TRIAL_MS } from "../../../../model/projects/trials.ts";
import { writeLines, escapeForTerminal } from "../../../../cli/format/terminal-text.ts";
import { durationText } from "../../../../model/duration-text.ts";
import { messageOf } from "../../../../base/errors.ts";
import { RETURNED } from "./trial-watch.ts";

const POLL_MS = 250;
/**
 * How long to wait beyond the update limit, at which the leader decides unless there is an outage.
 * Also limits the wait for a rollback.
 */
const VERDICT_MS = 60_000;
/** How long to wait for a verdict after a step has failed: its update may pause just before the leader decides. */
const LATE_VERDICT_MS = 3000;
const CONTINUES = "The cluster continues the release's trial. 'skein status' shows its sites.";
const ENDED = "Another command has ended the release's trial, so nothing is rolled back.";

export interface TrialScope {
  readonly observer: StackObserver;
  readonly plan: ProjectPlan;
  /** The end of `--wait-timeout`, in monotonic time. */
  readonly deadlineMs: number;
}

/** The error of a release that has failed its trial. */
export class TrialError extends ExitError {
  readonly lines: readonly string[];
  readonly needsData: boolean;

  constructor(lines: readonly string[], { needsData }: Pick<Trial, "needsData">) {
    super(lines.join("\n"));
    this.lines = lines;
    this.needsData = needsData;
  }
}

/**
 * Waits while a site answers worse than before the release, or with `isWhole` until the trial ends.
 * Returns the trial if it continues.
 */
export async function awaitTrial(
  context: CommandContext,
  held: Pick<HeldProject, "trial" | "askPages">,
  deployment: TrialScope,
  isWhole: boolean,
): Promise<Trial | undefined> {
  if (!held.trial) return undefined;
  const { clock, stdout } = context;
  const limitsMs = deployment.plan.steps.map(({ change }) =>
    LABELS.updateLimit.read(change.spec.Labels),
  );
  const printed = new Set<string>();
  let [isAsked, goodMs] = [false, clock.monotonicMs()];
  const read = async (): Promise<Pick<ProjectRecord, "trial">> => {
    if (isAsked) return (await readProjectRecord(context.client, deployment.observer.stack)) ?? {};
    isAsked = true;
    return { trial: await held.askPages() };
  };
  const { trial } = await poll(
    context,
    { intervalMs: POLL_MS, interrupted: CONTINUES },
    read,
    ({ trial: each }) => {
      if (!isOpenTrial(each)) return true;
      const nowMs = clock.monotonicMs();
      if (each.problem === "") goodMs = nowMs;
      if (nowMs >= Math.min(deployment.deadlineMs, goodMs + Math.max(0, ...limitsMs) + VERDICT_MS))
        return true;
      if (each.problem === "" && !isWhole) return true;
      const line = each.problem
        ? `Waiting, because ${each.problem}`
        : `Watching the sites for ${trialLength(each)}`;
      if (!printed.has(line)) writeLines(stdout, [line]);
      printed.add(line);
      return false;
    },
  );
  if (trial?.phase === "failed")
    throw new TrialError(await afterReturn(context, deployment, trial), trial);
  if (!trial?.problem) return isOpenTrial(trial) ? trial : undefined;
  const outlook = isOpenTrial(trial) ? CONTINUES : ENDED;
  throw new ExitError(
    `${escapeForTerminal(context.stderr, trial.problem)}, although it worked before\n${outlook}`,
  );
}

export function trialLength({ monitorMs }: Trial): string {
  return durationText(monitorMs || TRIAL_MS);
}

/** Adds the verdict to the error of a step. */
export async function withVerdict(
  context: CommandContext,
  held: HeldProject,
  deployment: TrialScope,
  error: unknown,
): Promise<unknown> {
  if (context.interrupt.aborted || error instanceof TrialError) return error;
  const deadlineMs = context.clock.monotonicMs() + LATE_VERDICT_MS;
  const verdict = await awaitTrial(context, held, { ...deployment, deadlineMs }, false).catch(
    (each: unknown) => each,
  );
  if (!(verdict instanceof TrialError)) return error;
  const message = messageOf(error);
  // Two lines name only the failure and what was rolled back, which the step's error does too.
  if (verdict.lines.length === 2 && message.includes(RETURNED)) return error;
  // A paused update, and the refusal of a later step, repeat a line of the verdict.
  const added = verdict.lines.filter(
    (line) => !message.includes(line.replace(/^\S+ stays new: /, "")),
  );
  return new TrialError([message, ...added], verdict);
}

/** Waits until the returned services run again, and returns the verdict. */
async function afterReturn(
  context: CommandContext,
  { observer }: TrialScope,
  { returned, verdict }: Trial,
): Promise<readonly string[]> {
  const endMs = context.clock.monotonicMs() + VERDICT_MS;
  const lines = escapeForTerminal(context.stderr, verdict);
  const options = { intervalMs: POLL_MS, interrupted: lines.join("\n") };
  await poll(
    context,
    options,
    () => observer.all(),
    (all) =>
      context.clock.monotonicMs() >= endMs ||
      returned.every((name) => all.get(name)?.assessment.converged !== false),
  );
  return lines;
}
