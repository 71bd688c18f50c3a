import test from "ava";
import * as fc from "fast-check";
import { LogStream, makeLogSubscriptionOptions } from "../../../src/model/generated/types.ts";
import { logLines, logsQuery } from "../../../src/worker/engine/docker-logs.ts";
import { holds } from "../../support/properties.ts";

const OUT = 1;
const ERR = 2;

function frame(stream: number, text: string): Uint8Array {
  const payload = Buffer.from(text);
  const header = Buffer.alloc(8);
  header[0] = stream;
  header.writeUInt32BE(payload.length, 4);
  return Buffer.concat([header, payload]);
}

async function* inChunks(bytes: Uint8Array, cuts: readonly number[]): AsyncGenerator<Uint8Array> {
  let from = 0;
  for (const cut of [...cuts].sort((a, b) => a - b)) {
    const to = Math.min(cut, bytes.length);
    if (to > from) yield bytes.subarray(from, to);
    from = Math.max(from, to);
  }
  yield bytes.subarray(from);
}

async function read(bytes: AsyncIterable<Uint8Array>, tty: boolean): Promise<unknown[]> {
  const lines: unknown[] = [];
  for await (const { timestamp, stream, data, attrs } of logLines(bytes, tty)) {
    const text = new TextDecoder().decode(data);
    lines.push([
      stream,
      timestamp.seconds,
      timestamp.nanos,
      text,
      attrs.map((a) => `${a.key}=${a.value}`),
    ]);
  }
  return lines;
}

test("docker logs: parses both streams with timestamps and attributes at any chunk boundaries", async (t) => {
  const bytes = Buffer.concat([
    frame(OUT, "2026-01-02T03:04:05.000000007Z  hello world\n"),
    frame(ERR, "2026-01-02T03:04:06.5Z env=a%2Cb,x=1 oops\n"),
    frame(OUT, "2026-01-02T03:04:07Z  no end"),
  ]);
  const expected = [
    [LogStream.LOG_STREAM_STDOUT, 1767323045, 7, "hello world\n", []],
    [LogStream.LOG_STREAM_STDERR, 1767323046, 500_000_000, "oops\n", ["env=a,b", "x=1"]],
    [LogStream.LOG_STREAM_STDOUT, 1767323047, 0, "no end", []],
  ];
  await holds(
    t,
    fc.property(fc.array(fc.nat(bytes.length), { maxLength: 20 }), async (cuts) => {
      t.deepEqual(await read(inChunks(bytes, cuts), false), expected);
    }),
    50,
  );
});

test("docker logs: parses the unframed stream of a TTY", async (t) => {
  const bytes = Buffer.from("2026-01-02T03:04:05Z  a\r\n2026-01-02T03:04:06Z  b\r\n");

  t.deepEqual(await read(inChunks(bytes, [3, 30]), true), [
    [LogStream.LOG_STREAM_STDOUT, 1767323045, 0, "a\r\n", []],
    [LogStream.LOG_STREAM_STDOUT, 1767323046, 0, "b\r\n", []],
  ]);
});

const CHUNK = "x".repeat(16 * 1024);

for (const [kind, prefix, texts] of [
  ["chunks", "Z  ", [CHUNK, CHUNK, "end\r\n", "next\r\n"]],
  ["chunks and attributes", "+01:00 a=1 ", [" ".repeat(CHUNK.length), CHUNK, "\n", "next\r\n"]],
  ["replaced UTF-8", "Z  ", [`${CHUNK}\uFFFD`, `\uFFFD${CHUNK}`, "unfinished"]],
  ["a time in its text", "Z  ", [`2026-01-02T03:04:05.000000007Z  ${CHUNK}`, "\r\n"]],
  ["1.5 MB", "Z  ", [...Array<string>(96).fill(CHUNK), "\r\n", "next\r\n"]],
] as const) {
  test(`docker logs: a TTY line with ${kind} is split like a framed one`, async (t) => {
    const entries = texts.map((text) => `2026-01-02T03:04:05.000000007${prefix}${text}`);
    const framed = Buffer.concat(entries.map((entry) => frame(OUT, entry)));
    const expected = await read(inChunks(framed, []), false);
    const bytes = Buffer.from(entries.join(""));
    const nearPrefix = fc.integer({ min: CHUNK.length, max: CHUNK.length + 120 });
    await holds(
      t,
      fc.property(fc.array(fc.oneof(nearPrefix, fc.nat(bytes.length))), async (cuts) => {
        t.deepEqual(await read(inChunks(bytes, cuts), true), expected);
      }),
      10,
    );
  });
}

for (const tty of [true, false]) {
  test(`docker logs: restores newlines that the local driver omits, with tty=${tty}`, async (t) => {
    const earlier = "\r2026-01-02T03:04:00.000000007Z  text\r";
    const lines = [["end\r"], [CHUNK, earlier], [`${CHUNK.slice(1)}\r`, ""], ["last\r\n"]];
    const entries = lines.flatMap((texts, at) =>
      texts.map((text) => `2026-01-02T03:04:0${at}.000000007Z  ${text}`),
    );
    const bytes = Buffer.concat(
      entries.map((each) => (tty ? Buffer.from(each) : frame(OUT, each))),
    );
    const expected = lines.map((texts) => texts.join("").trimEnd() + "\r\n").join("");

    for (const step of [7, 1000, bytes.length]) {
      const cuts = Array.from({ length: bytes.length / step }, (_, at) => at * step);
      const parsed = await read(inChunks(bytes, cuts), tty);
      t.true(parsed.map((line) => (line as string[])[3]).join("") === expected, `step ${step}`);
    }
  });
}

test("docker logs: a TTY line of 3 MB without chunks arrives complete", async (t) => {
  const text = `${CHUNK.repeat(192)}\r\n`;
  const bytes = Buffer.from(`2026-01-02T03:04:05Z  ${text}`);
  const cuts = Array.from({ length: 48 }, (_, at) => at << 16);

  const lines = await read(inChunks(bytes, cuts), true);

  t.true(lines.length > 1);
  t.true(lines.map((line) => (line as string[])[3]).join("") === text);
});

test("docker logs: times may be in the engine's time zone", async (t) => {
  const line = frame(OUT, "2026-01-02T04:04:05.000000007+01:00  hello\n");

  t.deepEqual(await read(inChunks(line, []), false), [
    [LogStream.LOG_STREAM_STDOUT, 1767323045, 7, "hello\n", []],
  ]);
});

test("docker logs: throws an error that the engine sends in the stream", async (t) => {
  const bytes = inChunks(frame(3, "Error grabbing logs: unexpected EOF"), []);

  await t.throwsAsync(read(bytes, false), { message: /Error grabbing logs: unexpected EOF/ });
});

test("docker logs: converts subscription options to query parameters", (t) => {
  t.like(logsQuery(makeLogSubscriptionOptions()), {
    stdout: "true",
    stderr: "true",
    follow: undefined,
    tail: undefined,
    since: undefined,
  });
  t.like(
    logsQuery(
      makeLogSubscriptionOptions({
        follow: true,
        tail: -11,
        since: { seconds: 5, nanos: 42 },
        streams: [LogStream.LOG_STREAM_STDERR],
      }),
    ),
    { stdout: "false", stderr: "true", follow: "true", tail: "10", since: "5.000000042" },
  );
  t.throws(() => logsQuery(makeLogSubscriptionOptions({ tail: 3 })), {
    message: /only the last ones/,
  });
});
