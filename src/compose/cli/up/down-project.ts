import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../model/labels/table.ts";
import type { Info } from "../../../cli/engine-api/system.ts";
import type { CommandContext } from "../../../cli/command.ts";
import { isExternal } from "../../core/fields/read-resources.ts";
import { scopedName } from "../../core/model.ts";
import { anonymousVolumeName } from "../../core/project/volumes.ts";
import type { Volume } from "../../../volumes/cli/volume-types.ts";
import { stopOrder } from "../../core/up/order.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import type { Project } from "../files/read-project.ts";
import { removeServices, removeStack } from "../stack/remove-stack.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { isDisabled, isOrphan, composeNameOf, warnOfOrphans } from "./project-services.ts";
import {
  existingVolumes,
  isAmong,
  mountsAny,
  otherUserOf,
  removeVolumes,
} from "./project-volumes.ts";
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
  const declared = declaredVolumes(project, false);
  // As in Compose, a service of another profile protects the volumes that it shares.
  const isKept = (service: Service): boolean =>
    project !== undefined &&
    (isOrphan(project, service)
      ? !options.removeOrphans
      : options.volumes && isDisabled(project, service) && mountsAny(service, declared));
  const kept = existing.filter(isKept);
  const removed = existing.filter((each) => !isKept(each));
  if (options.plan === true) {
    const volumes = options.volumes ? await chooseVolumes(context, stack, project, removed) : [];
    return planRemoval(context, {
      services: removed,
      stacks: kept.length > 0 ? [] : [stack],
      volumes: volumes.map(({ Name: name }) => name),
    });
  }
  const groups = project ? stopOrder(project.model.services) : [];
  // Services outside the order go first: they can depend on those in it, but not the reverse.
  const turnOf = (service: Service): number =>
    groups.findIndex((keys) => keys.includes(composeNameOf(stack, service)));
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
  if (options.volumes)
    await removeVolumes(context, await chooseVolumes(context, stack, project, removed));
}

function declaredVolumes(project: Project | undefined, external: boolean): Set<string> {
  if (!project) return new Set();
  const volumes = [...project.model.volumes].filter(([, each]) => isExternal(each) === external);
  return new Set(volumes.map(([key, volume]) => scopedName(project.name, key, volume)));
}

/**
 * Returns the volumes that the files give the enabled services, and the anonymous ones of those and
 * of removed orphans. Prints the project's other volumes.
 */
async function chooseVolumes(
  context: CommandContext,
  stack: string,
  project: Project | undefined,
  removed: readonly Service[],
): Promise<readonly Volume[]> {
  const own = declaredVolumes(project, false);
  const candidates = new Set(own);
  for (const service of removed) {
    for (const mount of service.Spec.TaskTemplate.ContainerSpec?.Mounts ?? []) {
      const { Source: name = "", Target: target, VolumeOptions: options } = mount;
      if (options?.Labels?.[STACK_LABEL] !== stack) continue;
      candidates.add(name);
      const isAnonymous =
        name === anonymousVolumeName(stack, composeNameOf(stack, service), target);
      // Without files, only the prefix shows that no other project has created the volume.
      if (project ? isAnonymous && !isDisabled(project, service) : name.startsWith(`${stack}_`))
        own.add(name);
    }
  }
  const external = declaredVolumes(project, true);
  const volumes = await existingVolumes(context, candidates);
  for (const volume of volumes) {
    const isMounted = removed.some((each) => mountsAny(each, new Set([volume.Name])));
    if (!isMounted && (await mayBeForeign(context, volume))) own.delete(volume.Name);
  }
  return volumes.filter((volume) => {
    const [{ Name: name }, user] = [volume, otherUserOf(volume, removed)];
    if (isAmong(external, name)) return false;
    if (user === undefined && isAmong(own, name)) return true;
    const first = user === undefined ? "" : `remove service ${user} and `;
    context.stderr.write(
      `Keeping volume ${name}: to delete it, ${first}run 'skein volume rm ${name}'\n`,
    );
    return false;
  });
}

/** Without a home, a copy on another host may belong to a Compose project of the same name there. */
async function mayBeForeign(
  { client }: CommandContext,
  { Copies: copies = [] }: Partial<Volume>,
): Promise<boolean> {
  if (copies.length === 0 || copies.some(({ Role: role }) => role !== "other")) return false;
  const { Swarm: swarm } = await client.get<Info>("/info");
  const hasHomes = LABELS.volumes.find(swarm?.Cluster?.Spec.Labels) === "home";
  return hasHomes && copies.some(({ NodeID: id }) => id !== swarm?.NodeID);
}
