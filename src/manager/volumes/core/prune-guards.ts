import { deepEqual } from "../../../base/object/deep-equal.ts";
import { NodeSpec_Availability, type Node } from "../../../model/generated/types.ts";
import { isReplacedName } from "../../../model/task/replaced-name.ts";
import { unreachableProblem } from "./problems.ts";
import { isMarked, mountedVolumes, type VolumeView } from "./volume-view.ts";

interface GuardChange {
  readonly node: Node;
  readonly names: readonly string[];
}

/**
 * Returns the nodes that must protect other volumes from a prune. A home is guarded even while its service runs:
 * when that stops, there may be no leader, or no room for a new container.
 */
export function guardChangesOf(view: VolumeView): readonly GuardChange[] {
  const mounted = new Set(
    view.services.all().flatMap((each) => mountedVolumes(view, each).map(({ name }) => name)),
  );
  return view.nodes.all().flatMap((node) => {
    const names = guardChangeOf(view, node, mounted);
    return names ? { node, names } : [];
  });
}

/** Returns undefined if the node guards the right volumes. No engine prunes a directory, or the files in a pool. */
function guardChangeOf(
  view: VolumeView,
  node: Node,
  mounted: ReadonlySet<string>,
): readonly string[] | undefined {
  const inventory = view.inventoryOf(node.id);
  if (!inventory || unreachableProblem(view, node) !== undefined) return undefined;
  const isDrained = node.spec.availability === NodeSpec_Availability.DRAIN;
  const isNeeded = (name: string): boolean =>
    view.homes.get(name)?.nodeId === node.id && (isDrained || mounted.has(name));
  // A node of an earlier release reports no identities, and does not know the order.
  const names = Object.keys(inventory.identities)
    .filter((name) => isNeeded(name) || isMarked(view, node.id, name) || isReplacedName(name))
    .filter((name) => !Object.hasOwn(inventory.directories, name))
    .filter((name) => !Object.hasOwn(inventory.pools, name))
    .sort();
  return deepEqual(names, inventory.guardedNames) ? undefined : names;
}
