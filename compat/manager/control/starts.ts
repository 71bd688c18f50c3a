import { delayedStarts as createLoop } from "../../../src/manager/leader/loops/delayed-starts.ts";
import {
  toLegacyReconciler,
  toLoopDeps,
  type LegacyLoopDeps,
  type LegacyReconciler,
} from "./reconciler.ts";

export function starts(deps: LegacyLoopDeps): LegacyReconciler {
  return toLegacyReconciler(createLoop(toLoopDeps(deps)));
}
