/**
 * Runs a suite of checks and tests: `node build/tools/test.js [SUITE] [FILE...] [--no-skips]`.
 * The last line is `N passed, N failed, N skipped`. A static check counts as one test.
 */
import "../test/support/environment.ts";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { Rig } from "../test/e2e/rig/rig.ts";
import { prepareRigs } from "./test/prepare-rigs.ts";
import { Report } from "./test/report.ts";
import { runStep } from "./test/run-step.ts";
import { runSteps } from "./test/schedule.ts";
import { stepsOf } from "./test/suites.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { "no-skips": { type: "boolean", default: false } },
});
const [suite = "default", ...files] = positionals;
const cores = Math.max(2, availableParallelism());
const steps = stepsOf(suite, { cores, files, groupDirectory: "build/test-groups" });
const report = new Report(console.log);

const rigs = steps.some(({ kind }) => kind === "end-to-end") ? await prepareRigs() : undefined;
const interrupt = new AbortController();
for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, () => interrupt.abort());
const { signal } = interrupt;

await runSteps(steps, cores, async (step) => {
  if (signal.aborted) return;
  // The shipped Node.js is almost twice as fast as release 20. The quick tests with real I/O cover this one.
  const usesThisNode = step.kind === "unit" && suite !== "full";
  await runStep(step, report, usesThisNode ? undefined : rigs, signal);
});
// A test that was interrupted or timed out has left its rig running.
if (rigs && !("RIG_UNAVAILABLE" in rigs.env)) await Rig.removeAbandoned();
const passed = report.finish({ allowSkips: !values["no-skips"] });
if (signal.aborted) console.error("Interrupted: not all tests have run");
process.exitCode = passed && !signal.aborted ? 0 : 1;
