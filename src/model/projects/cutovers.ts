import type { Cutover } from "../generated/types.ts";

export function isChangingData({ phase }: Cutover): boolean {
  return phase === "preparing" || phase === "stopping" || phase === "moving";
}

/** A backup may be older than the adoption's end, and its return would then start outdated containers. */
export function withoutAdoption(cutover: Cutover): Cutover {
  if (!cutover.adoption || cutover.phase === "done") return cutover;
  const error = "the cluster's state was restored from a backup";
  return { ...cutover, adoption: undefined, steps: [], services: [], phase: "starting", error };
}
