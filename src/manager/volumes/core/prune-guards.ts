import { deepEqual } from "../../../base/object/deep-equal.ts";
import { NodeSpec_Availability, type Node } from "../../../model/generated/types.ts";
import { unreachableProblem } from "./problems.ts";
import type { VolumeView } from "./volume-view.ts";

/**
 * Returns the volumes that the node must protect from a prune, or undefined if it already does. On a
 * drained node no container uses the homes, so the engine counts them as unused. It never prunes a directory.
 */
export function guardChangeOf(view: VolumeView, node: Node): readonly string[] | undefined {
  const inventory = view.inventoryOf(node.id);
  if (!inventory || unreachableProblem(view, node) !== undefined) return undefined;
  // A node of an earlier release reports no identities, and does not know the order.
  const isDrained = node.spec.availability === NodeSpec_Availability.DRAIN;
  const names = Object.keys(isDrained ? inventory.identities : {})
    .filter(
      (name) =>
        view.homes.get(name)?.nodeId === node.id && !Object.hasOwn(inventory.directories, name),
    )
    .sort();
  return deepEqual(names, inventory.guardedNames) ? undefined : names;
}
