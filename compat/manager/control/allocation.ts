import { allocation as createLoop } from "../../../src/manager/leader/loops/allocation.ts";
import {
  toLegacyReconciler,
  toLoopDeps,
  type LegacyLoopDeps,
  type LegacyReconciler,
} from "./reconciler.ts";

export function allocation(deps: LegacyLoopDeps): LegacyReconciler {
  return toLegacyReconciler(createLoop(toLoopDeps(deps)));
}
