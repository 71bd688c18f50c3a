import type { CommandContext } from "../../cli/command.ts";
import { dependenciesOf, withDependencies, type Services } from "../../compose/core/up/order.ts";
import { observe } from "../../cli/progress/wait.ts";
import type { CheckedStack } from "../../compose/cli/stack/check-stack.ts";
import {
  planService,
  type ServiceChange,
  type SpecInputs,
} from "../../compose/cli/stack/service-change.ts";
import { resolutionOf, type RolloutOptions } from "../../compose/cli/up/rollout.ts";
import { forced, needsRestart } from "../../compose/cli/up/start-service.ts";
import type { OrderedChange } from "./plan-stack.ts";

/** Returns the requests that `rollOut` would send, with dependencies first. */
export async function projectChanges(
  context: CommandContext,
  { removed, ...inputs }: SpecInputs & Pick<CheckedStack, "removed">,
  services: Services,
  { recreated, pull }: RolloutOptions,
): Promise<readonly OrderedChange[]> {
  const nameOf = (key: string): string => `${inputs.stackContext.stack}_${key}`;
  const changes = new Map<string, ServiceChange | undefined>();
  const visit = async (key: string): Promise<void> => {
    if (changes.has(key)) return;
    let force = recreated.has(key);
    for (const [other, { restart }] of dependenciesOf(services, key)) {
      await visit(other);
      force ||= restart && changes.get(other) !== undefined;
    }
    const name = nameOf(key);
    const current = inputs.existing.find(
      (each) => each.Spec.Name === name && !removed.includes(each),
    );
    const policy = services.get(key)?.pull_policy;
    // No registry has an image that is yet to be pushed.
    const resolveImage = policy === "never" ? policy : resolutionOf(pull ?? policy);
    const change = await planService(context, inputs, key, { current, resolveImage });
    if (current && needsRestart(change, await observe(context.client, name), force))
      changes.set(key, forced(change));
    else changes.set(key, change.isSame ? undefined : change);
  };
  for (const key of services.keys()) await visit(key);
  return [...changes].flatMap(([key, change]) => {
    const dependencies = [...withDependencies(services, [key])].filter((other) => other !== key);
    return change ? { ...change, dependsOn: dependencies.map(nameOf) } : [];
  });
}
