/** Generates docs/reference/cli.md from the command definitions. A test fails if it is stale. */
import { writeFileSync } from "node:fs";
import { cliReference } from "./cli-reference/render.ts";

writeFileSync("docs/reference/cli.md", await cliReference());
