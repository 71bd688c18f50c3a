import { listNames } from "../../../../base/text.ts";
import { type CommandContext } from "../../../../cli/command.ts";
import { askOnTerminal } from "../../../../cli/prompts/confirm.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { serviceLabelsOf } from "../../core/up/service-labels.ts";
import type { Project } from "../files/read-project.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import { hasTrigger } from "../../../../model/task/service-mode.ts";
import type { EffectList } from "./effect-list.ts";

const QUESTION = "Run it now?";

/** A job that loses its schedule runs at once, although the user may have meant to stop it. */
export function listLostSchedules(
  context: CommandContext,
  { name: stack, model }: Project,
  existing: readonly Service[],
  effects: EffectList,
): void {
  if (!warnOfLostSchedules(context, stack, model, existing)) return;
  effects.add({
    cost: "data",
    text: "runs a job outside its schedule",
    question: QUESTION,
    refusal: 'Nothing was changed. To run it now, run "skein up --yes"',
  });
}

/** Without a terminal, `stack deploy` only warns: scripts continue, as with Docker's. */
export async function confirmStackSchedules(
  context: CommandContext,
  stack: string,
  model: Pick<Project["model"], "services">,
  existing: readonly Service[],
): Promise<void> {
  if (warnOfLostSchedules(context, stack, model, existing))
    await askOnTerminal(context, [], QUESTION);
}

/** Returns true if it has warned. */
function warnOfLostSchedules(
  { stderr }: CommandContext,
  stack: string,
  model: Pick<Project["model"], "services">,
  existing: readonly Service[],
): boolean {
  const keys = existing
    .filter(({ Spec: spec }) => hasTrigger(spec.Labels))
    .map((service) => composeNameOf(stack, service))
    .filter((key) => {
      const next = model.services.get(key);
      return next && next.deploy?.replicas !== 0 && !hasTrigger(serviceLabelsOf(next));
    });
  if (keys.length === 0) return false;
  stderr.write(
    `Without its schedule, ${listNames(keys)} would run now. To pause a job, set its schedule to off.\n`,
  );
  return true;
}
