import type { CommandContext } from "../../../../cli/command.ts";
import { twoWritersWarnings, TWO_WRITERS } from "../../../../cli/prompts/two-writers.ts";
import type { CheckedStack } from "./check-stack.ts";
import { plannedObjects } from "./dry-run.ts";
import { stackServiceSpec } from "./service-spec.ts";
import type { Question } from "../../core/up/effects.ts";
import { DECLINED } from "../../../../cli/prompts/confirm.ts";

/**
 * Asks about updates that would run two writers on one volume: once for the stack, so that a
 * refusal leaves no service deployed.
 */
export async function writersQuestions(
  context: CommandContext,
  { planned, data, existing }: CheckedStack,
  skippedKey?: string,
): Promise<readonly Question[]> {
  const candidates = [...planned.model.services].filter(
    ([key, { deploy, volumes = [] }]) =>
      key !== skippedKey &&
      volumes.some(({ read_only: isReadOnly }) => isReadOnly !== true) &&
      [deploy?.update_config?.order, deploy?.rollback_config?.order].includes("start-first"),
  );
  // Building the specs costs requests.
  if (!context.ask || candidates.length === 0) return [];
  const { stackContext } = await plannedObjects(context.client, planned, data);
  const changes = candidates.map(([key, service]) => {
    const spec = stackServiceSpec(key, service, stackContext);
    return { spec, before: existing.find((each) => each.Spec.Name === spec.Name)?.Spec };
  });
  const lines = twoWritersWarnings(changes);
  return lines.length > 0 ? [{ lines, text: TWO_WRITERS, refusal: DECLINED }] : [];
}
