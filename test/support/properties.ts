import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { inspect } from "node:util";
import test, { type ExecutionContext } from "ava";
import fc from "fast-check";
import { OperationalError } from "../../src/base/errors.ts";

/** Default number of inputs per property, small enough for every test run. */
const RUNS = 100;
const SEED = 1;

/**
 * Checks a property with `runs` inputs from a fixed seed; `npm run fuzz` uses new seeds. A failure
 * prints the shrunk input and the replay command.
 */
export function holds<T>(t: ExecutionContext, property: fc.IProperty<T>, runs = RUNS): void {
  finish(t, fc.check(property, parameters<T>(runs)));
}

/** `holds` for a property that is checked asynchronously. */
export async function holdsLater<T>(
  t: ExecutionContext,
  property: fc.IAsyncProperty<T>,
  runs = RUNS,
): Promise<void> {
  finish(t, await fc.check(property, parameters<T>(runs)));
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

function parameters<T>(runs: number): fc.Parameters<T> {
  const { FUZZ_SEED: seed, FUZZ_PATH: path, FUZZ_SECONDS: seconds } = process.env;
  const limit: fc.Parameters<T> =
    seconds === undefined
      ? { numRuns: runs }
      : {
          numRuns: Number.MAX_SAFE_INTEGER,
          plugins: [fc.interruptAfterTimeLimit(Number(seconds) * 1000)],
        };
  return { ...limit, seed: Number(seed ?? SEED), ...(path !== undefined && { path }) };
}

function finish<T>(t: ExecutionContext, details: fc.RunDetails<T>): void {
  if (process.env["FUZZ_SECONDS"] !== undefined) t.log(`${details.numRuns} inputs`);
  if (!details.failed) {
    t.pass();
    return;
  }
  t.log(`Repeat it with: ${replayCommand(t.title, details)}`);
  const { errorInstance: cause } = details;
  throw new Error(`${fc.defaultReportMessage(details) ?? ""}\nGot ${inspect(cause)}`, { cause });
}

function replayCommand<T>(title: string, details: fc.RunDetails<T>): string {
  const file = relative(process.cwd(), fileURLToPath(test.meta.file));
  const path = details.counterexamplePath ?? "0";
  const match = title.replaceAll("'", "'\\''");
  return `FUZZ_SEED=${details.seed} FUZZ_PATH=${path} npx ava ${file} --match='${match}'`;
}
