/**
 * npm's `prepare` script: builds Skein for `npm pack`, `npm link` and installs from a git URL.
 * Plain JavaScript, because nothing is compiled yet.
 */
import { execFileSync } from "node:child_process";
import { existsSync, lstatSync, mkdirSync, readFileSync, realpathSync, unlinkSync } from "node:fs";
import { basename, join } from "node:path";
import "./check-node.mjs";
import { cleanCommit } from "./clean-commit.mjs";

const { env } = process;

// For a git URL, npm runs this script in a nested `npm install`, then again before it packs.
const isNestedInstall = env._PACOTE_NO_PREPARE_ !== undefined;
// `npm run link` calls this script itself, because `npm link` does not from npm 12 on.
const isLink = [env.npm_command, env.npm_lifecycle_event].includes("link");

if (env.npm_command !== "ci" && !isNestedInstall) {
  removeLinkToClone();
  if (!existsSync("node_modules/typescript")) npm("ci", "--include=dev", "--no-audit", "--no-fund");
  if (!isLink || !isBuilt()) run(process.execPath, "tools/build.mjs");
}

/** True after a complete build of the present sources, such as the quickstart's. */
function isBuilt() {
  return existsSync("build/.commit") && readFileSync("build/.commit", "utf8") === cleanCommit();
}

/**
 * The nested install inherits `--global`, and replaces the target directory with a link to the
 * temporary clone. npm would unpack Skein into that clone and then delete it. The nested install
 * also deletes unpacked dependencies, so package.json sets `bundleDependencies`.
 */
function removeLinkToClone() {
  const clone = process.cwd();
  if (!basename(clone).startsWith("git-clone")) return;
  const target = join(env.npm_config_global_prefix ?? "", "lib/node_modules/skein");
  if (!existsSync(target) || !lstatSync(target).isSymbolicLink()) return;
  if (realpathSync(target) !== clone) return;
  unlinkSync(target);
  mkdirSync(target);
}

function npm(...args) {
  run("npm", ...args, "--global=false", "--location=project", "--dry-run=false");
}

/** Prints to stderr only: scripts read the file name from the output of `npm pack`. */
function run(program, ...args) {
  execFileSync(program, args, { stdio: ["ignore", 2, 2] });
}
