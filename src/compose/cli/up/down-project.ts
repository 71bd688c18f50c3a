import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import type { CommandContext } from "../../../cli/command.ts";
import { isExternal } from "../../core/fields/read-resources.ts";
import { scopedName } from "../../core/model.ts";
import { stopOrder } from "../../core/up/order.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import type { Project } from "../files/read-project.ts";
import { removeServices, removeStack } from "../stack/remove-stack.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { isOrphan, keyOf, warnOfOrphans } from "./project-services.ts";
import { removeVolumes, existingVolumes } from "./project-volumes.ts";
import { planRemoval } from "../../../plans/cli/plan-removal.ts";

export interface DownOptions {
  readonly removeOrphans: boolean;
  readonly volumes: boolean;
  /** Prints the changes instead of making them. */
  readonly plan?: boolean;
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
  if (options.plan === true) {
    const own = options.volumes ? ownVolumes(stack, project, removed) : new Set<string>();
    const volumes = await existingVolumes(context, own);
    return planRemoval(context, {
      services: removed,
      stacks: kept.length > 0 ? [] : [stack],
      volumes,
    });
  }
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
  if (options.volumes) await removeVolumes(context, ownVolumes(stack, project, removed));
}

/** Returns the names of the volumes that the files declare, or that the stack created for `services`. */
function ownVolumes(
  stack: string,
  project: Project | undefined,
  services: readonly Service[],
): ReadonlySet<string> {
  const names = new Set(
    services
      .flatMap(({ Spec: spec }) => spec.TaskTemplate.ContainerSpec?.Mounts ?? [])
      .filter(({ VolumeOptions: options }) => options?.Labels?.[STACK_LABEL] === stack)
      .flatMap(({ Source: source }) => source ?? []),
  );
  for (const [key, volume] of project?.model.volumes ?? []) {
    if (isExternal(volume)) names.delete(scopedName(stack, key, volume));
    else names.add(scopedName(stack, key, volume));
  }
  return names;
}
