import type { Route } from "../../system/rpc.ts";
import { clusterRoutes } from "./clusters.ts";
import { configRoutes } from "./configs.ts";
import type { ControlDeps } from "./control-deps.ts";
import { explanationRoutes } from "./services/explanations.ts";
import { readOnlyObjectRoutes } from "./read-only-objects.ts";
import { networkRoutes } from "./networks.ts";
import { nodeRoutes } from "./nodes.ts";
import { secretRoutes } from "./secrets.ts";
import { serviceRoutes } from "./services/services.ts";
import { stackRoutes } from "./services/stacks.ts";
import { taskRoutes } from "./services/tasks.ts";
import { imageRoutes } from "../../images/manager/catalog.ts";
import { volumeListRoutes } from "../../volumes/manager/record-routes.ts";
import { jobRoutes } from "./services/jobs.ts";
import { rolloutRoutes } from "./services/rollouts.ts";
import { projectRoutes } from "../../projects/manager/project-routes.ts";

/**
 * All routes of the Control service. Writes succeed only on the leader. Source of the behaviour:
 * swarmkit manager/controlapi.
 */
export function controlRoutes(deps: ControlDeps): readonly Route[] {
  return [
    ...nodeRoutes(deps),
    ...serviceRoutes(deps),
    ...jobRoutes(deps),
    ...rolloutRoutes(deps),
    ...taskRoutes(deps),
    ...clusterRoutes(deps),
    ...networkRoutes(deps),
    ...secretRoutes(deps),
    ...configRoutes(deps),
    ...stackRoutes(deps),
    ...projectRoutes(deps),
    ...imageRoutes(deps),
    ...volumeListRoutes(deps),
    ...explanationRoutes(deps),
    ...readOnlyObjectRoutes(deps),
  ];
}
