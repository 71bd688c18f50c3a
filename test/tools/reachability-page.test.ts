import { readFileSync } from "node:fs";
import test from "ava";
import { cellsOf, expectationOf, SOURCE_NAMES } from "../e2e/reachability/cells.ts";
import { DOCKER_DIFFERENCES } from "../e2e/reachability/docker-differences.ts";
import { PAGE, reachabilityPage } from "../e2e/reachability/page.ts";
import { EXCEPTIONS } from "../e2e/reachability/table.ts";

test("docs/network/reachability.md: matches the table (regenerate with npm run docs)", async (t) => {
  t.is(readFileSync(PAGE, "utf8"), await reachabilityPage());
});

test("docs/network/reachability.md: every exception and difference changes some cell", (t) => {
  const cells = SOURCE_NAMES.flatMap(cellsOf);
  const all = [...EXCEPTIONS, ...DOCKER_DIFFERENCES];

  const redundant = all.filter((_exception, index) => {
    const [before, after] = [all.slice(0, index), all.slice(0, index + 1)];
    return cells.every((cell) => expectationOf(cell, before) === expectationOf(cell, after));
  });

  t.deepEqual(redundant, []);
});
