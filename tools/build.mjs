/**
 * `npm run build`: compiles and bundles to `build/`. `npm test` checks the types.
 * Plain JavaScript, because nothing is compiled yet.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { cleanCommit } from "./clean-commit.mjs";
import { compile } from "./compile.mjs";

/** `bin` and `src/board` exist only as bundles. */
const FOLDERS = ["src", "compat", "test", "tools", "bench"];

// To stderr: scripts read the output of `npm pack` and of the benchmarks.
process.stderr.write("Building Skein... ");
rmSync("build/.commit", { force: true });
const commit = cleanCommit();
const sources = FOLDERS.flatMap(filesIn).filter(
  (path) => path.endsWith(".ts") && !path.startsWith(join("src", "board", "/")),
);
// esbuild has printed the errors.
const outputs = await compile(sources).catch(() => process.exit(1));
for (const { path, text } of outputs) writeIfChanged(path, text);
writeIfChanged("build/tools/compile.mjs", readFileSync("tools/compile.mjs", "utf8"));
removeOutputOfDeletedSources();
await Promise.all(
  ["bundle", "board/build", "forward-modules"].map((step) => import(`../build/tools/${step}.js`)),
);
// For prepare.mjs.
if (commit !== undefined) writeFileSync("build/.commit", commit);
console.error(`done in ${process.uptime().toFixed(1)} s`);

function filesIn(folder) {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { recursive: true }).map((name) => join(folder, name));
}

function writeIfChanged(path, text) {
  if (existsSync(path) && readFileSync(path, "utf8") === text) return;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/** Finds compiled modules by their source maps, which forwarding modules lack. */
function removeOutputOfDeletedSources() {
  for (const path of FOLDERS.flatMap((folder) => filesIn(join("build", folder)))) {
    const [, module] = /^build.(.*)\.js\.map$/.exec(path) ?? [];
    if (module === undefined || existsSync(`${module}.ts`)) continue;
    for (const suffix of [".js", ".js.map"]) rmSync(`build/${module}${suffix}`, { force: true });
  }
}
