import { NodeStatus_State, type Node } from "../../src/model/generated/types.ts";

/** A released caller may omit the status. */
export function isDown({ status }: Partial<Node>): boolean {
  return status?.state === NodeStatus_State.DOWN;
}
