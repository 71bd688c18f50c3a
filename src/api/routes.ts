import type { IncomingMessage, ServerResponse } from "node:http";
import { splitVersion } from "../rpc/engine-api/version.ts";
import type { Metrics } from "../system/metrics.ts";
import type { NodeControl } from "./node-control.ts";
import { configRoutes } from "./objects/configs.ts";
import type { LocalEngine } from "./engine/local-engine.ts";
import type { EventRing } from "./events/event-ring.ts";
import { apiDocument } from "./description/document.ts";
import { eventRoutes } from "./events/events.ts";
import { backupRoutes } from "./swarm/backup.ts";
import { checkStackRoute } from "../plans/api/check-stack.ts";
import { explainRoutes } from "./swarm/explain.ts";
import { jobRoutes } from "./automation/jobs.ts";
import { logRoutes } from "./objects/logs.ts";
import { networkRoutes } from "./networks/networks.ts";
import { nodeRoutes } from "./objects/nodes.ts";
import { json, type ApiRoute } from "./http/request.ts";
import { secretRoutes } from "./objects/secrets.ts";
import { serviceRoutes } from "./objects/services.ts";
import { monitoringRoutes, type NodeMonitor } from "./swarm/monitoring.ts";
import { swarmRoutes } from "./swarm/swarm.ts";
import { systemRoutes } from "./swarm/system.ts";
import { volumeDataRoutes } from "../volumes/api/volume-data.ts";
import { volumeRoutes } from "../volumes/api/volumes.ts";
import type { TokenAccess } from "../access/api/token-access.ts";
import { tokenRoutes } from "../access/api/token-routes.ts";
import { taskRoutes } from "./objects/tasks.ts";
import { imageRoutes } from "../images/api/images.ts";
import { switchRoutes, type HostSwitch } from "../takeover/api/switch-routes.ts";
import { proxyRoutes } from "./swarm/proxy.ts";
import type { Client } from "../access/api/admit.ts";
import { planRoute } from "../plans/api/plan.ts";
import { rebalanceRoutes } from "./automation/rebalance.ts";
import { rolloutRoutes } from "../plans/api/rollouts.ts";
import type { Context } from "../system/context.ts";
import { projectRoutes } from "../projects/api/projects.ts";
import { scheduledBackupRoutes } from "./swarm/backups.ts";
import { restoreRoutes } from "./swarm/restore.ts";

export type BoardHandler = (
  request: IncomingMessage,
  response: ServerResponse,
  signal: AbortSignal,
  client: Client,
) => Promise<void>;

export interface ApiDeps extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly node: NodeControl;
  readonly metrics?: Metrics | undefined;
  readonly monitor?: NodeMonitor;
  /** Absent without a Docker Engine. */
  readonly hostSwitch?: HostSwitch | undefined;
  /** Host names, besides loopback, that clients may use over plain TCP. */
  readonly allowedHosts?: readonly string[] | undefined;
  /** Name or id of the group that may use the Unix socket. Defaults to `docker` if that exists. */
  readonly socketGroup?: string | undefined;
  /** File descriptors of sockets that are already listening, by path. */
  readonly inheritedSockets?: ReadonlyMap<string, number>;
  /** Resolves once the node has loaded its swarm state. Requests wait for it. */
  readonly started?: Promise<void>;
  /** Absent if no listener may have `auth=token`. */
  readonly tokens?: TokenAccess;
  /** Serves `/board` and the paths below it. */
  readonly board?: BoardHandler;
}

/** Lists all routes. The first match wins. */
export function apiRoutes(
  {
    node,
    clock,
    entropy,
    monitor,
    hostSwitch,
  }: Pick<ApiDeps, "hostSwitch" | "monitor" | "node" | "clock" | "entropy">,
  engine: LocalEngine | undefined,
  ring: EventRing,
): readonly ApiRoute[] {
  return [
    ...systemRoutes({ node, clock, engine }),
    ...eventRoutes({ ring, engine, clock }),
    ...monitoringRoutes(monitor),
    ...swarmRoutes({ node }),
    ...tokenRoutes(entropy),
    ...backupRoutes(node),
    ...restoreRoutes(node),
    ...scheduledBackupRoutes(node),
    ...switchRoutes(hostSwitch),
    ...serviceRoutes({ entropy, engine }),
    ...jobRoutes(),
    ...taskRoutes(clock),
    ...nodeRoutes(),
    ...networkRoutes({ engine, node }),
    ...secretRoutes(),
    ...configRoutes(),
    checkStackRoute(),
    planRoute(engine),
    ...rolloutRoutes(),
    ...projectRoutes(clock),
    ...explainRoutes(),
    ...volumeRoutes(),
    ...imageRoutes({ node, clock }),
    ...proxyRoutes(),
    ...volumeDataRoutes(node),
    ...rebalanceRoutes(),
    ...logRoutes({ node, clock }),
    {
      method: "GET",
      path: "/skein/openapi.json",
      access: "read system",
      handle: async () => json(apiDocument()),
    },
  ];
}

const CLUSTER_PATH = /^\/(swarm|services|nodes|tasks|secrets|configs|explanations|board)(\/|$)/;

/** True for paths that must never reach the engine, which may belong to a different swarm. */
export function isClusterPath(path: string): boolean {
  return CLUSTER_PATH.test(splitVersion(path).rest);
}

const ROLE_PATH = /^\/(info$|networks|skein\/|containers\/(?!json$))/;

/** True for paths that a manager answers differently from other nodes. */
export function dependsOnRole(path: string): boolean {
  return isClusterPath(path) || ROLE_PATH.test(splitVersion(path).rest);
}
