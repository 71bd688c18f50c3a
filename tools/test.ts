/**
 * Runs all checks: types, lint, layers, format, unit tests, simulations, and end-to-end tests on
 * real engines. Failures are repeated at the end, and the last line is `N passed, N failed, N
 * skipped`. A static check counts as one test. `npm test -- unit` skips the end-to-end tests.
 */
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { Failures, NONE, add, closingLine, readTapLine, type Counts } from "./test/tap.ts";

interface Check {
  readonly name: string;
  readonly command: readonly string[];
  /** The output is TAP, and each test is counted separately. */
  readonly tap?: true;
}

const STATIC: readonly Check[] = [
  { name: "types of the pure layers", command: ["tsc", "-p", "tsconfig.pure.json"] },
  { name: "types of the board", command: ["tsc", "-p", "src/board"] },
  { name: "lint", command: ["eslint", "."] },
  { name: "format", command: ["prettier", "--check", "--log-level", "warn", "."] },
  { name: "layers", command: ["depcruise", "--config", ".dependency-cruiser.mjs", "src", "bin"] },
];
const UNIT: Check = { name: "unit tests and simulations", command: ["ava", "--tap"], tap: true };
/** The first group also installs the engines, before files run in parallel. */
const END_TO_END: readonly Check[] = [
  {
    name: "end-to-end tests that run alone",
    command: ["ava", "--tap", "--config", "ava.alone.config.js"],
    tap: true,
  },
  {
    name: "other end-to-end tests",
    command: ["ava", "--tap", "--config", "ava.parallel.config.js"],
    tap: true,
  },
];

interface RunContext {
  readonly print: (line: string) => void;
  readonly failures: Failures;
  /** Wrapper command, such as `nice`. */
  readonly wrapper: readonly string[];
}

const foreground: RunContext = {
  print: (line) => console.log(line),
  failures: new Failures(),
  wrapper: [],
};
let total = NONE;
let failed: readonly string[];
if (process.argv.includes("unit")) {
  total = await runAll([...STATIC, UNIT], foreground);
  failed = foreground.failures.summary();
} else {
  total = await runAll([UNIT], foreground);
  // The end-to-end tests mostly wait, which leaves enough CPU to run the static checks in parallel.
  const lines: string[] = [];
  const background: RunContext = {
    print: (line) => lines.push(line),
    failures: new Failures(),
    wrapper: ["nice", "-n", "19"],
  };
  const counts = await Promise.all([runAll(STATIC, background), runAll(END_TO_END, foreground)]);
  total = counts.reduce(add, total);
  for (const line of lines) console.log(line);
  failed = [...foreground.failures.summary(), ...background.failures.summary()];
}
for (const line of failed) console.log(line);
console.log(`\n${closingLine(total)}`);
process.exitCode = total.failed > 0 ? 1 : 0;

/** Runs the checks sequentially. */
async function runAll(checks: readonly Check[], context: RunContext): Promise<Counts> {
  let all = NONE;
  for (const check of checks) {
    const started = performance.now();
    context.print(`\n${check.name}`);
    const counts = await run(check, context);
    all = add(all, counts);
    const seconds = ((performance.now() - started) / 1000).toFixed(1);
    context.print(`  ${closingLine(counts)} in ${seconds} s`);
  }
  return all;
}

async function run(
  { name, command, tap }: Check,
  { print, failures, wrapper }: RunContext,
): Promise<Counts> {
  const [program = "", ...args] = command;
  const [first = "", ...rest] = [...wrapper, `node_modules/.bin/${program}`, ...args];
  const child = spawn(first, rest, { stdio: ["ignore", "pipe", "inherit"] });
  const exited = new Promise<number>((resolve) => {
    child.on("error", (error) => {
      console.error(`  ${name}: ${error.message}`);
      resolve(1);
    });
    child.on("close", (code) => resolve(code ?? 1));
  });

  let counts = NONE;
  for await (const line of createInterface({ input: child.stdout })) {
    const { text, counts: more } = tap ? readTapLine(line) : { text: `  ${line}`, counts: NONE };
    if (text === undefined) continue;
    print(text);
    failures.read(text, more);
    counts = add(counts, more);
  }
  const code = await exited;
  failures.end(name, code !== 0);
  if (!tap) return code === 0 ? { ...NONE, passed: 1 } : { ...NONE, failed: 1 };
  // A run that crashed or found no tests counts as a failure.
  const silent = counts.passed + counts.failed + counts.skipped === 0;
  if (counts.failed > 0 || (code === 0 && !silent)) return counts;
  const failure = { ...NONE, failed: 1 };
  // ava's TAP reporter crashes on a timeout instead of naming the test.
  const text = `  ✘ ${name}: ava exited with ${code} but no test failed. Run it without --tap to see which test or file hangs`;
  print(text);
  failures.read(text, failure);
  failures.end(name, true);
  return add(counts, failure);
}
