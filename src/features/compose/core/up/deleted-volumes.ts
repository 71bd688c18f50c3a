import type { Service } from "../../../../cli/engine-api/service.ts";
import type { ProjectVolume, VolumeCopy } from "../../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../../model/labels/stack-labels.ts";
import { anonymousVolumeName, templateOf } from "../project/volumes.ts";

/** True if `down -v` deletes a recorded volume that the files do not declare. Without files, `services` is undefined. */
export function isInScope(
  { name, service, isAdopted }: ProjectVolume,
  stack: string,
  services: readonly string[] | undefined,
): boolean {
  // A volume with a name of its own may be meant for other projects too.
  return name.startsWith(`${stack}_`) && (services?.includes(service) ?? !isAdopted);
}

/** A copy that no task has used may belong to a Compose project of the same name on that host. */
export function isOwn(
  { role, nodeId: id }: VolumeCopy,
  entries: readonly ProjectVolume[],
): boolean {
  if (role === "home" || role === "missing") return true;
  return entries.some(({ service, nodeIds }) => service !== "" || nodeIds.includes(id));
}

export function foreignCopies(
  copies: readonly VolumeCopy[],
  entries: readonly ProjectVolume[],
): readonly VolumeCopy[] {
  return copies.filter((copy) => !isOwn(copy, entries));
}

/** Returns the copies that `down -v` keeps if some are foreign. A deployer has no `ownId`. */
export function keptCopies(
  copies: readonly VolumeCopy[],
  entries: readonly ProjectVolume[],
  ownId: string | undefined,
): readonly VolumeCopy[] {
  const foreign = foreignCopies(copies, entries);
  // Deleting only the home includes `volume forget`, which a deployer may not run.
  if (ownId === undefined) return copies;
  if (entries.length > 0 || foreign.length < copies.length) return foreign;
  // The project has not been deployed yet: delete what `docker compose down -v` would.
  return foreign.filter(({ nodeId: id, role }) => id !== ownId || role !== "other");
}

/** Returns the volumes of the services `keys`. After a `down`, only the record knows their anonymous ones. */
export function volumesOfServices(
  keys: readonly string[],
  deployed: readonly Service[],
  recorded: readonly ProjectVolume[],
): ReadonlySet<string> {
  const mounts = deployed.flatMap(({ Spec }) => Spec.TaskTemplate.ContainerSpec?.Mounts ?? []);
  return new Set([
    ...mounts.flatMap(({ Source }) => Source ?? []),
    ...recorded.flatMap(({ name, service }) => (keys.includes(service) ? name : [])),
  ]);
}

/** Returns the mounted volumes that stand for the anonymous ones of the services `keys`. */
export function anonymousVolumesOf(
  keys: readonly string[],
  deployed: readonly Service[],
): ReadonlySet<string> {
  const names = deployed.flatMap(({ Spec: spec }) => {
    const stack = spec.Labels?.[STACK_LABEL] ?? "";
    return (spec.TaskTemplate.ContainerSpec?.Mounts ?? []).flatMap(({ Source = "", Target }) =>
      keys.some((key) => templateOf(Source) === anonymousVolumeName(stack, key, Target))
        ? Source
        : [],
    );
  });
  return new Set(names);
}
