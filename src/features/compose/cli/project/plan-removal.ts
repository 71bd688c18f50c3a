import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Config, Secret } from "../../../../cli/engine-api/stored-data.ts";
import { networksOf } from "../stack/remove-stack.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { showPlan } from "../../../../cli/plan/show-plan.ts";
import type { ObjectChange } from "../../../../model/generated/types.ts";

export interface Removal {
  readonly services: readonly Service[];
  /** The stacks whose configs, secrets and networks are removed. */
  readonly stacks: readonly string[];
  readonly volumes: readonly string[];
}

export async function planRemoval(context: CommandContext, removal: Removal): Promise<void> {
  const objects: ObjectChange[] = [];
  for (const stack of removal.stacks) {
    for (const kind of ["config", "secret"] as const) {
      const stored = await listStackObjects<Secret | Config>(context.client, `${kind}s`, stack);
      objects.push(...stored.map(({ Spec: spec }) => removalOf(kind, spec.Name)));
    }
    for (const { Name: name } of await networksOf(context, stack))
      objects.push(removalOf("network", name));
  }
  await showPlan(
    context,
    { Stack: { RemovedServiceIDs: removal.services.map(({ ID: id }) => id) } },
    { objects: [...objects, ...removal.volumes.map((name) => removalOf("volume", name))] },
  );
}

export function removalOf(kind: string, name: string): ObjectChange {
  return { kind, name, action: "remove", fields: [] };
}
