import type { Standby, Task } from "../generated/types.ts";
import type { Labels } from "../labels/schema/label.ts";
import { LABELS } from "../labels/table.ts";
import { wantsPool } from "./history.ts";

/** The strongest first. With "history", the volumes have a pool but no standby. */
export const POOL_MODES: readonly Standby["mode"][] = ["auto", "manual", "history"];

export function poolModeOf(labels: Labels | undefined): Standby["mode"] | undefined {
  return LABELS.standby.read(labels) ?? (wantsPool(labels) ? "history" : undefined);
}

export function isStandbyMode(mode: string | undefined): boolean {
  return mode === "auto" || mode === "manual";
}

/** True if the task's new volumes belong in a pool, for its own service or for another that mounts them. */
export function createsInPool({ serviceAnnotations, annotations }: Task): boolean {
  return wantsPool(serviceAnnotations.labels) || LABELS.newVolumesPool.isSet(annotations.labels);
}
