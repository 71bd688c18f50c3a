import test from "ava";
import type { ApiRoute } from "../../src/api/http/request.ts";
import { Router } from "../../src/api/http/router.ts";
import { daemonRoutes } from "./support/all-routes.ts";

/** Lists the routes whose own requests reach an earlier one. */
function shadowed(routes: readonly ApiRoute[]): readonly string[] {
  const router = new Router(routes);
  const reaches = (route: ApiRoute, rest: string): boolean => {
    const path = route.path.replace(/\{\w+\*\}/g, rest).replace(/\{\w+\}/g, "x");
    return router.find(route.method, path)?.route === route;
  };
  return routes
    .filter((route) => !reaches(route, "x") || !reaches(route, "x/y"))
    .map(({ method, path }) => `${method} ${path}`);
}

test("routes: none shadows another", (t) => {
  t.deepEqual(shadowed(daemonRoutes()), []);
});

test("routes: only the alias of the network list depends on their order", (t) => {
  t.deepEqual(shadowed(daemonRoutes().toReversed()), ["GET /networks/"]);
});
