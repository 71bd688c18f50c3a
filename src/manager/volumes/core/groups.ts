import { satisfiesAll } from "../../../model/constraint.ts";
import type { Node, Service, ServiceSpec } from "../../../model/generated/types.ts";
import type { VolumeGroup } from "../../../model/labels/schema/volume-types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { nodesWithCopy, type VolumeUse } from "./copies.ts";
import { currentHome, hasCopy, type VolumeView } from "./volume-view.ts";
import { namedVolumesOf, plainVolumeNamesOf } from "../../../model/task/named-volumes.ts";
import { isReady } from "../../../scheduler/filters.ts";
import { memoize } from "../../../base/object/memoize.ts";

const parsedGroupOf = memoize(({ annotations }: ServiceSpec) => {
  const group = LABELS.volumeGroup.read(annotations.labels);
  return { group, names: new Set(group?.names) };
});

export function groupOf({ spec }: Service, name: string): VolumeGroup | undefined {
  const { group, names } = parsedGroupOf(spec);
  return names.has(name) ? group : undefined;
}

/** Returns those of the volumes that are on a member of the cluster, each with its node. */
export function located(
  view: VolumeView,
  names: readonly string[],
): readonly { readonly name: string; readonly node: Node }[] {
  return names.flatMap((name) => {
    const [nodeId = "", ...others] = view.homes.get(name)
      ? [currentHome(view, name)?.nodeId]
      : nodesWithCopy(view, name, []);
    const node = view.nodes.get(nodeId);
    return node && others.length === 0 ? { name, node } : [];
  });
}

/** Returns the ids of the nodes on which some service of the group could not run. */
export function excludedIds(view: VolumeView, { constraints }: VolumeGroup): readonly string[] {
  return view.nodes.all().flatMap((node) => (satisfiesAll(node, constraints) ? [] : node.id));
}

/**
 * Returns the id of the node on which the services have their other data, or "". A node that has
 * this volume too does not count: archives of all of them are restored elsewhere, one by one.
 */
export function nodeOfOthers(
  view: VolumeView,
  name: string,
  services: readonly Service[],
  uses: readonly VolumeUse[],
): string {
  const names = services.flatMap((service) => [
    ...plainVolumeNamesOf(service.spec.task),
    ...(groupOf(service, name)?.names ?? []),
  ]);
  // Only tasks know the volumes that have a slot in their name, as a project's anonymous ones do.
  const beside = uses.flatMap(({ task }) => namedVolumesOf(task).map((each) => each.name));
  const others = located(
    view,
    [...new Set([...names, ...beside])].filter(
      (each) => each !== name || view.homes.get(name)?.path,
    ),
  );
  return (
    others.find(({ node }) => isReady(node) && hasCopy(view, node.id, name) === false)?.node.id ??
    ""
  );
}
