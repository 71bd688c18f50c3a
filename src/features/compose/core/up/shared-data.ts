import { err, ok, type Result } from "../../../../base/result.ts";
import type { Node } from "../../../../model/generated/types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import type { ProjectModel } from "../project/project-service.ts";
import type { PathCluster } from "./host-path.ts";
import { withServiceLabels } from "./service-labels.ts";
import {
  constraintsOf,
  localVolumesOf,
  locationsOf,
  possibleNodes,
  preferActive,
  slotVolumesOf,
  volumeGroups,
  withConstraint,
  type VolumeGroup,
} from "./volume-groups.ts";

/**
 * Labels the services that share data. They are created one by one, so the scheduler could not know
 * otherwise what the later ones need. Fails if no node could run them together.
 */
export function withSharedData(
  project: string,
  model: ProjectModel,
  cluster: PathCluster,
): Result<ProjectModel, string> {
  const services = new Map(model.services);
  const existing = new Set(cluster.data.keys());
  for (const [key, service] of services) {
    if (cluster.hasGroups && localVolumesOf(project, model, service, existing).length > 0)
      services.set(key, withServiceLabels(service, { [LABELS.sharedVolumes.key]: "true" }));
  }
  for (const group of volumeGroups(project, model, existing)) {
    const replicas = group.services.map((key) => services.get(key)?.deploy?.replicas ?? 1);
    const isShared = replicas.length > 1 || replicas.some((count) => count > 1);
    const own = group.services
      .flatMap((key) => slotVolumesOf(key, { project, model, cluster }))
      .flatMap(({ name, isListed }) => (isListed ? name : []));
    // Of several copies of a volume that is not shared, the scheduler may still find one that fits.
    const names = [...group.volumes, ...own].filter(
      (name) => (isShared && !own.includes(name)) || cluster.data.get(name)?.nodeIds.length === 1,
    );
    const locations = locationsOf(names, cluster);
    if (!isShared && new Set(locations.map(({ nodeId }) => nodeId)).size < 2) continue;
    const nodes = possibleNodes(group.services, locations, { model, cluster });
    if (!nodes.ok) return err(`${describeGroup(group, isShared)}, but ${nodes.error}`);
    const members = [...services].filter(([key]) => group.services.includes(key));
    const constraints = [...new Set(members.flatMap(([, each]) => constraintsOf(each)))].sort();
    const label = JSON.stringify({ names: [...group.volumes].sort(), constraints });
    for (const [key, service] of members) {
      const grouped = cluster.hasGroups
        ? withServiceLabels(service, { [LABELS.volumeGroup.key]: label })
        : withConstraint(service, `node.id==${fallbackNode(nodes.value, cluster).id}`);
      services.set(key, grouped);
    }
  }
  return ok({ ...model, services });
}

function fallbackNode(nodes: readonly [Node, ...Node[]], { ownId }: PathCluster): Node {
  const active = preferActive(nodes);
  return active.find(({ id }) => id === ownId) ?? active[0];
}

function describeGroup({ services, volumes }: VolumeGroup, isShared: boolean): string {
  if (!isShared) return `${services.join("")} needs its volumes on one node`;
  const users = services.length > 1 ? services.join(", ") : `The replicas of ${services.join("")}`;
  return `${users} share volume${volumes.length > 1 ? "s" : ""} ${volumes.join(", ")}`;
}
