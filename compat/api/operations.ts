/** The released tables of operations, rebuilt from the routes. */
import { BOARD_ROUTES } from "../../src/api/board/board-routes.ts";
import { isAlias, openApiDocument, summaryOf } from "../../src/api/description/openapi.ts";
import type { Operation } from "../../src/api/description/operation.ts";
import { apiRoutes } from "../../src/api/routes.ts";
import { featureRoutes } from "../../src/node/features.ts";

/** Stands for every dependency: only handlers use them, and none is called. */
const UNUSED = {} as never;
const DEPS = { node: UNUSED, clock: UNUSED, entropy: UNUSED };
const ROUTES = apiRoutes({ ...DEPS, features: featureRoutes(DEPS) }, UNUSED, UNUSED);

function tableOf(routes: readonly Operation[], paths = /^/): Readonly<Record<string, object>> {
  const entries = routes
    .filter((route) => !isAlias(route) && paths.test(route.path))
    .map(({ method, path, summary, query, headers, accepts, answers }): [string, object] => [
      `${method} ${path}`,
      {
        summary: summaryOf({ path, summary }),
        ...(query && { query }),
        ...(headers && { headers }),
        ...(accepts && { body: accepts }),
        answers,
      },
    ]);
  return Object.fromEntries(entries);
}

export const OPERATIONS = tableOf(ROUTES);
export const BOARD_OPERATIONS = tableOf(BOARD_ROUTES);
export const BACKUP_OPERATIONS = tableOf(
  ROUTES,
  /^\/(swarm\/(backup|restore|rejoin)|skein\/backups)/,
);
export const MONITORING_OPERATIONS = tableOf(
  ROUTES,
  /^\/(metrics|livez|readyz|skein\/support-dump)/,
);
export const OBJECT_OPERATIONS = tableOf(
  ROUTES,
  /^\/(services|networks|secrets|configs|swarm\/check-stack)|\/logs$/,
);
export const CLUSTER_OPERATIONS = tableOf(
  ROUTES,
  /^\/(_ping|version|info|events|nodes|skein\/(explain|openapi))|^\/tasks(\/\{id\})?$|^\/swarm(\/(init|join|leave|update|unlock|unlockkey))?$/,
);

export function apiDocument(): object {
  return openApiDocument(ROUTES);
}
