import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import test, { type ExecutionContext } from "ava";
import { canShareWorker, writeGroups } from "../../tools/test/groups.ts";
import { Report } from "../../tools/test/report.ts";
import { runStep } from "../../tools/test/run-step.ts";
import { MAX_RIGS, parseRigs, runSteps } from "../../tools/test/schedule.ts";
import type { Step } from "../../tools/test/step.ts";
import { startTimeOf } from "../e2e/rig/processes.ts";

/** Writes compiled test files into a new folder where ava finds groups. Returns the folder. */
function writeFiles(t: ExecutionContext, files: Readonly<Record<string, string>>): string {
  mkdirSync("build/test-groups", { recursive: true });
  const folder = mkdtempSync("build/test-groups/fixture-");
  t.teardown(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(folder, name), `import test from "ava";\n${text}\n`);
  }
  return folder;
}

/** Runs the files as one group in ava. */
async function runGroup(
  t: ExecutionContext,
  files: Readonly<Record<string, string>>,
  { allowSkips = true, signal = new AbortController().signal } = {},
): Promise<{ readonly passed: boolean; readonly output: string }> {
  const folder = writeFiles(t, files);
  const members = Object.keys(files).map((name) => join(folder, name));
  const groups = writeGroups(members, join(folder, "groups"));
  const lines: string[] = [];
  const report = new Report((line) => lines.push(line));
  const step: Step = { name: "group", kind: "group", command: ["ava", ...groups], cores: 1 };
  await runStep(step, report, undefined, signal);
  const passed = report.finish({ allowSkips });
  return { passed, output: lines.join("\n") };
}

const PASSING = `test("works", (t) => t.pass());`;
const SKIPPING = `test["skip"]("mounts (skipped: needs root)", () => {});`;

