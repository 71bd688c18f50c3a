/**
 * Runs each property test with new random inputs for a fixed time, one file at a time: `npm run
 * fuzz`, `npm run fuzz -- --seconds 60 build/test/cli`. `--match` is passed to ava.
 */
import { spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seconds: { type: "string", default: "10" },
    seed: { type: "string", default: String(randomInt(2 ** 31)) },
    match: { type: "string" },
  },
});
const { seconds, seed, match } = values;
/** Property test files are recognized by these imports. */
const HELPERS = /support\/properties\.js|\/text-parser\.js/;
const folders = positionals.length > 0 ? positionals : ["build/test"];
const files = folders
  .flatMap((path) =>
    path.endsWith(".js")
      ? [path]
      : readdirSync(path, { recursive: true, encoding: "utf8" }).map((name) => join(path, name)),
  )
  .filter((path) => path.endsWith(".test.js") && HELPERS.test(readFileSync(path, "utf8")))
  .sort();

console.log(`${seconds} s for each property of ${files.length} files, seed ${seed}`);
const { status } = spawnSync(
  "node_modules/.bin/ava",
  [
    "--concurrency=1",
    // Properties must not compete for their time budget.
    "--serial",
    // Generous, because a test reports only after all its properties have been checked.
    `--timeout=${10 * Number(seconds) + 600}s`,
    ...(match === undefined ? [] : [`--match=${match}`]),
    ...files,
  ],
  { stdio: "inherit", env: { ...process.env, FUZZ_SECONDS: seconds, FUZZ_SEED: seed } },
);
process.exitCode = status ?? 1;
