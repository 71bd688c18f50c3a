import { NodeSpec_Availability, NodeStatus_State, type Node } from "../../model/generated/types.ts";

export function isDown({ status }: Node): boolean {
  return status?.state === NodeStatus_State.DOWN;
}

export function availabilityOf({ spec }: Node): NodeSpec_Availability {
  return spec?.availability ?? NodeSpec_Availability.ACTIVE;
}

/**
 * True if tasks must leave the node because it is removed, down or drained. They stay on UNKNOWN
 * nodes, which are common after a leader change. Source: swarmkit orchestrator.InvalidNode.
 */
export function isInvalidNode(node: Node | undefined): boolean {
  return node === undefined || isDown(node) || availabilityOf(node) === NodeSpec_Availability.DRAIN;
}
