/** Generates docs/cli.md from the command definitions. A test fails if it is stale. */
import { mkdirSync, writeFileSync } from "node:fs";
import { cliReference } from "./cli-reference/render.ts";

mkdirSync("docs", { recursive: true });
writeFileSync("docs/cli.md", await cliReference());
