import { drains as createLoop } from "../../../src/manager/leader/loops/drains.ts";
import {
  toLegacyReconciler,
  toLoopDeps,
  type LegacyLoopDeps,
  type LegacyReconciler,
} from "./reconciler.ts";

export function drains(deps: LegacyLoopDeps): LegacyReconciler {
  return toLegacyReconciler(createLoop(toLoopDeps(deps)));
}
