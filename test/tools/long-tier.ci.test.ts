import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import type { ExecutionContext } from "ava";
import { KeptResults, sourceState } from "../../tools/test/kept-results.ts";
import { RELEASE_SET } from "../../tools/test/release-set.ts";
import { stepsOf } from "../../tools/test/suites.ts";
import { testNeeding } from "../support/requirements.ts";

const test = testNeeding("git");

/** A repository whose long tests record their runs. A file in `build/` makes one fail or hang. */
class Checkout {
  readonly folder = mkdtempSync(join(tmpdir(), "checkout-"));

  constructor(t: ExecutionContext, names: readonly string[]) {
    t.teardown(() => rmSync(this.folder, { recursive: true }));
    symlinkSync(resolve("node_modules"), join(this.folder, "node_modules"));
    this.write(".gitignore", "build\nnode_modules");
    this.write("package.json", '{ "type": "module" }');
    const config = JSON.stringify(resolve("ava.config.js"));
    this.write(
      "ava.config.js",
      `import all from ${config}; export default { ...all, require: [] };`,
    );
    for (const name of names) {
      this.write(`test/${name}.long.test.ts`, "// Load: alone");
      this.write(
        `build/test/${name}.long.test.js`,
        `import { appendFileSync, existsSync } from "node:fs";
        import test from "ava";
        test("works", async (t) => {
          appendFileSync("build/runs", "${name} ");
          if (existsSync("build/hang-${name}")) await new Promise(() => setInterval(() => {}, 1000));
          t.false(existsSync("build/fail-${name}"));
        });`,
      );
    }
    this.#git("init", "--quiet");
    this.commit();
  }

  write(path: string, content = ""): void {
    mkdirSync(dirname(join(this.folder, path)), { recursive: true });
    writeFileSync(join(this.folder, path), content);
  }

  commit(): void {
    this.#git("add", "--all");
    this.#git("-c", "user.name=Test", "-c", "user.email=a@b.test", "commit", "-qm", "test");
  }

  /** Runs the long tier. Interrupts it once the test `interruptAt` has begun. */
  async run(args: readonly string[] = [], interruptAt?: string) {
    this.write("build/runs");
    const runs = (): string => readFileSync(join(this.folder, "build/runs"), "utf8").trim();
    const child = spawn(process.execPath, [resolve("build/tools/test.js"), "long", ...args], {
      cwd: this.folder,
      stdio: ["ignore", "pipe", "ignore"],
    });
    const ended = Promise.all([text(child.stdout), once(child, "close")]);
    if (interruptAt !== undefined) {
      while (!runs().includes(interruptAt) && child.exitCode === null) await setTimeout(20);
      child.kill("SIGINT");
    }
    const [output] = await ended;
    const counts = output.trimEnd().split("\n").at(-1);
    return { ran: runs(), code: child.exitCode, counts, output };
  }

  #git(...args: readonly string[]): void {
    execFileSync("git", args, { cwd: this.folder, env: { PATH: process.env["PATH"] } });
  }
}

test("test:long: the next run repeats a failed and an interrupted file, and counts the passed one", async (t) => {
  const checkout = new Checkout(t, ["first", "second", "third", "zeta"]);
  const faults = ["build/fail-second", "build/hang-third"];
  for (const path of faults) checkout.write(path);

  const interrupted = await checkout.run([], "third");
  for (const path of faults) rmSync(join(checkout.folder, path));

  t.like(interrupted, { ran: "first second third", code: 1 });
  const [, directory = ""] = /Results: (.*)/.exec(interrupted.output) ?? [];
  t.true(existsSync(join(checkout.folder, directory, "second.long.test.log")));
  const counts = "4 passed, 0 failed, 0 skipped";
  t.like(await checkout.run(), { ran: "second third zeta", code: 0, counts });
  t.like(await checkout.run(), { ran: "", code: 0, counts });
});

test("test:long: a result holds until the source changes, or a repetition fails", async (t) => {
  const checkout = new Checkout(t, ["first", "second"]);
  const ran = async (...args: string[]) => (await checkout.run(["first", ...args])).ran;

  t.deepEqual([await ran(), await ran()], ["first", ""]);
  checkout.write("src/new.ts", "1");
  t.deepEqual([await ran(), await ran()], ["first", ""]);
  checkout.commit();
  t.is(await ran(), "first");
  checkout.write("src/new.ts", "2");
  t.is(await ran(), "first");
  checkout.write("build/fail-first");
  t.deepEqual([await ran("--again"), await ran()], ["first", "first"]);
});

test("test:release: omits a file that has passed, and fails if a listed file is missing", (t) => {
  const checkout = new Checkout(t, ["other"]);
  const cwd = checkout.folder;
  const args = [resolve("build/tools/test.js"), "release", "--list"];
  const list = (): string =>
    execFileSync(process.execPath, args, { cwd, encoding: "utf8", stdio: "pipe" });
  for (const file of RELEASE_SET) checkout.write(file);
  const [passed, ...others] = stepsOf("release", { cores: 2, groupDirectory: "unused" });
  const results = new KeptResults(join(cwd, "build/long-tests", sourceState(cwd)!));
  results.keep(passed!, { passed: true, files: [], output: [] });

  t.deepEqual(list().trim().split("\n").sort(), others.map(({ name }) => `to run: ${name}`).sort());
  rmSync(join(cwd, RELEASE_SET[0]!));
  t.throws(list, { message: /\.long\.test\.ts" selects no test file/ });
});
