import { refuse, type CommandContext } from "../../../../cli/command.ts";
import { planProject, type ProjectPlan, type WantedService } from "../plan/plan-project.ts";
import type { Deployment } from "../releases/deploy-release.ts";
import type { HeldProject } from "../releases/held-project.ts";
import { storageSpecOf } from "../up/changed-sources.ts";
import { makeConversions } from "./make-conversions.ts";
import { listConversions, planConversions } from "./plan-conversions.ts";
import type { EffectList } from "../releases/effect-list.ts";

interface PathOptions {
  readonly effects: EffectList;
  readonly withData?: boolean;
}

/** Finds the directories that the release mounts in their other form. The result converts them, and returns the plan that then holds. */
export async function rollBackPaths(
  context: CommandContext,
  held: HeldProject,
  {
    observer,
    plan,
    timeout,
    wanted,
  }: Pick<Deployment, "observer" | "plan" | "timeout"> & {
    readonly wanted: readonly WantedService[];
  },
  options: PathOptions,
): Promise<() => Promise<ProjectPlan>> {
  const specs = wanted.map(({ change }) => storageSpecOf(change.spec.TaskTemplate));
  const stoppable = [...plan.observed.values()].map(({ service }) => service);
  const conversions = await planConversions(context, { held, specs, stoppable });
  if (conversions[0] && options.withData === true)
    refuse(
      `--data: ${conversions[0].path} has gained or lost its history since that release. ` +
        'First return the data with "skein volume restore --at", and then roll back without --data',
    );
  listConversions(context, conversions, options.effects);
  return async () => {
    if (conversions.length === 0) return plan;
    await makeConversions(context, conversions, {
      held,
      stack: observer.stack,
      graph: new Map(),
      stoppable,
      timeout,
    });
    const observed = await observer.all();
    const stopped = conversions.flatMap(({ found }) => found.services);
    const refreshed = wanted.map((each) => {
      const {
        change,
        change: {
          spec: { Name: name = "" },
        },
      } = each;
      if (!change.current || !stopped.includes(name)) return each;
      return {
        ...each,
        change: { ...change, current: observed.get(name)?.service, isSame: false },
      };
    });
    return planProject(refreshed, held.record, observed);
  };
}
