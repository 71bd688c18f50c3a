import { refuse, type CommandContext } from "../../../../cli/command.ts";
import { planProject, type ProjectPlan, type WantedService } from "../plan/plan-project.ts";
import type { Deployment } from "../releases/deploy-release.ts";
import type { HeldProject } from "../releases/held-project.ts";
import { storageSpecOf } from "../up/changed-sources.ts";
import { makeConversions } from "./make-conversions.ts";
import { confirmConversions, planConversions } from "./plan-conversions.ts";

interface PathOptions {
  readonly plan: boolean;
  readonly yes?: boolean;
  readonly withData?: boolean;
}

/** Converts the directories that the release mounts in their other form. Returns the plan that holds after that. */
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
): Promise<ProjectPlan> {
  const specs = wanted.map(({ change }) => storageSpecOf(change.spec.TaskTemplate));
  const stoppable = [...plan.observed.values()].map(({ service }) => service);
  const conversions = await planConversions(context, { held, specs, stoppable });
  if (conversions[0] && options.withData === true)
    refuse(
      `--data: ${conversions[0].path} has gained or lost its history since that release. ` +
        'First return the data with "skein volume restore --at", and then roll back without --data',
    );
  if (conversions.length === 0 || options.plan) return plan;
  if (options.yes !== true) await confirmConversions(context, conversions);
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
    return { ...each, change: { ...change, current: observed.get(name)?.service, isSame: false } };
  });
  return planProject(refreshed, held.record, observed);
}
