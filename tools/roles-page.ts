/** Generates docs/reference/role-routes.md. A test fails if it is stale. */
import { writeFileSync } from "node:fs";
import { PAGE, routesPage } from "../test/api/access/routes-page.ts";

writeFileSync(PAGE, await routesPage());
