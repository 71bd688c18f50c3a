/** The features that the daemon adds to the core, which imports none of them. */
import type { ApiRoute } from "../api/http/request.ts";
import type { NodeControl } from "../api/node-control.ts";
import { scheduledBackupRoutes } from "../features/backups/api/backups.ts";
import { restoreRoutes } from "../features/backups/api/restore.ts";
import { CUTOVER_ROUTES } from "../features/compose/api/cutovers.ts";
import { imageRoutes } from "../features/images/api/images.ts";
import { checkStackRoute } from "../features/plans/api/check-stack.ts";
import { planRoute } from "../features/plans/api/plan.ts";
import { ROLLOUT_ROUTES } from "../features/plans/api/rollouts.ts";
import { projectRoutes } from "../features/compose/api/projects.ts";
import { CERTIFICATE_ROUTES, PROXY_ROUTES } from "../features/proxy/api/proxy.ts";
import { POINTS_ROUTE } from "../features/standby/api/points.ts";
import { failoverRoute } from "../features/standby/api/failover.ts";
import type { Clock } from "../system/clock.ts";
import { switchRoutes, type HostSwitch } from "../features/takeover/api/switch-routes.ts";
import { volumeDataRoutes } from "../features/volumes/api/volume-data.ts";
import { VOLUME_ROUTES } from "../features/volumes/api/volumes.ts";
import { copyRoutes, type HostCopies } from "../features/standby/api/copies.ts";
import { projectDataRoutes } from "../features/compose/api/project-data.ts";

interface RouteDeps {
  readonly node: NodeControl;
  readonly clock: Clock;
  /** Absent without a Docker Engine. */
  readonly hostSwitch?: HostSwitch | undefined;
  readonly copies?: HostCopies;
}

/** Lists the HTTP routes of all features. */
export function featureRoutes({ node, clock, hostSwitch, copies }: RouteDeps): readonly ApiRoute[] {
  return [
    ...VOLUME_ROUTES,
    ...volumeDataRoutes(node),
    failoverRoute(node),
    POINTS_ROUTE,
    ...copyRoutes(copies),
    ...imageRoutes({ node, clock }),
    ...PROXY_ROUTES,
    ...CERTIFICATE_ROUTES,
    ...scheduledBackupRoutes(node, clock),
    ...restoreRoutes(node),
    checkStackRoute(),
    planRoute(),
    ...ROLLOUT_ROUTES,
    ...projectRoutes(clock),
    ...projectDataRoutes(node),
    ...CUTOVER_ROUTES,
    ...switchRoutes(hostSwitch),
  ];
}
