import { NodeSpec_Availability, type Node } from "../../model/generated/types.ts";
import { isDown } from "../../model/node/condition.ts";

export function availabilityOf({ spec }: Node): NodeSpec_Availability {
  return spec.availability;
}

/** True if the operator has removed or drained the node, so that its tasks must leave. */
export function isVacated(node: Node | undefined): boolean {
  return node === undefined || availabilityOf(node) === NodeSpec_Availability.DRAIN;
}

/**
 * True if the node is removed, down or drained. UNKNOWN nodes, which are common after a leader
 * change, are valid. Source: swarmkit orchestrator.InvalidNode.
 */
export function isInvalidNode(node: Node | undefined): boolean {
  return isDown(node) || isVacated(node);
}