test("runner: a group's results are reported by file, with the details of a failure", async (t) => {
  const { passed, output } = await runGroup(t, {
    "a.test.js": PASSING,
    "b.test.js": `test("adds", (t) => t.is(1 + 1, 3, "wrong sum")); test.serial("ok", (t) => t.pass());`,
  });

  t.false(passed);
  t.regex(output, /^✔ .*\/a\.test\.ts: 1 passed \(/m);
  t.regex(output, /^✘ .*\/b\.test\.ts: 1 passed, 1 failed \(/m);
  t.regex(output, /\nslowest files[^]*\nfailures\n[^]*adds wrong sum/);
  t.regex(output, /\n2 passed, 1 failed, 0 skipped$/);
});

test("runner: the summary of a failed step omits the logs of passed tests", (t) => {
  const lines: string[] = [];
  const report = new Report((line) => lines.push(line));
  const log = ["  ✔ talks", "    ℹ first", ...Array<string>(50).fill("      more")];
  const output = [...log, "  ✘ [fail]: adds", "    ℹ own log", ...log, "  wrong sum"];
  const step: Step = { name: "unit tests", kind: "unit", command: [], cores: 1 };

  report.addStep(step, { passed: false, hasFailedTests: true, output, ms: 1 });
  report.finish({ allowSkips: true });

  t.regex(lines.join("\n"), /\nfailures\n.*unit tests\n.*adds\n.*own log\n.*wrong sum\n/);
});

test("runner: names the test that was running when its worker ended", async (t) => {
  const { passed, output } = await runGroup(t, {
    "a.test.js": `${PASSING} test("stuck", () => process.exit(1));`,
    "b.test.js": `test("later", (t) => t.pass());`,
  });

  t.false(passed);
  t.regex(output, /did not finish: .*\/a\.test\.ts: stuck$/m);
  t.notRegex(output, /did not finish: .*later/);
});

test("runner: a file that throws while it loads fails the run", async (t) => {
  const { passed, output } = await runGroup(t, { "a.test.js": `throw new Error("broken");` });

  t.false(passed);
  t.regex(output, /\nfailures\n[^]*broken[^]*\n0 passed, 1 failed, 0 skipped$/);
});

test("runner: one line explains skipped tests, and they fail the run only with --no-skips", async (t) => {
  const files = { "a.test.js": PASSING + SKIPPING };
  const allowed = await runGroup(t, files);

  t.true(allowed.passed);
  t.regex(
    allowed.output,
    /\nSkipped tests: 1 in .*\/a \(needs root\)\. Run the same command as root .*\n1 passed, 0 failed, 1 skipped$/,
  );
  t.false((await runGroup(t, files, { allowSkips: false })).passed);
});

test("runner: an interrupted step leaves no process and no temporary file", async (t) => {
  const record = join(writeFiles(t, {}), "record.json");
  const hanging = `
    import { spawn } from "node:child_process";
    import { renameSync, writeFileSync } from "node:fs";
    import { tmpdir } from "node:os";
    test("hangs", () => new Promise(() => {
      const task = spawn("sleep", ["1000"], { detached: true, cwd: tmpdir(), env: { PATH: process.env.PATH } });
      const daemon = spawn("sleep", ["1000"], { detached: true });
      writeFileSync("${record}.draft", JSON.stringify([tmpdir(), task.pid, daemon.pid]));
      renameSync("${record}.draft", "${record}");
    }));`;
  const interrupt = new AbortController();
  const run = runGroup(t, { "a.test.js": hanging }, { signal: interrupt.signal });
  while (!existsSync(record)) await setTimeout(20);
  interrupt.abort();

  t.false((await run).passed);
  const [directory, ...pids] = JSON.parse(readFileSync(record, "utf8")) as [string, ...number[]];
  t.false(existsSync(directory));
  while (pids.some((pid) => startTimeOf(pid) !== undefined)) await setTimeout(20);
});

test("environment: tests inherit neither client settings nor a TMPDIR too long for sockets", (t) => {
  const kept = { SEED: "7", SKEIN_HOSTS: "5", https_proxy: "for apt and npm" };
  const removed = { DOCKER_TLS_VERIFY: "1", SKEIN_HOST: "unix://none", FORCE_COLOR: "1" };
  const print = ["--eval", "process.stdout.write(JSON.stringify(process.env))"];
  const output = execFileSync(
    process.execPath,
    ["--import", "./build/test/support/environment.js", ...print],
    { encoding: "utf8", env: { ...kept, ...removed, TMPDIR: `/tmp/${"long".repeat(20)}` } },
  );

  t.deepEqual(JSON.parse(output), { ...kept, TMPDIR: "/tmp" });
});

test("canShareWorker: hooks, snapshots, top-level awaits and real I/O, also in a helper, need their own worker", (t) => {
  const files = {
    "plain.js": `test("waits", async () => {\n    await 1;\n});`,
    "hook.js": `test.after(() => {});`,
    "snapshot.js": `test("prints", (t) => t.snapshot(1));`,
    "await.js": `const value = await 1;`,
    "helper.js": `import { spawn } from "node:child_process";`,
    "indirect.js": `import "./helper.js";`,
  };
  const folder = writeFiles(t, files);

  t.deepEqual(
    Object.keys(files).filter((name) => canShareWorker(join(folder, name))),
    ["plain.js"],
  );
});

test("runSteps: fills the cores in order, with at most two rigs, and runs a lone step alone", async (t) => {
  const step = (name: string, kind: Step["kind"], cores: number): Step => ({
    name,
    kind,
    cores,
    command: [],
  });
  const steps = [
    ...["rig 1", "rig 2", "rig 3"].map((name) => step(name, "end-to-end", 0.5)),
    step("alone", "end-to-end", Infinity),
    ...["lint", "types"].map((name) => step(name, "static", 1)),
  ];
  const running = new Set<string>();
  const seen: string[] = [];

  await runSteps(steps, { cores: 2.5, rigs: MAX_RIGS }, async ({ name }) => {
    seen.push([...running.add(name)].join());
    await new Promise(setImmediate);
    running.delete(name);
  });

  t.deepEqual(seen, [
    "rig 1",
    "rig 1,rig 2",
    "rig 1,rig 2,lint",
    "rig 2,lint,rig 3",
    "lint,rig 3,types",
    "alone",
  ]);
});

test("runSteps: with --rigs 1, only a step without a rig runs beside a rig", async (t) => {
  const kinds = { first: "end-to-end", second: "end-to-end", lint: "static" } as const;
  const steps = Object.entries(kinds).map(([name, kind]) => ({
    name,
    kind,
    cores: 1,
    command: [],
  }));
  const running = new Set<string>();
  const seen: string[] = [];

  await runSteps(steps, { cores: 8, rigs: parseRigs("1") }, async ({ name }) => {
    seen.push([...running.add(name)].join());
    await new Promise(setImmediate);
    running.delete(name);
  });

  t.deepEqual(seen, ["first", "first,lint", "lint,second"]);
});

test("parseRigs: anything but 1 or 2 is refused", (t) => {
  for (const text of ["", "0", "3", "1.5", "one"])
    t.throws(() => parseRigs(text), { message: /^Invalid --rigs .* from 1 to 2$/ });
});

test("Report: the sum of the files' times includes those of an earlier run", (t) => {
  const lines: string[] = [];
  const report = new Report((line) => lines.push(line));
  const counts = { passed: 1, failed: 0, skipped: 0 };
  const result = { counts, skippedTitles: [], unfinishedTitles: [] };

  report.addFile({ ...result, file: "first", ms: 60_000 }, { isKept: true });
  report.addFile({ ...result, file: "second", ms: 1500 });
  report.finish({ allowSkips: false });

  t.regex(lines.join("\n"), / 61\.5 s +sum of all files/);
});
