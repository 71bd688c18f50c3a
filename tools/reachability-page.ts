/** Generates docs/network/reachability.md from the reachability table. A test fails if it is stale. */
import { writeFileSync } from "node:fs";
import { PAGE, reachabilityPage } from "../test/e2e/reachability/page.ts";

writeFileSync(PAGE, await reachabilityPage());
