import { reasonOf } from "../../base/errors.ts";
import { refuse, type CommandContext } from "../command.ts";
import type { Changes } from "./plan-types.ts";
import { printPlan } from "./print-plan.ts";
import type { ChangePlan } from "../../model/generated/types.ts";
import { changePlan } from "../../api/json/plan-json.ts";

/** Asks the leader for the effect of `changes`, and prints it with what only the CLI knows. */
export async function showPlan(
  context: CommandContext,
  changes: Changes,
  { objects = [], notes = [] }: Partial<ChangePlan> = {},
): Promise<void> {
  const json = await context.client
    .post<unknown>("/swarm/plan", changes)
    .catch((error: unknown) => {
      if (reasonOf(error) !== "unknownRoute") throw error;
      return refuse("--plan needs skeind 0.2.0 or newer on the managers. Nothing was changed");
    });
  const plan = changePlan.read(json, "");
  printPlan(context, {
    objects: [...plan.objects, ...objects],
    tasks: plan.tasks,
    notes: [...plan.notes, ...notes],
  });
}
