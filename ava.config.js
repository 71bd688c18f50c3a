// `npx ava` runs the unit tests and simulations. End-to-end tests, long tests, and the groups that
// `npm test` generates, run only if a path on the command line names them.
import { writeSync } from "node:fs";

const names = (part) => process.argv.some((argument) => argument.includes(part));

const LONG_FILES = "build/test/**/*.long.test.js";
const UNIT = {
  files: ["build/test/**/*.test.js", "!build/test/e2e/**", `!${LONG_FILES}`],
  timeout: "5m",
};
const GROUPS = { ...UNIT, files: ["build/test-groups/**/*.js"], serial: true };
const END_TO_END = {
  files: ["build/test/e2e/**/*.test.js", `!${LONG_FILES}`],
  workerThreads: false,
  serial: true,
  timeout: "10m",
};
const LONG = { ...END_TO_END, files: [LONG_FILES], timeout: "60m" };

function suite() {
  if (names(".long.")) return LONG;
  if (names("test/e2e")) return END_TO_END;
  return names("test-groups") ? GROUPS : UNIT;
}

/** Sends events as JSON lines to tools/test/run-step.ts. */
function eventForwarding() {
  const descriptor = process.env.AVA_EVENTS_FD;
  if (descriptor === undefined) return {};
  // A test that runs ava itself must not inherit the variable.
  delete process.env.AVA_EVENTS_FD;
  return {
    nonSemVerExperiments: { observeRunsFromConfig: true },
    async observeRun({ events }) {
      for await (const { type, testFile, title, skip, todo, duration } of events) {
        if (testFile === undefined) continue;
        const event = { type, testFile, title, skip, todo, duration };
        writeSync(Number(descriptor), `${JSON.stringify(event)}\n`);
      }
    },
  };
}

export default {
  ...suite(),
  ...eventForwarding(),
  require: ["environment", "listeners", "wrappers"].map(
    (name) => `./build/test/support/${name}.js`,
  ),
  // Otherwise ava runs only a share of the files on a CI service with parallel jobs.
  utilizeParallelBuilds: false,
};
