import test from "ava";
import { sinceQuery } from "../../../src/cli/flags/since.ts";
import { framesOf } from "../../../src/cli/logs/log-frames.ts";

const NOW_MS = Date.parse("2026-01-02T03:04:05.250Z");

const SINCE: readonly (readonly [text: string, seconds: string | undefined])[] = [
  ["1700000000", "1700000000"],
  ["1700000000.5", "1700000000.5"],
  ["2026-01-02T03:04:05Z", "1767323045"],
  ["2026-01-02T03:04:05.000000007Z", "1767323045.000000007"],
  ["2026-01-02T04:04:05+01:00", "1767323045"],
  ["10s", "1767323035.250000000"],
  ["1m", "1767322985.250000000"],
  ["1d", "1767236645.250000000"],
  ["24:00", undefined],
  ["monday", undefined],
  ["2026-01-02 03:04:05.123 UTC", "1767323045.123000000"],
  ["1 minute ago", "1767322985.250000000"],
  ["2026-13-02", undefined],
  ["2026-02-30", undefined],
  ["2026-02-30T01:02:03Z", undefined],
];

for (const [text, seconds] of SINCE) {
  test(`sinceQuery: handles ${text}`, (t) => {
    const result = sinceQuery(text, NOW_MS);

    if (seconds === undefined)
      t.regex(result.ok ? "" : result.error, /is not a valid time: use "42m"/);
    else t.deepEqual(result, { ok: true, value: seconds });
  });
}

test("sinceQuery: a fraction just below one second has nine digits", (t) => {
  t.deepEqual(sinceQuery("0s", 1999.9999999), { ok: true, value: "1.999999999" });
});

test("sinceQuery: a time of day is its last occurrence", (t) => {
  const at = (iso: string): string => `${Date.parse(iso) / 1000}.000000000`;
  const nowMs = Date.parse("2026-01-02T09:00:00");

  t.like(sinceQuery("8:30", nowMs), { value: at("2026-01-02T08:30:00") });
  t.like(sinceQuery("23:00", nowMs), { value: at("2026-01-01T23:00:00") });
});

test("sinceQuery: dates and times without a zone use local time", (t) => {
  const at = (iso: string): string => String(Date.parse(iso) / 1000);

  t.deepEqual(sinceQuery("2026-01-02", NOW_MS), { ok: true, value: at("2026-01-02T00:00:00") });
  t.deepEqual(sinceQuery("2026-01-02T03:04", NOW_MS), {
    ok: true,
    value: at("2026-01-02T03:04:00"),
  });
  t.deepEqual(sinceQuery("2026-01-02T03", NOW_MS), { ok: true, value: at("2026-01-02T03:00:00") });
});

test("framesOf: the result does not depend on chunk boundaries", async (t) => {
  const stream = Buffer.from(
    "\u0001\0\0\0\0\0\0\u0003hi\n\u0002\0\0\0\0\0\0\u0000\u0003\0\0\0\0\0\0\u0002no",
  );
  for (let size = 1; size <= stream.length; size++) {
    const seen: string[] = [];
    for await (const { from, bytes } of framesOf(cut(stream, size))) {
      seen.push(`${from}:${Buffer.from(bytes).toString()}`);
    }
    t.deepEqual(seen, ["stdout:hi\n", "stderr:", "daemon:no"]);
  }
});

test("framesOf: rejects a malformed or truncated stream", async (t) => {
  const read = async (text: string): Promise<void> => {
    for await (const frame of framesOf(cut(Buffer.from(text), 100))) t.truthy(frame);
  };

  await t.throwsAsync(read("plain text from a TTY"), { message: /it is not Docker's format/ });
  await t.throwsAsync(read("\u0001\0\0\0\0\0\0\u0009hi"), {
    message: /ended in the middle of a line/,
  });
});

async function* cut(bytes: Buffer, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) {
    yield await Promise.resolve(bytes.subarray(at, at + size));
  }
}
