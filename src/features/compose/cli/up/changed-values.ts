import { listNames } from "../../../../base/text.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { Service, ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";
import { composeNameOf, isJobService } from "../../core/project/project-services.ts";
import { initialPasswordWarning } from "../../core/up/initial-passwords.ts";
import type { Services } from "../../core/up/order.ts";
import type { EffectList } from "../project/effect-list.ts";
import type { CheckedStack } from "../stack/check-stack.ts";
import { plannedObjects } from "../stack/dry-run.ts";
import { stackServiceSpec } from "../stack/service-spec.ts";

interface Update {
  readonly key: string;
  readonly current: Service;
  readonly spec: ServiceSpec;
}

/** Adds the effects of new values in the deployed services among `started`. */
export async function listChangedValues(
  context: CommandContext,
  { planned, data, existing, removed }: CheckedStack,
  started: Services,
  effects: EffectList,
): Promise<void> {
  const { stackContext } = await plannedObjects(context.client, planned, data);
  const updates = existing.flatMap((current) => {
    const key = composeNameOf(planned.stack, current);
    const service = started.get(key);
    return service ? { key, current, spec: stackServiceSpec(key, service, stackContext) } : [];
  });
  const staying = updates.filter(({ current }) => !removed.includes(current));
  listNewPasswords(context, staying, effects);
}

function listNewPasswords(
  { stderr }: CommandContext,
  updates: readonly Update[],
  effects: EffectList,
): void {
  const found = updates.flatMap(({ key, current, spec }) => {
    const [before, after] = [current.Spec, spec].map((each) => each.TaskTemplate.ContainerSpec);
    const warning = before && after && initialPasswordWarning(spec.Name ?? "", before, after);
    return warning && !isJobService(current) ? { key, warning } : [];
  });
  if (found.length === 0) return;
  writeLines(
    stderr,
    found.map(({ warning }) => `WARNING: ${warning}`),
  );
  effects.add({
    cost: "an interruption",
    text: `may lock out the clients of ${listNames(found.map(({ key }) => key).sort())}`,
    question: "Have you changed the password in the database?",
  });
}
