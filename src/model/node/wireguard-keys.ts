import type { Node } from "../generated/types.ts";
import { FEATURES } from "./features.ts";
import { LABELS } from "../labels/table.ts";

export const isWireGuardKey = FEATURES.encryption.isValid;

/** Returns "" if the node has not reported a valid key. */
export function wireGuardKeyOf(node: Pick<Node, "description"> | undefined): string {
  const key = LABELS.wireGuardKey.read(node?.description?.engine?.labels) ?? "";
  return isWireGuardKey(key) ? key : "";
}
