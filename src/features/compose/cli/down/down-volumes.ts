import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Info } from "../../../../cli/engine-api/system.ts";
import type { ProjectVolume } from "../../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { listVolumes } from "../../../volumes/cli/volume-client.ts";
import { foreignCopies, isInScope, isOwn, keptCopies } from "../../core/up/deleted-volumes.ts";
import type { HeldProject } from "../project/held-project.ts";
import { isExternal } from "../../core/fields/read-resources.ts";
import type { Project } from "../files/read-project.ts";
import { composeNameOf, isDisabled } from "../../core/project/project-services.ts";
import { otherUserOf, type VolumeRemoval } from "../project/project-volumes.ts";
import { declaredVolumes, isEntryOf } from "../project/recorded-volumes.ts";
import { ownNodeIdOf } from "../project/own-host.ts";
import { askOnTerminal } from "../../../../cli/prompts/confirm.ts";
import { describeCluster, mustNameCluster } from "../../../../cli/prompts/remote-cluster.ts";
import { NULL_OUTPUT } from "../../../../cli/progress/wait.ts";
import { isPathName } from "../../../../model/task/origins.ts";
import { isAmong } from "../../core/project/volume-names.ts";

export interface DownScope {
  readonly stack: string;
  readonly project: Project | undefined;
  readonly removed: readonly Service[];
  /** If present, only these volumes are deleted. */
  readonly named?: ReadonlySet<string> | undefined;
  readonly recorded: readonly ProjectVolume[];
  /** A copy owns exactly the volumes that it has created. Its files may name the original's. */
  readonly isCopy?: boolean;
}

/** Returns what `down -v` deletes, and prints the project's other volumes. */
export async function chooseVolumes(
  context: CommandContext,
  scope: DownScope,
): Promise<readonly VolumeRemoval[]> {
  const { client, stderr } = context;
  const declared = declaredVolumes(scope.project, false);
  const external = declaredVolumes(scope.project, true);
  const services = servicesOf(scope);
  const chosen: VolumeRemoval[] = [];
  for (const volume of await listVolumes(client)) {
    const { name } = volume;
    if (scope.named && !isAmong(scope.named, name)) continue;
    const entries = scope.recorded.filter((each) => isEntryOf(each, volume));
    if (isAmong(external, name) || (entries.length === 0 && !isAmong(declared, name))) continue;
    const user = otherUserOf(volume, scope.removed);
    const isWanted = scope.isCopy
      ? entries.some(({ isAdopted }) => !isAdopted)
      : isAmong(declared, name) || entries.some((each) => isInScope(each, scope.stack, services));
    if (user !== undefined || !isWanted) {
      const first = user === undefined ? "" : `remove service ${user} and `;
      stderr.write(`Keeping volume ${name}: to delete it, ${first}run 'skein volume rm ${name}'\n`);
      continue;
    }
    const foreign = foreignCopies(volume.copies, entries);
    const kept =
      foreign.length > 0 ? keptCopies(volume.copies, entries, await ownIdOf(context)) : [];
    if (kept.length > 0) {
      const hosts = kept.map(({ hostname }) => hostname).join(", ");
      stderr.write(
        `Keeping volume ${name} on ${hosts}, where it may belong to another project: to delete it, run 'skein volume rm ${name}'\n`,
      );
    }
    if (kept.length === 0 || kept.length < volume.copies.length) chosen.push({ ...volume, kept });
  }
  return chosen;
}

/** Names the cluster and the volumes, and asks, if the command is typed on another machine. */
export async function confirmDeletion(context: CommandContext, scope: DownScope): Promise<void> {
  if (!mustNameCluster(context)) return;
  const volumes = await chooseVolumes({ ...context, stderr: NULL_OUTPUT }, scope);
  if (volumes.length === 0) return;
  const lines = volumes.map(({ name, copies, kept = [] }) => {
    const hosts = copies.flatMap((copy) => (kept.includes(copy) ? [] : copy.hostname));
    return hosts.length === 0 ? `  ${name}` : `  ${name} on ${hosts.join(", ")}`;
  });
  const cluster = describeCluster(context, await context.client.get<Info>("/info"));
  const headline = `This deletes the data of project ${scope.stack} in ${cluster}:`;
  await askOnTerminal(context, [headline, ...lines], "Delete these volumes?");
}

async function ownIdOf({ client }: CommandContext): Promise<string | undefined> {
  return (await client.isDeployer())
    ? undefined
    : ownNodeIdOf(client, await client.get<Info>("/info"));
}

/** Removes the record once nothing is left that could need its images. */
export async function forgetDeletedData(
  { client }: CommandContext,
  held: HeldProject,
  { stack, project, recorded }: DownScope,
  kept: readonly Service[],
): Promise<void> {
  if (!held.record) return;
  const listed = await listVolumes(client);
  const volumes = recorded.filter((entry) =>
    listed.some(
      (each) => isEntryOf(entry, each) && each.copies.some((copy) => isOwn(copy, [entry])),
    ),
  );
  const hasDirectory = listed.some(({ name }) => isPathName(stack, name));
  const hasUnlisted = [...(project?.model.volumes.values() ?? [])].some(
    (each) =>
      isExternal(each) || each.driver_opts !== undefined || (each.driver ?? "local") !== "local",
  );
  if (
    kept.length + volumes.length > 0 ||
    hasDirectory ||
    (project ? hasUnlisted : held.record.hasUnlistedData)
  )
    await held.update({ volumes });
  else await held.remove();
}

/** The mount of an external volume has no labels. */
export function mountsUnlistedData(stack: string, services: readonly Service[]): boolean {
  return services
    .flatMap(({ Spec: spec }) => spec.TaskTemplate.ContainerSpec?.Mounts ?? [])
    .some(({ Type: type, VolumeOptions: options }) => {
      const { Name: driver = "", Options: settings = {} } = options?.DriverConfig ?? {};
      const isPlain = ["", "local"].includes(driver) && Object.keys(settings).length === 0;
      return type === "volume" && (!isPlain || options?.Labels?.[STACK_LABEL] !== stack);
    });
}

/** Returns the enabled services and the removed orphans. */
function servicesOf({ stack, project, removed }: DownScope): readonly string[] | undefined {
  if (!project) return undefined;
  const orphans = removed.filter((each) => !isDisabled(project, each));
  return [...project.model.services.keys(), ...orphans.map((each) => composeNameOf(stack, each))];
}
