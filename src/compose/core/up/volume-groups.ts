import { LABELS } from "../../../model/labels/table.ts";
import { isExternal } from "../fields/read-resources.ts";
import { scopedName } from "../model.ts";
import type { ProjectModel, ProjectService } from "../project/project-service.ts";
import { serviceLabelsOf } from "./service-labels.ts";

/** Services that must run on one node, because a local volume exists only there. */
export interface VolumeGroup {
  readonly services: readonly string[];
  /** Full names. */
  readonly volumes: readonly string[];
}

/**
 * Finds the services that share local volumes, directly or through others. The replicas of one
 * service share too. An external volume counts only if it is in `localVolumes`.
 */
export function volumeGroups(
  project: string,
  model: ProjectModel,
  localVolumes: ReadonlySet<string>,
): readonly VolumeGroup[] {
  const localName = (key: string): string | undefined => {
    const volume = model.volumes.get(key);
    if (!volume) return undefined;
    const name = scopedName(project, key, volume);
    const { driver = "local", driver_opts: options = new Map() } = volume;
    const isLocal = isExternal(volume)
      ? localVolumes.has(name)
      : driver === "local" && options.size === 0;
    // A template names a volume per slot or node.
    return isLocal && !name.includes("{{") ? name : undefined;
  };
  let groups: VolumeGroup[] = [];
  for (const [name, service] of model.services) {
    const volumes = sharedSources(service).flatMap((key) => localName(key) ?? []);
    if (volumes.length === 0) continue;
    const joined = groups.filter((group) => group.volumes.some((each) => volumes.includes(each)));
    groups = groups.filter((group) => !joined.includes(group));
    groups.push({
      services: [...joined.flatMap((group) => group.services), name],
      volumes: [...new Set([...joined.flatMap((group) => group.volumes), ...volumes])],
    });
  }
  const replicasOf = (name: string): number => model.services.get(name)?.deploy?.replicas ?? 1;
  return groups.filter(
    ({ services }) => services.length > 1 || services.some((each) => replicasOf(each) > 1),
  );
}

/** Global services, and those that opt out, use a separate copy on each node. */
function sharedSources(service: ProjectService): readonly string[] {
  const { volumes = [], deploy } = service;
  const isGlobal = deploy?.mode?.startsWith("global") === true;
  if (isGlobal || LABELS.volumes.find(serviceLabelsOf(service)) === "any") return [];
  return volumes.flatMap(({ type, source }) => (type === "volume" ? (source ?? []) : []));
}

export function constraintsOf(service: ProjectService | undefined): readonly string[] {
  return service?.deploy?.placement?.constraints ?? [];
}

export function withConstraint(service: ProjectService, constraint: string): ProjectService {
  const { at, deploy } = service;
  const constraints = [...new Set([...constraintsOf(service), constraint])];
  return {
    ...service,
    deploy: { at, ...deploy, placement: { at, ...deploy?.placement, constraints } },
  };
}
