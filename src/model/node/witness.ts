// A witness is a small manager that only completes the quorum. It gets the large work of a manager,
// which is leading and storing images, only when no other can do it.
import type { Node } from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";
import { isDown } from "./condition.ts";

export function isWitness(node: Node | undefined): boolean {
  return LABELS.witness.read(node?.spec.annotations.labels) === "true";
}

/** Marks the witnesses as reserves, unless the other voters that are up are no majority. */
export function withReserves<T extends { readonly nodeId: string; readonly learner: boolean }>(
  members: readonly T[],
  nodeOf: (id: string) => Node | undefined,
): readonly (T & { readonly isReserve: boolean })[] {
  const voters = members.filter(({ learner }) => !learner).map(({ nodeId }) => nodeOf(nodeId));
  const others = voters.filter((node) => node && !isWitness(node) && !isDown(node));
  const areEnough = 2 * others.length > voters.length;
  return members.map((each) => ({
    ...each,
    isReserve: areEnough && isWitness(nodeOf(each.nodeId)),
  }));
}
