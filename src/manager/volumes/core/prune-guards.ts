import { deepEqual } from "../../../base/object/deep-equal.ts";
import { NodeSpec_Availability, type Node } from "../../../model/generated/types.ts";
import { isReplacedName } from "../../../model/task/replaced-name.ts";
import { unreachableProblem } from "./problems.ts";
import { isMarked, type VolumeView } from "./volume-view.ts";

/**
 * Returns the volumes that the node must protect from a prune, or undefined if it already does. No container uses
 * old data, or the homes of a drained node, so the engine counts them as unused. It never prunes a directory.
 */
export function guardChangeOf(view: VolumeView, node: Node): readonly string[] | undefined {
  const inventory = view.inventoryOf(node.id);
  if (!inventory || unreachableProblem(view, node) !== undefined) return undefined;
  const isDrained = node.spec.availability === NodeSpec_Availability.DRAIN;
  const isIdleHome = (name: string): boolean =>
    isDrained && view.homes.get(name)?.nodeId === node.id;
  // A prune deletes no files in a pool.
  const isOld = (name: string): boolean =>
    (isMarked(view, node.id, name) || isReplacedName(name)) &&
    !Object.hasOwn(inventory.pools, name);
  // A node of an earlier release reports no identities, and does not know the order.
  const names = Object.keys(inventory.identities)
    .filter(
      (name) => (isIdleHome(name) || isOld(name)) && !Object.hasOwn(inventory.directories, name),
    )
    .sort();
  return deepEqual(names, inventory.guardedNames) ? undefined : names;
}
