import { err, ok, type Result } from "../../../../base/result.ts";
import { satisfiesAll } from "../../../../model/constraint.ts";
import { NodeSpec_Availability, type Node } from "../../../../model/generated/types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { takesTasks } from "../../../../model/node/condition.ts";
import { displayName } from "../../../../model/node/node-name.ts";
import { isExternal } from "../fields/read-resources.ts";
import { scopedName } from "../model.ts";
import type { ProjectModel, ProjectService } from "../project/project-service.ts";
import type { PathCluster, PathInput } from "./host-path.ts";
import { isGlobal, runsAnywhere } from "./service-labels.ts";
import { anonymousVolumeName } from "../project/volumes.ts";
import { isAnchor } from "../../../../model/task/named-volumes.ts";

/** Services that must run on one node, because their data exists only there. */
export interface VolumeGroup {
  readonly services: readonly string[];
  /** Full names of volumes and directories. */
  readonly volumes: readonly string[];
}

/** Groups the services that share data, directly or through others. */
export function volumeGroups(
  project: string,
  model: ProjectModel,
  localVolumes: ReadonlySet<string>,
): readonly VolumeGroup[] {
  return groupsBy(model, (service) => {
    const directories = LABELS.directories.read(Object.fromEntries(service.labels ?? [])) ?? [];
    const volumes = localVolumesOf(project, model, service, localVolumes);
    return [...volumes, ...directories.map(({ name }) => name)];
  });
}

/** Joins the services that have a name in common, and omits those without any. */
export function groupsBy(
  model: ProjectModel,
  namesOf: (service: ProjectService, key: string) => readonly string[],
): readonly VolumeGroup[] {
  let groups: VolumeGroup[] = [];
  for (const [key, service] of model.services) {
    const volumes = namesOf(service, key);
    if (volumes.length === 0) continue;
    const joined = groups.filter((group) => group.volumes.some((each) => volumes.includes(each)));
    groups = groups.filter((group) => !joined.includes(group));
    groups.push({
      services: [...joined.flatMap((group) => group.services), key],
      volumes: [...new Set([...joined.flatMap((group) => group.volumes), ...volumes])],
    });
  }
  return groups;
}

/** Returns the volumes of which all the service's tasks need one copy. An external one must be in `existing`. */
export function localVolumesOf(
  project: string,
  model: ProjectModel,
  service: ProjectService,
  existing: Pick<ReadonlySet<string>, "has">,
): readonly string[] {
  if (isGlobal(service) || runsAnywhere(service)) return [];
  return mountedLocalVolumes(project, model, service, existing);
}

export function mountedLocalVolumes(
  project: string,
  model: ProjectModel,
  service: ProjectService,
  existing: Pick<ReadonlySet<string>, "has">,
): readonly string[] {
  return (service.volumes ?? []).flatMap(({ type, source = "" }) => {
    const volume = type === "volume" ? model.volumes.get(source) : undefined;
    if (!volume) return [];
    const name = scopedName(project, source, volume);
    const { driver = "local", driver_opts: options = new Map() } = volume;
    const isLocal = isExternal(volume)
      ? existing.has(name)
      : driver === "local" && options.size === 0;
    // A template names a volume per slot or node.
    return isLocal && !name.includes("{{") ? name : [];
  });
}

/** Finds the replicas' anonymous volumes by name, because the service may not list those of its image yet. */
export function slotVolumesOf(
  key: string,
  { project, model, cluster }: Omit<PathInput, "host">,
): readonly { readonly name: string; readonly isListed: boolean }[] {
  const service = model.services.get(key);
  if (!service || isGlobal(service) || runsAnywhere(service)) return [];
  const { volumes = [], deploy: { replicas = 1 } = {} } = service;
  return [...cluster.data.keys()]
    .filter(
      (name) => name.startsWith(`${project}_${key}.`) && Number(name.split(".").at(-1)) <= replicas,
    )
    .flatMap((name) => {
      const template = name.replace(/\d+$/, "{{.Task.Slot}}");
      const use = volumes.find(
        ({ target }) => anonymousVolumeName(project, key, target) === template,
      );
      return use && use.source !== template ? [] : { name, isListed: use !== undefined };
    });
}

export interface DataLocation {
  readonly name: string;
  readonly nodeId: string;
}

export function locationsOf(
  names: readonly string[],
  { data, hasGroups }: PathCluster,
): readonly DataLocation[] {
  return names
    .filter((name) => !hasGroups || !isAnchor(name))
    .flatMap((name) => data.get(name)?.nodeIds.map((nodeId) => ({ name, nodeId })) ?? []);
}

/**
 * Returns the nodes on which the services could run together: that of their data, if they have any.
 * The error completes a sentence after "but".
 */
export function possibleNodes(
  services: readonly string[],
  locations: readonly DataLocation[],
  { model, cluster }: { readonly model: ProjectModel; readonly cluster: PathCluster },
): Result<readonly [Node, ...Node[]], string> {
  const constraints = services.flatMap((key) => constraintsOf(model.services.get(key)));
  const theirs = `the constraints of ${services.join(" and ")}`;
  const homes = new Map<Node, string>();
  for (const { name: key, nodeId } of locations) {
    const name = cluster.data.get(key)?.convertedTo ?? key;
    const node = cluster.nodes.find(({ id }) => id === nodeId);
    if (!node)
      return err(
        `${name} has its data on a node that has left the swarm: restore it with "skein volume import --replace ${name}" or "skein volume restore ${name}", ` +
          `name a node that has it with "skein volume choose ${name} NODE", or give it up with "skein volume forget ${name}"`,
      );
    homes.set(node, `${name} has its data on ${displayName(node)}`);
  }
  const [[home], where] = [homes.keys(), [...homes.values()].join(", and ")];
  if (homes.size > 1)
    return err(
      `${where}: bring them to one node with "skein volume move" or "skein volume choose"`,
    );
  if (home && satisfiesAll(home, constraints)) return ok([home]);
  if (home)
    return err(`${where}, which ${theirs} exclude: change them, or first run "skein volume move"`);
  const [first, ...others] = cluster.nodes.filter(
    (node) => isUsable(node) && satisfiesAll(node, constraints),
  );
  return first ? ok([first, ...others]) : err(`no active node meets ${theirs}: change them`);
}

/** Returns the nodes on which a new task can start now, or all of them if there is none. */
export function preferActive(nodes: readonly [Node, ...Node[]]): readonly [Node, ...Node[]] {
  const [first, ...others] = nodes.filter(
    ({ spec }) => spec.availability === NodeSpec_Availability.ACTIVE,
  );
  return first ? [first, ...others] : nodes;
}

/** A paused node counts, because a pause is brief and data stays. */
function isUsable(node: Node): boolean {
  return takesTasks(node) && node.spec.availability !== NodeSpec_Availability.DRAIN;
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
