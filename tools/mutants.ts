/**
 * `npm run mutants`: puts deliberate bugs into a copy of the build, one at a time, and reports the
 * test or simulation seed that catches each. Fails if any survives.
 * `npm run mutants -- NAME…` selects mutants by a part of their name or file. `--seeds N` limits
 * the simulation of a mutant that no test catches.
 */
import "../bench/without-wrappers.ts";
import { spawn } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { parseArgs } from "node:util";
import { compile } from "./compile.mjs";
import { MUTANTS } from "./mutants/list.ts";
import type { Mutant } from "./mutants/mutant.ts";
import { readTapLine } from "./test/tap.ts";

/** Limit for one run. A run that reaches it has caught nothing: the machine may just be slow. */
const RUN_MS = 20 * 60_000;

const { values: options, positionals: filters } = parseArgs({
  options: { seeds: { type: "string", default: "200" } },
  allowPositionals: true,
});
const selected = MUTANTS.filter(
  ({ name, file }) =>
    filters.length === 0 ||
    filters.some((filter) => name.includes(filter) || file.includes(filter)),
);
const workDir = mkdtempSync(join(tmpdir(), "skein-mutants-"));
process.once("exit", () => rmSync(workDir, { recursive: true, force: true }));
cpSync("build", join(workDir, "build"), { recursive: true });
for (const name of [
  "node_modules",
  "package.json",
  "tsconfig.json",
  "proto",
  "layers.mjs",
  "test",
]) {
  symlinkSync(join(process.cwd(), name), join(workDir, name));
}
writeFileSync(
  join(workDir, "ava.config.js"),
  "export default { timeout: '60s', failFast: true };\n",
);

const sets = new Map(selected.map(({ tests }) => [tests.join(" "), tests]));
for (const tests of sets.values()) {
  const failure = await failingTest(tests);
  if (failure !== undefined) throw new Error(`A test fails without any mutant: ${failure}`);
}
let survivors = 0;
for (const mutant of selected) {
  const caughtBy = await testMutant(mutant);
  if (caughtBy === undefined) survivors++;
  console.log(`${mutant.name.padEnd(40)} ${caughtBy ?? "SURVIVES"}`);
  if (caughtBy === undefined) console.log(`  ${mutant.bug} (${mutant.file})`);
}
console.log(
  `\n${selected.length} mutants, ${selected.length - survivors} caught, ${survivors} survive`,
);
process.exitCode = survivors > 0 ? 1 : 0;

/** Returns the test or seed count that catches the mutant, or undefined if it survives. */
async function testMutant(mutant: Mutant): Promise<string | undefined> {
  const text = readFileSync(mutant.file, "utf8");
  const parts = text.split(mutant.find);
  if (parts.length !== 2) {
    throw new Error(
      `"${mutant.name}": the search text occurs ${parts.length - 1} times in ${mutant.file}`,
    );
  }
  await install(mutant.file, parts.join(mutant.replace));
  try {
    const title = await failingTest(mutant.tests);
    if (title !== undefined) return `test: ${title}`;
    const seeds = await seedsUntilCaught(mutant.profile);
    return seeds === undefined ? undefined : `${seeds} seeds of ${mutant.profile}`;
  } finally {
    await install(mutant.file, text);
  }
}

/** Compiles `source` into the copy, in place of the module `file`. */
async function install(file: string, source: string): Promise<void> {
  mkdirSync(dirname(join(workDir, file)), { recursive: true });
  writeFileSync(join(workDir, file), source);
  for (const { path, text } of await compile([file], workDir)) writeFileSync(path, text);
}

/** Returns the title of the first failing test, if any. */
async function failingTest(tests: readonly string[]): Promise<string | undefined> {
  if (tests.length === 0) return undefined;
  let title: string | undefined;
  const code = await run(["node_modules/ava/entrypoints/cli.mjs", "--tap", ...tests], (line) => {
    const { text, counts } = readTapLine(line);
    if (counts.failed > 0) title ??= text?.replace("  ✘ ", "");
  });
  if (code === 0 || title !== undefined) return title;
  throw new Error(`ava exited with ${code} and named no failing test: ${tests.join(" ")}`);
}

/** Returns the first failing seed, if any. */
async function seedsUntilCaught(profile: string): Promise<number | undefined> {
  if (options.seeds === "0") return undefined;
  let failingSeed: string | undefined;
  const main = "build/test/random-runs/main.js";
  const args = ["--profile", profile, "--seeds", options.seeds, "--jobs", "1", "--no-shrink"];
  const code = await run([main, ...args, "--until-first"], (line) => {
    failingSeed ??= /^seed (\d+):/.exec(line)?.[1];
  });
  return code === 0 || failingSeed === undefined ? undefined : Number(failingSeed);
}

/** Runs Node.js on `args` in the copy, passes each line to `onLine` and returns the exit code. */
async function run(args: readonly string[], onLine: (line: string) => void): Promise<number> {
  const child = spawn(process.execPath, args, {
    cwd: workDir,
    stdio: ["ignore", "pipe", "ignore"],
    timeout: RUN_MS,
    killSignal: "SIGKILL",
  });
  const exited = new Promise<number>((resolve) => {
    child.on("close", (code) => resolve(code ?? 1));
  });
  for await (const line of createInterface({ input: child.stdout })) onLine(line);
  return exited;
}
