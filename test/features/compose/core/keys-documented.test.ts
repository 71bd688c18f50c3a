import { readFileSync } from "node:fs";
import test from "ava";
import { deploy } from "../../../../src/features/compose/core/fields/read-deploy.ts";
import { keysOf } from "../../../../src/features/compose/core/fields/read.ts";
import { service } from "../../../../src/features/compose/core/fields/read-service.ts";

const tables = readFileSync("docs/reference/compose-keys.md", "utf8")
  .split(/^## /m)
  .filter((section) => /^.* stacks\n/.test(section))
  .join("");

for (const [section, reader] of Object.entries({ service, deploy })) {
  test(`docs/reference/compose-keys.md: documents every ${section} key of stacks`, (t) => {
    const keys = keysOf(reader);
    const missing = keys.filter((key) => !tables.includes(`\`${key}\``));

    t.true(keys.length > 5);
    t.deepEqual(missing, []);
  });
}
