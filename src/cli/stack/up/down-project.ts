import type { CommandContext } from "../../command.ts";
import { stopOrder } from "../../compose/rollout/order.ts";
import type { Service } from "../../engine-api/service.ts";
import type { Project } from "../project/read-project.ts";
import { removeServices, removeStack } from "../remove-stack.ts";
import { listStackObjects } from "../stack-labels.ts";
import { isOrphan, keyOf, warnOfOrphans } from "./project-services.ts";

export interface DownOptions {
  readonly removeOrphans: boolean;
}

/**
 * Removes a project's services, each before its dependencies, and then the rest of its stack.
 * Without `project`, all services of the stack are removed together.
 */
export async function downProject(
  context: CommandContext,
  stack: string,
  project: Project | undefined,
  options: DownOptions,
): Promise<void> {
  const existing = await listStackObjects<Service>(context.client, "services", stack);
  const kept =
    project && !options.removeOrphans ? existing.filter((each) => isOrphan(project, each)) : [];
  const removed = existing.filter((each) => !kept.includes(each));
  const groups = project ? stopOrder(project.model.services) : [];
  // Services outside the order go first: they can depend on those in it, but not the reverse.
  const turnOf = (service: Service): number =>
    groups.findIndex((keys) => keys.includes(keyOf(stack, service)));
  for (let turn = -1; turn < groups.length; turn++) {
    await removeServices(
      context,
      stack,
      removed.filter((each) => turnOf(each) === turn),
    );
  }
  if (project && kept.length > 0) warnOfOrphans(context, project, kept);
  else if (
    !(await removeStack(context, stack, { detach: false, timeout: undefined })) &&
    existing.length === 0
  ) {
    context.stderr.write(`Nothing found in project: ${stack}\n`);
  }
}
