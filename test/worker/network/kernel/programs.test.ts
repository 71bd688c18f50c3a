import { execFile } from "node:child_process";
import { promisify } from "node:util";
import test from "ava";
import { OperationalError } from "../../../../src/base/errors.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { realPrograms } from "../../../../src/worker/network/kernel/programs.ts";

const NEVER = new AbortController().signal;

test("programs: returns output and exit code, and throws for a missing program", async (t) => {
  const run = realPrograms(realClock);
  const script = "cat; echo bad >&2; exit 3";
  const outcome = await run(["sh", "-c", script], "in", NEVER);
  t.deepEqual(outcome, { code: 3, stdout: "in", stderr: "bad\n" });
  const error = await t.throwsAsync(run(["no-such-program"], "", NEVER));
  t.true(error instanceof OperationalError);
  t.regex(error.message, /^Cannot run no-such-program: /);
});

test("programs: an aborted signal kills the program", async (t) => {
  const controller = new AbortController();
  const ended = realPrograms(realClock)(["sleep", "1000"], "", controller.signal);
  controller.abort(new OperationalError("cancelled", "enough"));
  await t.throwsAsync(ended, { message: "enough" });
});

/** Uses up the file descriptors, runs a program, and runs it again with descriptors to spare. */
const WITHOUT_DESCRIPTORS = (module: (path: string) => string): string => `
import { closeSync, openSync } from "node:fs";
import { realClock } from ${module("system/real/clock.js")};
import { realPrograms } from ${module("worker/network/kernel/programs.js")};
const run = realPrograms(realClock);
const signal = new AbortController().signal;
const taken = [];
for (const spare of [0, 1, 3, 5]) {
  try { for (;;) taken.push(openSync("/dev/null", "r")); } catch {}
  for (const descriptor of taken.splice(0, spare)) closeSync(descriptor);
  const { code } = await run(["true"], "", signal).catch((error) => error);
  console.log(code);
}
for (const descriptor of taken) closeSync(descriptor);
console.log((await run(["true"], "", signal)).code);`;

test("programs: running out of file descriptors is a recoverable error", async (t) => {
  const module = (path: string): string =>
    JSON.stringify(new URL(`../../../../src/${path}`, import.meta.url).href);
  const { stdout } = await promisify(execFile)("sh", [
    ...["-c", 'ulimit -n 100; exec "$0" --input-type=module -e "$1"'],
    ...[process.execPath, WITHOUT_DESCRIPTORS(module)],
  ]);
  t.is(stdout, `${"unavailable\n".repeat(4)}0\n`);
});
