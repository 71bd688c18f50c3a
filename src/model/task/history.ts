import type { Labels } from "../labels/schema/label.ts";
import { LABELS } from "../labels/table.ts";

export const DEFAULT_HISTORY_MS = 7 * 86_400_000;
/** The least space for points without `history_size`. */
export const MIN_HISTORY_BYTES = 2 * 2 ** 30;

/** Returns how long the points of a service's volumes are kept, or 0. */
export function historyMsOf(labels: Labels | undefined): number {
  return LABELS.history.read(labels) ?? (LABELS.standby.isSet(labels) ? DEFAULT_HISTORY_MS : 0);
}

/** True if the service's volumes belong in a pool. */
export function wantsPool(labels: Labels | undefined): boolean {
  return LABELS.standby.isSet(labels) || historyMsOf(labels) > 0;
}
