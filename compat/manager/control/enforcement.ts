import { enforcement as createLoop } from "../../../src/manager/leader/loops/enforcement.ts";
import {
  toLegacyReconciler,
  toLoopDeps,
  type LegacyLoopDeps,
  type LegacyReconciler,
} from "./reconciler.ts";

export function enforcement(deps: LegacyLoopDeps): LegacyReconciler {
  return toLegacyReconciler(createLoop(toLoopDeps(deps)));
}
