import { readFileSync } from "node:fs";
import test from "ava";
import {
  PAGE,
  allRoutes,
  engineRoutes,
  isAdmitted,
  routesPage,
  samplePath,
} from "./routes-page.ts";
import { createToken, openRoleScene } from "./scene.ts";

test("docs/reference/role-routes.md: is up to date (regenerate with npm run docs)", async (t) => {
  t.is(readFileSync(PAGE, "utf8"), await routesPage());
});

test("docs/reference/role-routes.md: a daemon refuses every request that the page refuses", async (t) => {
  const { admin, bearer } = await openRoleScene(t);
  for (const [Role, Stacks] of [
    ["viewer", []],
    ["deployer", ["shop"]],
  ] as const) {
    const send = await bearer(await createToken(admin, { Role, Stacks }));
    for (const route of [...allRoutes(), ...engineRoutes()].filter(
      (each) => !isAdmitted(Role, each),
    )) {
      const line = `${route.method} ${samplePath(route.path)}`;
      t.is((await send(line)).status, 403, `${Role}: ${line}`);
    }
  }
});
