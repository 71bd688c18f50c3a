import type { OverlayPlan } from "../../overlay/overlay-plan.ts";
import type { AppliedState } from "./node-networks-deps.ts";

/** `failures` has error messages by network id. A later one replaces an earlier one. */
export function appliedStateOf(
  { networks, version, meshNetwork }: OverlayPlan,
  stream: number,
  failures: readonly (readonly [string, string])[],
  meshFailure: string | undefined,
): AppliedState {
  const failed = new Map(failures.filter(([id]) => networks.has(id)));
  if (meshNetwork && meshFailure !== undefined) failed.set(meshNetwork.id, meshFailure);
  return { stream, version, failed: Object.fromEntries(failed) };
}
