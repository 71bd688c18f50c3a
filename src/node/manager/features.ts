// The features' parts of a manager. Their HTTP routes are listed in ../features.ts.
import { imageCalls } from "../../features/images/manager/catalog.ts";
import { imageRetention } from "../../features/images/manager/image-retention.ts";
import type { ControlDeps } from "../../manager/control-api/control-deps.ts";
import type { CreateReconciler } from "../../manager/leader/leader.ts";
import { projectCalls } from "../../features/compose/manager/project-calls.ts";
import type { Route } from "../../system/rpc.ts";
import { keptImageCalls } from "../../features/images/manager/kept-calls.ts";
import { tagCheckCall, type TagCheckDeps } from "../../features/images/manager/tag-checks.ts";
import { endedPreviews } from "../../features/compose/manager/ended-previews.ts";
import { releaseTrials } from "../../features/compose/manager/trials.ts";

/** Lists the features' calls that need only the store. `ManagerServices` lists those with state of their own. */
export function featureCalls(deps: ControlDeps & TagCheckDeps): readonly Route[] {
  return [...projectCalls(deps), ...imageCalls(deps), ...keptImageCalls(deps), tagCheckCall(deps)];
}

export const FEATURE_LOOPS: readonly CreateReconciler[] = [
  imageRetention,
  endedPreviews,
  releaseTrials,
];
