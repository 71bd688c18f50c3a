import { readFileSync } from "node:fs";
import test from "ava";
import { cliReference } from "../../tools/cli-reference/render.ts";

test("docs/reference/cli.md: matches the command help (regenerate with npm run docs)", async (t) => {
  t.is(readFileSync("docs/reference/cli.md", "utf8"), await cliReference());
});
