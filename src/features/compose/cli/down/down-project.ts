import { refuse, type CommandContext } from "../../../../cli/command.ts";
import { ProjectPins } from "../images/project-pins.ts";
import type { HeldProject } from "../project/held-project.ts";
import { withProject } from "../project/project-lock.ts";
import { stopOrder } from "../../core/up/order.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Project } from "../files/read-project.ts";
import { removeServices, removeStack } from "../stack/remove-stack.ts";
import { WITH_ONE_OFFS, isOneOff, listStackObjects } from "../stack/stack-labels.ts";
import {
  isDisabled,
  isOrphan,
  composeNameOf,
  orphanNotes,
} from "../../core/project/project-services.ts";
import {
  chooseVolumes,
  forgetDeletedData,
  mountsUnlistedData,
  confirmDeletion,
  type DownScope,
} from "./down-volumes.ts";
import { removeVolumes } from "../project/project-volumes.ts";
import { declaredVolumes, readVolumeState, volumesToRecord } from "../project/recorded-volumes.ts";
import { planRemoval } from "../project/plan-removal.ts";
import { ownerOf } from "../../core/up/pre-start-jobs.ts";
import { anonymousVolumesOf, volumesOfServices } from "../../core/up/deleted-volumes.ts";
import { isScheduled } from "../../../../cli/progress/assess.ts";
import { stopServices } from "./stop-services.ts";
import { recordRemoval } from "../project/former-specs.ts";
import { hasPreStop } from "../project/report-hooks.ts";
import { chooseImages, removeImages } from "./down-images.ts";
import { readProjectStorage, reportData } from "../project/project-data.ts";
import { mountsAny } from "../../core/project/volume-names.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";

export interface DownOptions {
  /** Removes only these, unless it is empty. */
  readonly services?: readonly string[];
  readonly removeOrphans: boolean;
  readonly volumes: boolean;
  /** Limits `volumes` to the anonymous ones of `services`. */
  readonly keepsNamedVolumes?: boolean;
  /** Also deletes the services' images from the cluster's store. */
  readonly rmi?: "local" | "all" | undefined;
  /** Replaces the grace periods. In seconds. */
  readonly timeout?: number | undefined;
  /** Prints the changes instead of making them. */
  readonly plan?: boolean;
  readonly yes?: boolean;
  readonly takeLock?: boolean;
  /** True if the command has removed the services already. */
  readonly wasFound?: boolean;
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
  const { plan, takeLock } = options;
  await withProject(context, stack, { plan, takeLock, command: "down" }, async (held, locked) => {
    await removeProject(locked, held, { stack, project }, options);
    if (plan !== true && !options.volumes && !options.services?.length)
      reportData(locked, (await readProjectStorage(locked, held, stack, [])).data);
  });
}

export async function removeProject(
  context: CommandContext,
  held: HeldProject,
  { stack, project }: { readonly stack: string; readonly project: Project | undefined },
  options: DownOptions,
): Promise<void> {
  const all = await listStackObjects<Service>(context.client, "services", stack, WITH_ONE_OFFS);
  const existing = all.filter((each) => !isOneOff(each));
  const { services: keys = [] } = options;
  const kept = keptServices(stack, project, all, options);
  const removed = all.filter((each) => !kept.includes(each));
  const named =
    keys.length > 0
      ? removed.filter((each) => keys.includes(composeNameOf(stack, each)))
      : undefined;
  // The services are the only source for what an older CLI has deployed, and the tasks for their nodes.
  const state = await readVolumeState(context.client, stack, existing);
  const recorded = volumesToRecord(held.record?.volumes ?? [], state);
  const pins = new ProjectPins(context, held.record?.images ?? [], existing, { trust: held.trust });
  const hasUnlistedData = held.record?.hasUnlistedData === true || mountsUnlistedData(stack, all);
  await held.update({ images: pins.recorded, volumes: recorded, hasUnlistedData });
  const volumesOf = options.keepsNamedVolumes === true ? anonymousVolumesOf : volumesOfServices;
  const mounted = named && volumesOf(keys, named, recorded);
  const images = await chooseImages(context, { stack, project }, options);
  const isCopy = !!held.record?.dataFrom;
  const scope = { stack, project, removed, recorded, named: mounted, isCopy };
  if (options.plan === true) {
    const volumes = options.volumes ? await chooseVolumes(context, scope) : [];
    for (const { Reference: name } of images)
      context.stderr.write(`Would also remove image ${name}\n`);
    return planRemoval(context, {
      services: removed,
      stacks: named || kept.length > 0 ? [] : [stack],
      volumes: volumes.map(({ name }) => name),
    });
  }
  if (options.volumes && options.yes !== true) await confirmDeletion(context, scope);
  await recordRemoval(held, stack, removed);
  await stopFirst(context, scope, options.timeout);
  await removeInOrder(context, scope);
  const others = kept.filter((each) => !isOneOff(each));
  if (project && kept.length > 0) writeLines(context.stderr, orphanNotes(project, others));
  else if (
    !named &&
    !(await removeStack(context, stack, { detach: false, timeout: undefined })) &&
    all.length + (options.volumes ? recorded.length : 0) === 0 &&
    options.wasFound !== true
  ) {
    context.stderr.write(`Nothing found in project: ${stack}\n`);
  }
  await removeImages(context, images);
  if (!options.volumes) return;
  await held.confirm();
  await removeVolumes(context, await chooseVolumes(context, scope), isCopy ? undefined : true);
  await forgetDeletedData(context, held, scope, kept);
}

/** A removed service cannot carry a timeout, and its tasks are deleted with the errors of their hooks. */
async function stopFirst(
  context: CommandContext,
  { stack, project, removed }: DownScope,
  timeout: number | undefined,
): Promise<void> {
  // A scheduled run would be left to finish.
  const stoppable = removed.filter((each) => !isOneOff(each) && !isScheduled(each));
  if (timeout === undefined && !stoppable.some(({ Spec }) => hasPreStop(Spec.TaskTemplate))) return;
  const graph = project?.model.services ?? new Map();
  await stopServices(context, stoppable, { stack, graph, timeout });
}

async function removeInOrder(
  context: CommandContext,
  { stack, project, removed }: DownScope,
): Promise<void> {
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
}

function keptServices(
  stack: string,
  project: Project | undefined,
  all: readonly Service[],
  { services: keys = [], removeOrphans, volumes }: DownOptions,
): readonly Service[] {
  const keyOf = (service: Service): string => ownerOf(composeNameOf(stack, service));
  const known = new Set([...(project?.model.services.keys() ?? []), ...all.map(keyOf)]);
  for (const key of keys.filter((each) => !known.has(each)))
    refuse(`no such service: ${key}: list them with 'skein stack services ${stack}'`);
  const declared = declaredVolumes(project, false);
  return all.filter((service) => {
    if (keys.includes(keyOf(service))) return false;
    if (!project || isOneOff(service)) return keys.length > 0;
    if (isOrphan(project, service)) return !removeOrphans;
    // As in Compose, a service of another profile protects the volumes that it shares.
    return (
      keys.length > 0 || (volumes && isDisabled(project, service) && mountsAny(service, declared))
    );
  });
}
