import type { Task } from "../model/generated/types.ts";
import { LABELS } from "../model/labels/table.ts";
import type { Restriction } from "./filter.ts";
import { peerKeysOfTask, type NodeInfo } from "./node-info.ts";

/** A peer of the task's series outweighs all others that a node can have. */
const SERIES_WEIGHT = 2 ** 20;

/** Ranks nodes by a task's peers on them. The lowest is the best. */
export type Crowding = (node: NodeInfo) => number;

/** Ranks by peers, and then by the restriction's preference. */
export function rankingFor(task: Task, restriction: Restriction): Crowding | undefined {
  const [crowding, ids] = [crowdingFor(task, restriction), restriction.preference?.()];
  if (!ids) return crowding;
  const shares = new Map(ids.map((id, at) => [id, at / (ids.length + 1)]));
  return (node) => (crowding?.(node) ?? 0) + (shares.get(node.id) ?? 1);
}

/** Returns undefined if the task cannot have peers, or if its service asks for bin packing itself. */
export function crowdingFor(
  task: Task,
  { peerHomes }: Pick<Restriction, "peerHomes">,
): Crowding | undefined {
  const keys = peerKeysOfTask(task);
  if (!keys || LABELS.placement.find(task.serviceAnnotations.labels) === "binpack")
    return undefined;
  const homes = peerHomes?.();
  return (node) =>
    SERIES_WEIGHT * node.peersOf(keys.series, task.serviceId) +
    // A peer that was placed in this round has no home yet, and one that is stopped has no task.
    Math.max(node.peersOf(keys.image, task.serviceId), homes?.get(node.id) ?? 0);
}
