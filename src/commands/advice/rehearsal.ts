import { nodePath } from "../../cli/client/nodes.ts";
import type { CommandContext } from "../../cli/command.ts";
import type { Node } from "../../cli/engine-api/node.ts";
import { askOnTerminal } from "../../cli/prompts/confirm.ts";
import { LABELS } from "../../model/labels/table.ts";

/** Asks on a terminal before a restored copy of a cluster starts its services. */
export function confirmCopyStart(
  context: CommandContext,
  host: string,
  advice: string,
): Promise<void> {
  const warning = `This starts all services a second time on ${host}, with their real secrets. They may send mail or charge cards. ${advice}`;
  return askOnTerminal(context, [warning], "Start the services?");
}

/** Asks the same before the node of a rehearsal becomes active. */
export async function confirmActivation(context: CommandContext, name: string): Promise<void> {
  if (!context.ask) return;
  const { Spec: spec } = await context.client.get<Node>(nodePath(name));
  if (LABELS.rehearsal.isSet(spec.Labels) && spec.Availability !== "active")
    await confirmCopyStart(
      context,
      name,
      "This cluster was restored without --adopt, as a rehearsal.",
    );
}
