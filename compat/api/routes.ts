import { ApiError } from "../../src/api/api-error.ts";
import type { boardRoutes } from "../../src/api/board/board-routes.ts";
import { controlOf, withElectionRetry, type ControlCall } from "../../src/api/control-client.ts";
import type { ApiRequest, ApiRoute } from "../../src/api/http/request.ts";
import type { apiRoutes } from "../../src/api/routes.ts";
import type { runAction } from "../../src/node/board/actions.ts";
import { featureRoutes } from "../../src/node/features.ts";
import { withMembers } from "../wrap.ts";

/** Released requests have no caller, and every client had full access. */
const ADMIN: ApiRequest["caller"] = { kind: "local", name: "socket", role: "admin" };

type RouteFactory = (...args: readonly unknown[]) => ApiRoute | readonly ApiRoute[];

/** Released route factories take `control` as their first argument, or as a member of it. */
export function wrapRouteFactory(current: RouteFactory): RouteFactory {
  return (...args) => {
    const [first, ...rest] = args as [ControlCall | { readonly control?: ControlCall } | undefined];
    const control = typeof first === "function" ? first : first?.control;
    const routes = current(...(typeof first === "function" ? rest : args));
    return "handle" in routes
      ? withControl(routes, control)
      : routes.map((route) => withControl(route, control));
  };
}

function withControl(route: ApiRoute, control: ControlCall | undefined): ApiRoute {
  return {
    ...route,
    handle: (request: Omit<ApiRequest, "caller">) =>
      route.handle({ caller: ADMIN, ...request, ...(control && { control }) }),
  };
}

/** Released callers list no features, and their requests have no `control` or `engine`. */
export function wrapApiRoutes(current: typeof apiRoutes): typeof apiRoutes {
  return (deps, engine, ring) => {
    const control = withElectionRetry(controlOf(deps.node, deps.clock), deps.clock);
    const given: Partial<typeof deps> = deps;
    const features = given.features ?? featureRoutes(deps);
    return current(withMembers(deps, { features }), engine, ring).map((route) => ({
      ...route,
      handle: (request: Omit<ApiRequest, "control" | "caller">) =>
        route.handle({ control, engine, caller: ADMIN, ...request }),
    }));
  };
}

/** Released callers do not pass `admit`, so the routes of a read-only board must refuse writes. */
export function wrapBoardRoutes(current: typeof boardRoutes): typeof boardRoutes {
  const refuse = (): Promise<never> =>
    Promise.reject(new ApiError(403, "The board is read-only: start skeind with --board-write"));
  return (deps) =>
    current(deps).map((route) => {
      const isWrite = route.access === "update board" || route.access === "exec container";
      if (deps.isWritable || !isWrite) return route;
      return {
        ...route,
        handle: (request) => (Object.hasOwn(request, "caller") ? route.handle(request) : refuse()),
      };
    });
}

export function wrapRunAction(current: typeof runAction): typeof runAction {
  return (deps, action, signal, control: ControlCall | undefined) =>
    current(deps, action, signal, control ?? controlOf(deps.manager, deps.clock));
}
