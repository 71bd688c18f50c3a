import type { Route } from "../../system/rpc.ts";
import { clusterCalls } from "./clusters.ts";
import { configCalls } from "./configs.ts";
import type { ControlDeps } from "./control-deps.ts";
import { explanationCalls } from "./services/explanations.ts";
import { readOnlyObjectCalls } from "./read-only-objects.ts";
import { networkCalls } from "./networks.ts";
import { nodeCalls } from "./nodes.ts";
import { secretCalls } from "./secrets.ts";
import { serviceCalls } from "./services/services.ts";
import { stackCalls } from "./services/stacks.ts";
import { taskCalls } from "./services/tasks.ts";
import { volumeListCalls } from "./volumes.ts";
import { jobCalls } from "./services/jobs.ts";
import { rolloutCalls } from "./services/rollouts.ts";
import { entryCalls } from "./services/entry.ts";

/**
 * The core's calls of the Control API. Writes succeed only on the leader. Source of the behaviour:
 * swarmkit manager/controlapi.
 */
export function controlCalls(deps: ControlDeps): readonly Route[] {
  return [
    ...nodeCalls(deps),
    ...serviceCalls(deps),
    ...jobCalls(deps),
    ...entryCalls(deps),
    ...rolloutCalls(deps),
    ...taskCalls(deps),
    ...clusterCalls(deps),
    ...networkCalls(deps),
    ...secretCalls(deps),
    ...configCalls(deps),
    ...stackCalls(deps),
    ...volumeListCalls(deps),
    ...explanationCalls(deps),
    ...readOnlyObjectCalls(deps),
  ];
}
