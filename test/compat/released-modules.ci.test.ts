import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { promisify } from "node:util";
import test from "ava";
import { parseReleasedModules } from "../../tools/compat/folder-rows.ts";

/** Maps each export, method and getter to its type, or to its parameter count if it is a function. */
type Exports = Readonly<Record<string, string | number>>;

/** Recorded from the builds of commits 1659a7a and 9667c15. */
const RELEASED = ["released-exports", "second-release-exports"].flatMap((name) => {
  const text = readFileSync(`test/fixtures/generated/${name}.json`, "utf8");
  return Object.entries(JSON.parse(text) as Readonly<Record<string, Exports>>);
});

test("compat: every released module keeps its exports and methods", async (t) => {
  for (const [module, exports] of RELEASED) {
    const namespace = (await import(`../../${module}.js`)) as object;
    for (const [path, expected] of Object.entries(exports)) {
      const keys = path.split(".");
      const key = keys.pop()!;
      const owner = keys.reduce((parent, name) => Reflect.get(parent, name) as object, namespace);
      t.true(key in owner, `${module}:${path} is missing; see compat/README.md`);
      if (expected === "getter") continue;

      const value: unknown = Reflect.get(owner, key);
      t.is<string, string>(
        typeof value,
        typeof expected === "number" ? "function" : expected,
        `${module}:${path}`,
      );
      if (typeof value === "function" && /^src\/(raft|scheduler)\//.test(module)) {
        t.true(value.length >= Number(expected), `${module}:${path} has lost a parameter`);
      }
    }
  }
});

/** Internal modules whose contents were spread over other modules. */
const DISSOLVED = /-operations$|\/(shared-volumes|canary-phase)$/;

test("compat: every module of all releases imports, unless it was internal and has no successor", async (t) => {
  const modules = parseReleasedModules(readFileSync("compat/released-modules.txt", "utf8"));
  const failed: string[] = [];
  for (const module of modules.filter((each) => each.startsWith("src/")))
    await import(`../../${module}.js`).catch(() => failed.push(module));

  t.deepEqual(
    failed.filter((module) => !DISSOLVED.test(module)),
    [],
  );
});

// An appended re-export can close an import cycle, which fails for some entry points only.
test("compat: a module with appended re-exports loads as a program's first import", async (t) => {
  const rows = readFileSync("compat/moved.tsv", "utf8").matchAll(/^([^:\t]+):\w+\t(?!\1:)/gm);
  const modules = new Set([...rows].map((row) => row[1]!));
  for (const module of modules) {
    if (!existsSync(`${module}.ts`)) continue;
    await t.notThrowsAsync(promisify(execFile)(process.execPath, [`build/${module}.js`]), module);
  }
});

// Checked in the source, because importing a tool or a benchmark may run it.
test("compat: rows for test helpers, tools and benchmarks name existing exports", (t) => {
  const table = readFileSync("compat/moved.tsv", "utf8");
  for (const [, module, name] of table.matchAll(/\t((?:test|tools|bench)\/\S+):(\w+)$/gm)) {
    const declaration = new RegExp(`^export [a-z* ]+ ${name}\\b`, "m");
    t.true(declaration.test(readFileSync(`${module}.ts`, "utf8")), `${module}:${name} is missing`);
  }
});
