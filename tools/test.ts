/**
 * Runs a suite of checks and tests: `node build/tools/test.js [SUITE] [NAME...] [--no-skips] [--shard I/N] [--rigs N]`.
 * With paths in place of the suite, it runs their tests of every tier.
 * The last line is `N passed, N failed, N skipped`. A static check counts as one test.
 * The suites `long` and `release` omit the files that have passed with the same source, unless `--again` is given.
 */
import "../test/support/environment.ts";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { messageOf } from "../src/base/errors.ts";
import { Rig } from "../test/e2e/rig/rig.ts";
import { KeptResults, sourceState } from "./test/kept-results.ts";
import { prepareRigs } from "./test/prepare-rigs.ts";
import { Report } from "./test/report.ts";
import { remainingSteps, runAndKeep } from "./test/resume.ts";
import { runStep } from "./test/run-step.ts";
import { MAX_RIGS, parseRigs, runSteps } from "./test/schedule.ts";
import type { Step } from "./test/step.ts";
import { stepsOf } from "./test/suites.ts";
import { selectShard } from "./test/tiers.ts";

const flag = { type: "boolean", default: false } as const;
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    "no-skips": flag,
    again: flag,
    list: flag,
    shard: { type: "string", default: "1/1" },
    rigs: { type: "string", default: String(MAX_RIGS) },
  },
});
const [suite = "default", ...names] = positionals;
const cores = Math.max(2, availableParallelism());
const capacity = { cores, rigs: orExit(() => parseRigs(values.rigs)) };
const report = new Report(console.log);
const state = suite === "long" || suite === "release" ? sourceState(".") : undefined;
const results = state === undefined ? undefined : new KeptResults(join("build/long-tests", state));

const selected = orExit(selectedSteps);
const steps = results && !values.again ? remainingSteps(selected, results, report) : selected;
if (values.list) {
  for (const { name } of steps) console.log(`to run: ${name}`);
  process.exit();
}
if (results)
  console.log(`${steps.length} of ${selected.length} files to run. Results: ${results.directory}`);

const rigs = steps.some(({ kind }) => kind === "end-to-end") ? await prepareRigs() : undefined;
const interrupt = new AbortController();
for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, () => interrupt.abort());
const { signal } = interrupt;

await runSteps(steps, capacity, async (step) => {
  if (signal.aborted) return;
  // The quick tests with real I/O cover this machine's Node.js, and the others the shipped one.
  const usesThisNode = step.kind === "unit" && suite !== "ci";
  const run = () => runStep(step, report, usesThisNode ? undefined : rigs, signal);
  await (results ? runAndKeep(step, results, run, signal) : run());
});
// A test that was interrupted or timed out has left its rig running.
if (rigs && !("RIG_UNAVAILABLE" in rigs.env)) await Rig.removeAbandoned();
const passed = report.finish({ allowSkips: !values["no-skips"] });
if (signal.aborted)
  console.error(
    `Interrupted: ${results ? "the same command continues" : "not all tests have run"}`,
  );
process.exitCode = passed && !signal.aborted ? 0 : 1;

function selectedSteps(): readonly Step[] {
  const all = stepsOf(suite, { cores, names, groupDirectory: "build/test-groups" });
  return selectShard(all, values.shard);
}

/** Exits with status 2 if `read` rejects the command line. */
function orExit<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    console.error(messageOf(error));
    process.exit(2);
  }
}
