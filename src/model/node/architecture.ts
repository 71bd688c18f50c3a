import type { Node } from "../generated/types.ts";
import { goArchitecture } from "../task/requirements.ts";

/** Returns the name that the node reports, or "". */
export function architectureOf(node: Node | undefined): string {
  return node?.description?.platform?.architecture ?? "";
}

/** False if either is unknown. */
export function differInArchitecture(one: Node | undefined, other: Node | undefined): boolean {
  const known = [one, other].map(architectureOf).filter(Boolean);
  return new Set(known.map(goArchitecture)).size > 1;
}
