import type { CommandContext } from "../../../../cli/command.ts";
import type { UpPlan } from "./decide-up.ts";
import { ask } from "../stack/ask.ts";
import type { Offer } from "../../core/up/effects.ts";
import { requireCutovers } from "../rollout/watch-cutover.ts";
import type { HeldProject } from "../project/held-project.ts";
import { findCompose } from "../adoption/find-compose.ts";
import { checkOtherProjects } from "../adoption/other-projects.ts";
import { checkOtherStacks } from "../project/check-other-stacks.ts";
import { readVolumeState, volumesToRecord } from "../project/recorded-volumes.ts";
import { subProject, withServices } from "../../core/up/select-services.ts";

/** Asks the plan's questions, and returns it without the offers that were declined. */
export async function askUp(
  context: CommandContext,
  held: HeldProject,
  plan: UpPlan,
): Promise<UpPlan> {
  const { proxy, carryOver } = plan;
  const declined = await ask(context, plan.questions);
  const isAgreed = ({ question }: Offer): boolean => !question || !declined.has(question);
  const copies = carryOver?.copies.map((each) => ({
    ...each,
    isWanted: each.isWanted && isAgreed(each),
  }));
  if (copies?.some(({ isWanted }) => isWanted)) await requireCutovers(context);
  return {
    ...plan,
    record: plan.questions.length > 0 ? await checkAgain(context, held, plan) : plan.record,
    proxy: proxy && isAgreed(proxy) ? proxy : undefined,
    carryOver: carryOver && copies && { ...carryOver, copies },
  };
}

/**
 * Checks again for other writers of the data, which the lock does not exclude while a question
 * waits. Returns the record with the present volumes.
 */
async function checkAgain(
  context: CommandContext,
  { record }: HeldProject,
  { project, deployed, paths, checked: { existing }, ...plan }: UpPlan,
): Promise<UpPlan["record"]> {
  if (!plan.adoption) await findCompose(context, project, { ...plan.options, adopt: undefined });
  await checkOtherProjects(context, subProject(paths.project, new Set(deployed.keys())), existing);
  const known = plan.questions.flatMap(({ lines = [] }) => lines);
  const scope = { selected: new Set(deployed.keys()), existing, record, cluster: paths.cluster };
  const questions = await checkOtherStacks(context, paths.project, {
    ...scope,
    yes: plan.options.yes,
  });
  await ask(
    context,
    questions.filter(({ lines = [] }) => lines.some((line) => !known.includes(line))),
  );
  const state = await readVolumeState(context.client, project.name, existing);
  return {
    ...plan.record,
    volumes: volumesToRecord(record?.volumes ?? [], state, withServices(project, deployed)),
  };
}
