import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import test, { type ExecutionContext } from "ava";
import { temporaryFolder } from "../node/state-backup/support.ts";

/** Checks a tree whose files each import one other file, and returns the broken rules. */
function brokenRules(
  t: ExecutionContext,
  imports: Readonly<Record<string, string>>,
): readonly string[] {
  const cwd = temporaryFolder(t);
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text);
  };
  write("tsconfig.json", "{}");
  for (const [from, to] of Object.entries(imports)) {
    write(`src/${from}.ts`, `import "${"../".repeat(from.split("/").length - 1)}${to}.ts";`);
    write(`src/${to}.ts`, "export {};");
  }
  const options = ["--config", resolve(".dependency-cruiser.mjs"), "src"];
  const { stdout } = spawnSync(resolve("node_modules/.bin/depcruise"), options, {
    cwd,
    encoding: "utf8",
  });
  return [...stdout.matchAll(/error (\S+): src/g)].map(([, rule = ""]) => rule).sort();
}

test("layers: a circle between two features fails, although no files form one", (t) => {
  const imports = {
    "features/backups/cli/a": "features/volumes/cli/b",
    "features/volumes/cli/c": "features/backups/cli/d",
    "features/new/cli/e": "cli/f",
    "features/hosts/core/g": "cli/h",
  };

  t.deepEqual(brokenRules(t, imports), [
    "floor:features/volumes",
    "layer:features/*/core",
    "unlisted-floor",
  ]);
});

test("layers: an ordered folder imports only earlier ones", (t) => {
  const imports = {
    "features/compose/cli/up/a": "features/compose/cli/files/b",
    "features/compose/cli/data/c": "features/compose/cli/up/d",
    "features/compose/cli/commands/e": "features/compose/cli/f",
    "features/compose/cli/new/g": "features/compose/cli/files/b",
  };

  t.deepEqual(brokenRules(t, imports), [
    "order:features/compose/cli/commands",
    "order:features/compose/cli/data",
    "unlisted-order:features/compose/cli",
  ]);
});
