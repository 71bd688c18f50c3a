import type { CommandContext } from "../../../../cli/command.ts";
import type { UpPlan } from "./decide-up.ts";
import { ask } from "../stack/ask.ts";
import type { Offer } from "../../core/up/effects.ts";
import { requireCutovers } from "../rollout/watch-cutover.ts";

/** Asks the plan's questions, and returns it without the offers that were declined. */
export async function askUp(context: CommandContext, plan: UpPlan): Promise<UpPlan> {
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
    proxy: proxy && isAgreed(proxy) ? proxy : undefined,
    carryOver: carryOver && copies && { ...carryOver, copies },
  };
}
