import type { ApiDeps } from "../../../src/api/routes.ts";
import { featureRoutes } from "../../../src/node/features.ts";

/** Adds the routes of all features, as the daemon does. */
export function withFeatures(deps: Omit<ApiDeps, "features">): ApiDeps {
  return { ...deps, features: featureRoutes(deps) };
}
