import type { CommandContext } from "../../../../cli/command.ts";
import {
  type CopyScope,
  type CopyOptions,
  offerCarryOver,
  replacedServices,
} from "./offer-carry-over.ts";
import type { CoverPlan } from "./plan-cover.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { EffectList } from "../project/effect-list.ts";
import type { CarryOver } from "./copy-steps.ts";
import { type PlannedConversion, planConversions, listConversions } from "./plan-conversions.ts";
import { wantedSpecs } from "../project/changed-sources.ts";

/** Decides about all data that `up` must move before its rollout. */
export async function offerDataMoves(
  context: CommandContext,
  scope: CopyScope & { readonly cover: CoverPlan; readonly removed: readonly Service[] },
  options: CopyOptions,
  effects: EffectList,
): Promise<{ carryOver: CarryOver | undefined; conversions: readonly PlannedConversion[] }> {
  const { held, project, paths, cover, deployed, removed } = scope;
  const unmoved = { ...scope, project: cover.unmoved };
  const carryOver = await offerCarryOver(context, unmoved, options, effects);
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
  listConversions(context, conversions, effects);
  return { carryOver, conversions };
}
