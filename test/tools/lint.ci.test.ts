import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import test from "ava";
import { temporaryFolder } from "../node/state-backup/support.ts";

const FAULTY = `export async function now(store: { onCommit(): void }): Promise<number> {
  store.onCommit();
  Promise.resolve(process.pid);
  return new Date().getTime() + Math.random();
}
`;

test("lint: a file gets the typed rules, and those of its layer", (t) => {
  const cwd = temporaryFolder(t);
  const inside = (path: string): string => {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    return join(cwd, path);
  };
  for (const path of [".oxlintrc.json", "layers.mjs", "tsconfig.json", "tools/lint-rules.mjs"])
    copyFileSync(path, inside(path));
  symlinkSync(resolve("node_modules"), inside("node_modules"));
  const files = [
    "src/features/hosts/core/a.ts",
    "src/worker/a.ts",
    "src/system/real/a.ts",
    "test/a.ts",
  ];
  for (const path of files) writeFileSync(inside(path), FAULTY);

  const { stdout } = spawnSync(resolve("node_modules/.bin/oxlint"), ["--format=unix", ...files], {
    cwd,
    encoding: "utf8",
  });

  const findings = [...stdout.matchAll(/^([^:\n]+):.*\(([\w-]+)\)\]$/gm)];
  const rulesOf = (file: string): readonly string[] =>
    findings.flatMap(([, path, rule = ""]) => (path === file ? rule : [])).sort();
  const typed = ["no-floating-promises"];
  const shell = ["deterministic", ...typed, "no-restricted-globals", "no-restricted-properties"];
  const watch = "watch-store";
  t.deepEqual(files.map(rulesOf), [
    [...shell, "synchronous-pure-layers", watch],
    [...shell, watch],
    [...typed, watch],
    typed,
  ]);
});
