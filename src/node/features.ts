/** The features that the daemon adds to the core, which imports none of them. */
import type { ApiRoute } from "../api/http/request.ts";
import type { NodeControl } from "../api/node-control.ts";
import { scheduledBackupRoutes } from "../backups/api/backups.ts";
import { restoreRoutes } from "../backups/api/restore.ts";
import { imageRoutes } from "../images/api/images.ts";
import { checkStackRoute } from "../plans/api/check-stack.ts";
import { planRoute } from "../plans/api/plan.ts";
import { ROLLOUT_ROUTES } from "../plans/api/rollouts.ts";
import { projectRoutes } from "../projects/api/projects.ts";
import { CERTIFICATE_ROUTES, PROXY_ROUTES } from "../proxy/api/proxy.ts";
import type { Clock } from "../system/clock.ts";
import { switchRoutes, type HostSwitch } from "../takeover/api/switch-routes.ts";
import { volumeDataRoutes } from "../volumes/api/volume-data.ts";
import { VOLUME_ROUTES } from "../volumes/api/volumes.ts";

interface RouteDeps {
  readonly node: NodeControl;
  readonly clock: Clock;
  /** Absent without a Docker Engine. */
  readonly hostSwitch?: HostSwitch | undefined;
}

/** Lists the HTTP routes of all features. */
export function featureRoutes({ node, clock, hostSwitch }: RouteDeps): readonly ApiRoute[] {
  return [
    ...VOLUME_ROUTES,
    ...volumeDataRoutes(node),
    ...imageRoutes({ node, clock }),
    ...PROXY_ROUTES,
    ...CERTIFICATE_ROUTES,
    ...scheduledBackupRoutes(node),
    ...restoreRoutes(node),
    checkStackRoute(),
    planRoute(),
    ...ROLLOUT_ROUTES,
    ...projectRoutes(clock),
    ...switchRoutes(hostSwitch),
  ];
}
