import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import test, { type ExecutionContext } from "ava";
import * as fc from "fast-check";
import { OperationalError } from "../../src/base/errors.ts";

/** Default number of inputs per property, small enough for every test run. */
const RUNS = 100;
const SEED = 1;

/**
 * Checks a property with `runs` inputs from a fixed seed; `npm run fuzz` uses new seeds. A failure
 * prints the shrunk input and the replay command.
 */
export async function holds<T>(
  t: ExecutionContext,
  property: fc.Property<T>,
  runs = RUNS,
): Promise<void> {
  const { FUZZ_SEED: seed, FUZZ_PATH: path, FUZZ_SECONDS: seconds } = process.env;
  const report: fc.Plugin<T> = () => ({
    onAllRunsComplete(details) {
      if (seconds !== undefined) t.log(`${details.numRuns} inputs`);
      if (details.failed) t.log(`Repeat it with: ${replayCommand(t.title, details)}`);
    },
  });
  const limits = seconds === undefined ? [] : [fc.interruptAfterTimeLimit(Number(seconds) * 1000)];
  await fc.assert(property, {
    numRuns: seconds === undefined ? runs : Number.MAX_SAFE_INTEGER,
    seed: Number(seed ?? SEED),
    ...(path !== undefined && { path }),
    plugins: [report, ...limits],
  });
  t.pass();
}

/**
 * Returns the result of `parse`, or undefined if it throws a descriptive OperationalError. Other
 * exceptions are bugs and propagate.
 */
export function unlessRejected<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch (error) {
    if (error instanceof OperationalError && error.message.length > 10) return undefined;
    throw error;
  }
}

function replayCommand<T>(title: string, details: fc.RunDetails<T>): string {
  const file = relative(process.cwd(), fileURLToPath(test.meta.file));
  const path = details.counterexamplePath ?? "0";
  const match = title.replaceAll("'", "'\\''");
  return `FUZZ_SEED=${details.seed} FUZZ_PATH=${path} npx ava ${file} --match='${match}'`;
}
