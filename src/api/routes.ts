import type { IncomingMessage, ServerResponse } from "node:http";
import { splitVersion } from "../rpc/engine-api/version.ts";
import type { Metrics } from "../system/metrics.ts";
import type { NodeControl } from "./node-control.ts";
import { configRoutes } from "./objects/configs.ts";
import type { LocalEngine } from "./engine/local-engine.ts";
import type { EventRing } from "./events/event-ring.ts";
import { eventRoutes } from "./events/events.ts";
import { backupRoutes } from "./swarm/backup.ts";
import { CLIENT_SCRIPT_ROUTE } from "./swarm/client-script.ts";
import { explainRoutes } from "./swarm/explain.ts";
import { JOB_ROUTES } from "./automation/jobs.ts";
import { keptLogRoutes, logRoutes } from "./objects/logs.ts";
import { networkRoutes } from "./networks/networks.ts";
import { nodeRoutes } from "./objects/nodes.ts";
import { json, type ApiRoute } from "./http/request.ts";
import { secretRoutes } from "./objects/secrets.ts";
import { serviceRoutes } from "./objects/services.ts";
import { monitoringRoutes, type NodeMonitor } from "./swarm/monitoring.ts";
import { swarmRoutes } from "./swarm/swarm.ts";
import { systemRoutes } from "./swarm/system.ts";
import type { TokenAccess } from "./access/token-access.ts";
import { tokenRoutes } from "./access/token-routes.ts";
import { taskRoutes } from "./objects/tasks.ts";
import type { Client } from "./access/admit.ts";
import { REBALANCE_ROUTES } from "./automation/rebalance.ts";
import type { Context } from "../system/context.ts";
import { returns, anyObject } from "./description/operation.ts";
import { ADOPT_ENTRY_ROUTE, ENTRY_ROUTE } from "./automation/entry.ts";
import { ALERT_ROUTES } from "./automation/alerts.ts";
import { incidentRoute } from "./history/incidents.ts";

export type BoardHandler = (
  request: IncomingMessage,
  response: ServerResponse,
  signal: AbortSignal,
  client: Client,
) => Promise<void>;

export interface ApiDeps extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly node: NodeControl;
  /** The routes that features add to those of the core. */
  readonly features: readonly ApiRoute[];
  readonly metrics?: Metrics | undefined;
  readonly monitor?: NodeMonitor;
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
    features,
  }: Pick<ApiDeps, "features" | "monitor" | "node" | "clock" | "entropy">,
  engine: LocalEngine | undefined,
  ring: EventRing,
): readonly ApiRoute[] {
  const routes: readonly ApiRoute[] = [
    ...systemRoutes({ node, clock, engine }),
    ...eventRoutes({ ring, engine, clock }, node),
    incidentRoute(node),
    ...monitoringRoutes(monitor),
    ...swarmRoutes({ node }),
    ...tokenRoutes(entropy),
    CLIENT_SCRIPT_ROUTE,
    ...backupRoutes(node),
    ...serviceRoutes({ entropy, engine }),
    ...JOB_ROUTES,
    ENTRY_ROUTE,
    ADOPT_ENTRY_ROUTE,
    ...ALERT_ROUTES,
    ...taskRoutes(clock),
    ...nodeRoutes(),
    ...networkRoutes({ engine, node }),
    ...secretRoutes(),
    ...configRoutes(),
    ...explainRoutes(),
    ...REBALANCE_ROUTES,
    ...logRoutes({ node, clock }),
    ...keptLogRoutes({ node, clock }),
    ...features,
    {
      method: "GET",
      path: "/skein/openapi.json",
      access: "read system",
      summary: "Get this document.",
      answers: returns("OpenAPI 3.1.", anyObject),
      // Loaded on demand, because it brings the board's routes with it.
      handle: async () => json((await import("./description/openapi.ts")).openApiDocument(routes)),
    },
  ];
  return routes;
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
