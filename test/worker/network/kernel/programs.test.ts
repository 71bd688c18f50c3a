import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import test from "ava";
import { OperationalError } from "../../../../src/base/errors.ts";
import { realClock } from "../../../../src/system/real/clock.ts";
import { realPrograms } from "../../../../src/worker/network/kernel/programs.ts";
import { ShellPool } from "../../../../src/worker/engine/shell-pool.ts";
import { until } from "../../../e2e/rig/shell.ts";
import { testNeeding } from "../../../support/requirements.ts";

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

/** `env` hides the script, which would otherwise be started directly. */
const PRINT_PARENT = ["env", "sh", "-c", "echo $PPID"];

test("programs: a listing does not fork this process", async (t) => {
  const { stdout } = await realPrograms(realClock)(PRINT_PARENT, "", NEVER);
  t.not(Number(stdout), process.pid);
});

test("programs: short input does not fork this process, and any input arrives unchanged", async (t) => {
  const run = realPrograms(realClock);
  t.not(Number((await run(PRINT_PARENT, "unread", NEVER)).stdout), process.pid);
  for (const input of ["it's\n", "$HOME `id` \\n %s ü\n\n", "a\0b", "long ".repeat(50_000)])
    t.deepEqual(await run(["cat"], input, NEVER), { code: 0, stdout: input, stderr: "" });
});

test("programs: a program runs once, even if its shell is killed or it exits with 127", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "programs-"));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const killShell = `[ $PPID = ${process.pid} ] || kill -9 $PPID`;
  for (const [at, end] of [killShell, "no-such-program"].entries()) {
    const file = join(directory, String(at));
    const argv = ["env", "sh", "-c", `echo ran >> "$1"; ${end}`, "sh", file];
    t.not((await realPrograms(realClock)(argv, "", NEVER)).code, 0);
    t.is(readFileSync(file, "utf8"), "ran\n");
  }
});

test("ShellPool: passes arguments, both outputs and the exit code unchanged", async (t) => {
  const pool = new ShellPool(process.env);
  for (const word of ["", "it's", "$HOME `id` \\n *", "two\nlines\n", "ü; exit"]) {
    const argv = ["sh", "-c", 'cat; printf %s "$0"; printf %s "$0" >&2; exit 3', word];
    t.deepEqual(await pool.run(argv, "", NEVER), { code: 3, stdout: word, stderr: word });
  }
  t.is((await pool.run(["seq", "100000", "199999"], "", NEVER))?.stdout.length, 700_000);
});

test("ShellPool: reuses a shell, and replaces one that was killed", async (t) => {
  const pool = new ShellPool(process.env);
  const shellPid = async (): Promise<number> =>
    Number((await pool.run(PRINT_PARENT, "", NEVER))?.stdout);
  const first = await shellPid();
  t.is(await shellPid(), first);

  t.like(await pool.run(["sh", "-c", "kill -9 $PPID"], "", NEVER), { code: 128 });

  const second = await shellPid();
  t.true(second > 0 && second !== first);
});

testNeeding("Linux")(
  "ShellPool: an abort kills the running program, and the next result is clean",
  async (t) => {
    const pool = new ShellPool(process.env);
    const shellPid = (await pool.run(PRINT_PARENT, "", NEVER))?.stdout.trim();
    const controller = new AbortController();
    const ended = pool.run(["sh", "-c", "echo stale; exec sleep 1000"], "", controller.signal);

    controller.abort();

    t.is(await ended, undefined);
    await until("the shell has ended", () => !existsSync(`/proc/${shellPid}`));
    t.like(await pool.run(["echo", "next"], "", NEVER), { stdout: "next\n" });
  },
);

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
