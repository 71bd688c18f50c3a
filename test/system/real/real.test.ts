import { execFile } from "node:child_process";
import {
  chmodSync,
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import test, { type ExecutionContext } from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import { newId, newRaftId } from "../../../src/system/entropy.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { realEntropy } from "../../../src/system/real/entropy.ts";
import {
  ensurePrivateDirectory,
  readFileIfExists,
  writeFileAtomically,
} from "../../../src/system/real/files.ts";
import { realLog } from "../../../src/system/real/log.ts";
import type { Log } from "../../../src/system/log.ts";
import { clockConformance } from "../../conformance/clock.ts";
import { testNeeding } from "../../support/requirements.ts";

// Timers have millisecond resolution and may fire 1 ms early according to `performance.now`.
clockConformance("real", test, () => ({
  clock: realClock,
  run: (work) => work(),
  toleranceMs: 2,
}));

function folder(t: ExecutionContext): string {
  const path = mkdtempSync(join(tmpdir(), "skein-real-"));
  t.teardown(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

test("entropy: object ids and Raft ids are well-formed and unique", (t) => {
  const ids = Array.from({ length: 100 }, () => newId(realEntropy));
  const raftIds = Array.from({ length: 100 }, () => newRaftId(realEntropy));

  t.true(ids.every((id) => /^[0-9a-z]{25}$/.test(id)));
  t.true(raftIds.every((id) => id > 0n && id < 2n ** 63n));
  t.is(new Set([...ids, ...raftIds]).size, 200);
  t.not(realEntropy.prng().uint32(), realEntropy.prng().uint32());
});

test("files: an atomic write sets the mode and leaves no temporary file", async (t) => {
  const path = folder(t);
  const file = join(path, "key");
  t.is(await readFileIfExists(file), undefined);
  await writeFileAtomically(file, "one", "secret");
  t.is(statSync(file).mode & 0o777, 0o600);
  await writeFileAtomically(file, "two", "secret");

  t.is(await readFileIfExists(file), "two");
  t.deepEqual(readdirSync(path), ["key"]);
});

test("files: a secret gets mode 0600 despite a leftover world-readable temporary file", async (t) => {
  const path = folder(t);
  const file = join(path, "key");
  writeFileSync(`${file}.new`, "half of a lon", { mode: 0o644 });
  chmodSync(`${file}.new`, 0o644);

  await writeFileAtomically(file, "secret", "secret");

  t.is(readFileSync(file, "utf8"), "secret");
  t.is(statSync(file).mode & 0o777, 0o600);
});

test("files: read and write errors name the path and leave no temporary file", async (t) => {
  const path = folder(t);
  const file = join(path, "taken");
  mkdirSync(join(file, "below"), { recursive: true });

  for (const failing of [writeFileAtomically(file, "x", "open"), readFileIfExists(file)]) {
    const error = await t.throwsAsync(failing, { instanceOf: OperationalError });
    t.regex(error.message, new RegExp(`^Cannot (read|write) ${file}: `));
  }
  t.false(existsSync(`${file}.new`));
  await t.throwsAsync(writeFileAtomically(join(path, "no", "such"), "x", "open"), {
    message: /^Cannot write .*ENOENT/,
  });
});

test("files: a private directory has mode 0700", async (t) => {
  const path = join(folder(t), "a", "b");
  await ensurePrivateDirectory(path);
  await ensurePrivateDirectory(path);

  t.is(statSync(path).mode & 0o777, 0o700);
});

function captureLog(
  t: ExecutionContext,
  level: string,
  write: (log: Log) => void,
): Record<string, unknown>[] {
  const path = join(folder(t), "log");
  const descriptor = openSync(path, "w");
  write(realLog({ level, descriptor }));
  closeSync(descriptor);
  return readFileSync(path, "utf8")
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => JSON.parse(line) as Record<string, unknown>);
}

test("log: lines are JSON with level, time, component and fields", (t) => {
  const lines = captureLog(t, "info", (log) => {
    log.debug("not shown");
    log.child("raft", { nodeId: "n1" }).child("peer").warn("is late", { peer: "n2", count: 3 });
  });

  t.is(lines.length, 1);
  t.like(lines[0], {
    level: "warn",
    component: "peer",
    nodeId: "n1",
    peer: "n2",
    count: 3,
    msg: "is late",
  });
  t.true(Math.abs(Date.parse(String(lines[0]?.["time"])) - Date.now()) < 60_000);
});

test("log: errors include their causes, and only bugs include a stack trace", (t) => {
  const cause = new Error("disk full", { cause: new Error("ENOSPC") });
  const lines = captureLog(t, "debug", (log) => {
    log.error("refused", { error: new OperationalError("unavailable", "Cannot write", { cause }) });
    log.error("broken", { error: new TypeError("x is not a function") });
    log.error("odd", { error: "just text" });
  });

  t.is(lines[0]?.["error"], "Cannot write: disk full: ENOSPC");
  t.is(lines[0]?.["stack"], undefined);
  t.regex(String(lines[1]?.["stack"]), /x is not a function[\s\S]*at /);
  t.is(lines[2]?.["error"], "just text");
});

test("log: redacts secrets in known fields and inside strings", (t) => {
  const token = `SWMTKN-1-${"d".repeat(50)}-${"s".repeat(25)}`;
  const key = "-----BEGIN EC PRIVATE KEY-----\nabc\n-----END EC PRIVATE KEY-----";
  // A spread can add fields that `LogFields` does not declare.
  const undeclaredFields = { token, detail: { key: "k", token: "t" } } as object;
  const text = JSON.stringify(
    captureLog(t, "debug", (log) => {
      log.info("a", undeclaredFields);
      log.info("b", { reason: `bad token ${token}!`, error: new Error(`cannot parse ${key}`) });
      log.error("c", { error: new Error(`${key} and SWMKEY-1-abcdefgh`) });
      log.child("x", { reason: token }).info("d");
    }),
  );

  t.notRegex(text, /sssss|ddddd|abc|"k"|"t"/);
  t.regex(text, /bad token SWMTKN-\[redacted\]!/);
  t.regex(text, /cannot parse \[private key redacted\]/);
});

testNeeding("Linux", "bash")(
  "log: write failures neither crash the process nor leak memory",
  async (t) => {
    const module = new URL("../../../src/system/real/log.js", import.meta.url).href;
    const script = `import { realLog } from ${JSON.stringify(module)};
    const log = realLog({ level: "info" });
    // The resident size would also count garbage, which can be as large as all lines together.
    const retained = () => {
      gc();
      gc(); // Finishes releasing the buffers of the first collection.
      const { heapUsed, external } = process.memoryUsage();
      return heapUsed + external;
    };
    const before = retained();
    for (let line = 0; line < 50_000; line++) {
      log.info("x".repeat(1000));
      if (line % 100 === 0) await new Promise((resolve) => setImmediate(resolve));
    }
    process.stdout.write(String((retained() - before) / 2 ** 20));
    log.info("keeps the log reachable");`;
    // Covers a full disk and a broken pipe.
    for (const redirect of ["exec 2> /dev/full", "exec 2> >(exec true); sleep 0.2"]) {
      const { stdout } = await promisify(execFile)("bash", [
        "-c",
        `${redirect}; exec "$0" --expose-gc --input-type=module -e "$1"`,
        process.execPath,
        script,
      ]);
      t.true(Number(stdout) < 10, `${redirect}: ${stdout} MB more`);
    }
  },
);
