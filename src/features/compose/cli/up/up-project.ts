// `up` takes the lock, builds, decides, asks, acts and reports.

import type { CommandContext } from "../../../../cli/command.ts";
import type { Project } from "../files/read-project.ts";
import type { UpOptions } from "./up-options.ts";
import { awaitReturn, habitLines, reportAdopted } from "../adoption/adoption-end.ts";
import { type AppliedUp, applyUp, awaitProxy } from "./apply-up.ts";
import { reportProtection } from "../rollout/report-protection.ts";
import { reportRelease } from "../rollout/report-routes.ts";
import type { HeldProject } from "../project/held-project.ts";
import { type UpPlan, decideUp } from "./decide-up.ts";
import { refuseWindows, withLoginHint } from "./laptop-hints.ts";
import { withProject } from "../project/project-lock.ts";
import { nameCluster } from "./name-cluster.ts";
import { warnOfOlderCommit } from "./older-commit.ts";
import { resolveProject } from "./resolve-project.ts";
import { askUp } from "./ask-up.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";
import { existingVolumes } from "../project/project-volumes.ts";
import { planStack } from "../project/plan-stack.ts";
import { projectChanges } from "../project/plan-project.ts";
import { planUp } from "../rollout/plan-up.ts";
import { labelledNodes } from "../data/apply-paths.ts";
import { removalOf } from "../project/plan-removal.ts";
import type { Deployment } from "../rollout/deploy-release.ts";
import { reportFailedHooks } from "../project/report-hooks.ts";
import { reportUnsavedWrites } from "../rollout/redis-logs.ts";
import { reportOmissions } from "../rollout/report-omissions.ts";
import { reportRunningScripts } from "../rollout/report-scripts.ts";
import { reportSharedNodes } from "../rollout/report-shared-nodes.ts";
import { trialLength, TrialError } from "../rollout/await-trial.ts";
import { messageOf } from "../../../../base/errors.ts";
import { rollBack } from "../releases/roll-back.ts";
import { ExitError } from "../../../../cli/exit.ts";

const NO_RECORD =
  "The managers keep no record of projects, so this deployment has no lock and records no release: upgrade them to 0.3.0 or newer\n";

/** Deploys a project as a stack, in dependency order. Resolves when its services are ready. */
export async function upProject(
  context: CommandContext,
  written: Project,
  options: UpOptions,
): Promise<void> {
  if (options.plan) return withUpPlan(context, written, options, printPlan);
  let adoption: UpPlan["adoption"];
  let applied: AppliedUp;
  try {
    applied = await withUpPlan(context, written, options, (locked, held, plan) => {
      adoption = plan.adoption;
      return applyUp(locked, held, plan);
    });
    await reportServices(context, applied.deployment);
    if (!adoption) await awaitProxy(context, applied.plan);
  } catch (error) {
    if (adoption) throw await awaitReturn(context, adoption, error);
    throw options.yes ? error : await offerUndo(context, written.name, error);
  }
  const { plan, deployment, trial } = applied;
  if (plan.adoption) await reportAdopted(context, plan.adoption);
  const { steps } = deployment.plan;
  const endMs = options.timeout ? deployment.deadlineMs : Infinity;
  if (steps.some(({ pool }) => pool)) await reportProtection(context, written.name, endMs);
  await reportRelease(context, written.name, steps);
  if (trial && context.ask)
    context.stdout.write(
      `For up to ${trialLength(trial)} more, the cluster rolls the release back if it breaks a site.\n`,
    );
  if (plan.adoption) writeLines(context.stdout, habitLines(plan.adoption));
}

/**
 * On a terminal, starts `rollback --data` after a trial that only this can undo. That asks first.
 * Returns the error to report.
 */
async function offerUndo(context: CommandContext, name: string, error: unknown): Promise<unknown> {
  const { cause } = error instanceof Error ? error : {};
  const isStuck = cause instanceof TrialError && cause.needsData;
  if (!isStuck || !context.ask) return error;
  context.stderr.write(`${messageOf(error)}\n`);
  const options = {
    name,
    to: undefined,
    plan: false,
    withData: true,
    withRegistryAuth: false,
    timeout: undefined,
  };
  await withProject(context, name, { command: "rollback" }, (held, locked) =>
    rollBack(locked, held, options),
  );
  return new ExitError("The release has failed, and was undone");
}

/** The first steps of `up`. `act` gets the plan that the user has agreed to, while the project is locked. */
export async function withUpPlan<T>(
  context: CommandContext,
  written: Project,
  options: UpOptions,
  act: (locked: CommandContext, held: HeldProject, plan: UpPlan) => Promise<T>,
): Promise<T> {
  refuseWindows(context);
  try {
    return await withProject(
      context,
      written.name,
      { ...options, command: "up" },
      async (held, locked) => {
        if (options.run === undefined)
          await nameCluster(context, written.name, options.plan === true);
        if (!held.record) context.stderr.write(NO_RECORD);
        if (options.run === undefined) await warnOfOlderCommit(locked, held, written.folder);
        const resolved = await resolveProject(locked, held, written, options);
        const plan = await decideUp(locked, held, resolved, options);
        return act(locked, held, await askUp(locked, held, plan));
      },
    );
  } catch (error) {
    throw options.withRegistryAuth ? error : await withLoginHint(context, written, error);
  }
}

async function printPlan(context: CommandContext, held: HeldProject, plan: UpPlan): Promise<void> {
  const { options, project, paths } = plan;
  const request = { ...plan, noRecreate: options.noRecreate };
  const renewed = await existingVolumes(context, plan.renewed);
  await planStack(context, plan.checked, {
    changesOf: async (inputs) => projectChanges(await planUp(context, held, inputs, request)),
    isRelease: true,
    enablesProxy: plan.proxy !== undefined,
    freed: plan.adoption?.compose,
    prune: options.removeOrphans === true,
    nodes: paths.binds ? await labelledNodes(context, paths.binds.decision, project.model) : [],
    objects: renewed.map(({ name }) => removalOf("volume", name)),
  });
}

async function reportServices(
  context: CommandContext,
  { observer, plan: { steps } }: Deployment,
): Promise<void> {
  const replaced = steps.flatMap(({ name, action, before }) =>
    action === "keep" || !before ? [] : { name, tasks: before.tasks },
  );
  await reportFailedHooks(context, observer.stack, replaced);
  reportUnsavedWrites(context, steps);
  await reportOmissions(context, steps);
  await reportRunningScripts(context, steps, observer);
  await reportSharedNodes(context, observer);
}
