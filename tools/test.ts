/**
 * Runs a suite of checks and tests: `node build/tools/test.js [SUITE] [FILE...] [--no-skips]`.
 * The last line is `N passed, N failed, N skipped`. A static check counts as one test.
 */
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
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
await runSteps(steps, cores, (step) =>
  runStep(step, report, step.kind === "end-to-end" ? rigs : undefined),
);
process.exitCode = report.finish({ allowSkips: !values["no-skips"] }) ? 0 : 1;
