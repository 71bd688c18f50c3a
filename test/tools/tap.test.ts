import test from "ava";
import { Failures, NONE, add, closingLine, readTapLine } from "../../tools/test/tap.ts";

test("readTapLine: counts passes, failures and skips, and keeps diagnostic lines", (t) => {
  const lines = [
    "TAP version 13",
    "ok 1 - a › works",
    "not ok 2 - b › breaks",
    "  ---",
    "  message: why",
    "ok 3 - c › needs root # SKIP",
    "1..3",
    "# tests 3",
  ].map(readTapLine);

  t.deepEqual(
    lines.map(({ text }) => text).filter((text) => text !== undefined),
    ["  ✔ a › works", "  ✘ b › breaks", "  ---", "  message: why", "  - c › needs root (skipped)"],
  );
  t.is(
    closingLine(lines.map(({ counts }) => counts).reduce(add, NONE)),
    "1 passed, 1 failed, 1 skipped",
  );
});

test("Failures: the summary contains only failed checks and tests, with their output", (t) => {
  const failures = new Failures();
  const tap = (line: string): void => {
    const { text, counts } = readTapLine(line);
    if (text !== undefined) failures.read(text, counts);
  };
  failures.read("  fine", NONE);
  failures.end("format", false);
  failures.read("  src/a.ts: no such name", NONE);
  failures.end("lint", true);
  tap("ok 1 - a › works");
  tap("not ok 2 - b › breaks");
  tap("  message: why");
  tap("ok 3 - c › works");
  tap("  a remark");
  failures.end("unit tests", true);

  t.deepEqual(failures.summary(), [
    "",
    "failures",
    "  ✘ lint",
    "  src/a.ts: no such name",
    "  ✘ b › breaks",
    "  message: why",
  ]);
});

test("Failures: the summary is empty if nothing failed", (t) => {
  const failures = new Failures();
  failures.read("  ✔ a › works", { ...NONE, passed: 1 });
  failures.end("unit tests", false);
  t.deepEqual(failures.summary(), []);
});
