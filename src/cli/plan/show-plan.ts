import { reasonOf } from "../../base/errors.ts";
import { refuse, type CommandContext } from "../command.ts";
import type { Changes } from "./plan-types.ts";
import { freedQuery, type FreedPorts } from "../prompts/taken-ports.ts";
import { printPlan } from "./print-plan.ts";
import type { ChangePlan } from "../../model/generated/types.ts";
import { changePlan } from "../../api/json/plan-json.ts";

/** Asks the leader for the effect of `changes`, and prints it with what only the CLI knows. */
export async function showPlan(
  context: CommandContext,
  changes: Changes,
  { objects = [], notes = [] }: Partial<ChangePlan> = {},
  freed?: FreedPorts,
): Promise<void> {
  const plan = await readPlan(context, changes, freed);
  printPlan(context, {
    objects: [...plan.objects, ...objects],
    tasks: plan.tasks,
    notes: [...plan.notes, ...notes],
  });
}

export async function readPlan(
  context: CommandContext,
  changes: Changes,
  freed?: FreedPorts,
): Promise<ChangePlan> {
  const json = await context.client
    .post<unknown>("/swarm/plan", changes, { query: freedQuery(freed) })
    .catch((error: unknown) => {
      if (reasonOf(error) !== "unknownRoute") throw error;
      return refuse("--plan needs skeind 0.2.0 or newer on the managers. Nothing was changed");
    });
  return changePlan.read(json, "");
}
