import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { conversionSteps } from "./conversion-steps.ts";
import type { DataStep } from "../rollout/watch-cutover.ts";
import { wantedSpecs } from "../project/changed-sources.ts";
import {
  offerCarryOver,
  replacedServices,
  type CopyOptions,
  type CopyScope,
} from "./offer-carry-over.ts";
import { listConversions, planConversions } from "./plan-conversions.ts";
import type { CoverPlan } from "./plan-cover.ts";
import type { EffectList } from "../project/effect-list.ts";

/** Asks about all data that `up` must move before its rollout. The result lists the moves. */
export async function offerDataMoves(
  context: CommandContext,
  scope: CopyScope & {
    readonly cover: CoverPlan;
    readonly removed: readonly Service[];
    readonly effects: EffectList;
  },
  options: CopyOptions,
): Promise<() => Promise<readonly DataStep[]>> {
  const { held, project, paths, cover, deployed, removed } = scope;
  const carryOver = await offerCarryOver(context, { ...scope, project: cover.unmoved }, options);
  const specs = [...wantedSpecs(context, project)].flatMap(([key, spec]) =>
    deployed.has(key) ? spec : [],
  );
  const replaced = [...replacedServices(scope, options), ...removed];
  const stoppable = [...new Map(replaced.map((each) => [each.ID, each])).values()];
  const conversions = await planConversions(context, {
    held,
    specs,
    stoppable,
    planned: paths.cluster,
    checks: cover.checks,
  });
  listConversions(context, conversions, scope.effects);
  return async () => [
    ...(await carryOver()),
    ...(await conversionSteps(context, conversions, held)),
  ];
}
