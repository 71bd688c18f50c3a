import { replicaCounts as createLoop } from "../../../src/manager/leader/loops/replicas.ts";
import {
  toLegacyReconciler,
  toLoopDeps,
  type LegacyLoopDeps,
  type LegacyReconciler,
} from "./reconciler.ts";

export function replication(deps: LegacyLoopDeps): LegacyReconciler {
  return toLegacyReconciler(createLoop(toLoopDeps(deps)));
}
