import { reasonOf } from "../../base/errors.ts";
import { refuse, type CommandContext } from "../../cli/command.ts";
import type { Changes, Plan } from "./plan-types.ts";
import { printPlan } from "./print-plan.ts";

/** Asks the leader for the effect of `changes`, and prints it with what only the CLI knows. */
export async function showPlan(
  context: CommandContext,
  changes: Changes,
  { Objects: objects = [], Notes: notes = [] }: Partial<Plan> = {},
): Promise<void> {
  const plan = await context.client.post<Plan>("/swarm/plan", changes).catch((error: unknown) => {
    if (reasonOf(error) !== "unknownRoute") throw error;
    return refuse("--plan needs skeind 0.2.0 or newer on the managers. Nothing was changed");
  });
  printPlan(context, {
    Objects: [...plan.Objects, ...objects],
    Tasks: plan.Tasks,
    Notes: [...plan.Notes, ...notes],
  });
}
