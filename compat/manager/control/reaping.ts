import { reaping as createLoop } from "../../../src/manager/leader/loops/reaping.ts";
import { toLegacyReconciler, type LegacyReconciler } from "./reconciler.ts";

export function reaping(): LegacyReconciler {
  return toLegacyReconciler(createLoop());
}
