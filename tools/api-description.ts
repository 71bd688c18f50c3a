/** Generates docs/reference/openapi.json from the API's codecs and routes. A test fails if it is stale. */
import { writeFileSync } from "node:fs";
import { apiDocument } from "../test/api/support/all-routes.ts";

writeFileSync("docs/reference/openapi.json", `${JSON.stringify(apiDocument(), null, 2)}\n`);
