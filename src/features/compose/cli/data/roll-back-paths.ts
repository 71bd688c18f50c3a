import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { WantedService } from "../project/plan-project.ts";
import type { Deployment } from "../rollout/deploy-release.ts";
import type { HeldProject } from "../project/held-project.ts";
import { storageSpecOf } from "../project/changed-sources.ts";
import { listConversions, planConversions, type PlannedConversion } from "./plan-conversions.ts";
import type { EffectList } from "../project/effect-list.ts";

interface PathOptions {
  readonly effects: EffectList;
  readonly withData?: boolean;
}

/** Finds the directories that the release mounts in their other form. */
export async function rollBackPaths(
  context: CommandContext,
  held: HeldProject,
  {
    plan,
    wanted,
  }: Pick<Deployment, "plan"> & {
    readonly wanted: readonly WantedService[];
  },
  options: PathOptions,
): Promise<readonly PlannedConversion[]> {
  const specs = wanted.map(({ change }) => storageSpecOf(change.spec.TaskTemplate));
  const stoppable = [...plan.observed.values()].map(({ service }) => service);
  const conversions = await planConversions(context, { held, specs, stoppable });
  if (conversions[0] && options.withData === true)
    refuse(
      `--data: ${conversions[0].path} has gained or lost its history since that release. ` +
        'First return the data with "skein volume restore --at", and then roll back without --data',
    );
  listConversions(context, conversions, options.effects);
  return conversions;
}
