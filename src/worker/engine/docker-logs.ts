import { OperationalError } from "../../base/errors.ts";
import { parseIsoTime } from "../../base/iso-time.ts";
import { LogStream, makeLogAttr } from "../../model/generated/types.ts";
import type { LogAttr, LogSubscriptionOptions, Timestamp } from "../../model/generated/types.ts";
import type { LogLine } from "./engine.ts";

/** Converts subscription options to query parameters of the Engine API. */
export function logsQuery(options: LogSubscriptionOptions): Record<string, string | undefined> {
  const { streams, follow, tail, since } = options;
  const wants = (stream: LogStream): string =>
    streams.length === 0 || streams.includes(stream) ? "true" : "false";
  return {
    stdout: wants(LogStream.LOG_STREAM_STDOUT),
    stderr: wants(LogStream.LOG_STREAM_STDERR),
    follow: follow ? "true" : undefined,
    timestamps: "true",
    details: "true",
    tail: tail === 0 ? undefined : String(linesOfTail(tail)),
    since: since && `${since.seconds}.${String(since.nanos).padStart(9, "0")}`,
  };
}

/** Converts SwarmKit's `tail` to a line count: -1 means no lines, -2 the last line, and so on. */
export function linesOfTail(tail: number): number {
  if (tail < 0) return -tail - 1;
  throw new OperationalError(
    "invalidArgument",
    `Cannot return the first ${tail} lines of a log: only the last ones can be requested`,
  );
}

/** Parses a log response, which is raw with a TTY and multiplexed without one. */
export async function* logLines(
  bytes: AsyncIterable<Uint8Array>,
  tty: boolean,
): AsyncGenerator<LogLine> {
  for await (const { stream, payload } of tty ? linesOf(bytes) : framesOf(bytes)) {
    const line = parseLine(payload);
    if (line !== undefined) yield { ...line, stream };
  }
}

interface Frame {
  readonly stream: LogStream;
  readonly payload: Uint8Array;
}

const HEADER_BYTES = 8;
const NEWLINE = 0x0a;
const SPACE = 0x20;
/** Sanity limit. Engines split lines at 16 KiB and add only a short prefix. */
const MAX_FRAME_BYTES = 1024 * 1024;
const STREAMS: ReadonlyMap<number, LogStream> = new Map([
  [1, LogStream.LOG_STREAM_STDOUT],
  [2, LogStream.LOG_STREAM_STDERR],
]);

/**
 * Demultiplexes stdout and stderr. Each frame starts with its stream number and length. Source:
 * Engine API, attach.
 */
async function* framesOf(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Frame> {
  let rest: Uint8Array = new Uint8Array();
  for await (const chunk of bytes) {
    rest = rest.length === 0 ? chunk : concatBytes(rest, chunk);
    while (rest.length >= HEADER_BYTES) {
      const length = new DataView(rest.buffer, rest.byteOffset).getUint32(4);
      if (length > MAX_FRAME_BYTES) throw protocolError(`a log line of ${length} bytes`);
      if (rest.length < HEADER_BYTES + length) break;
      const payload = rest.slice(HEADER_BYTES, HEADER_BYTES + length);
      const stream = STREAMS.get(rest[0] ?? 0);
      // Stream 3 carries errors of the engine itself.
      if (stream === undefined) throw protocolError(textOf(payload).trim());
      yield { stream, payload };
      rest = rest.subarray(HEADER_BYTES + length);
    }
  }
}

/** A TTY has a single stream without framing. */
async function* linesOf(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Frame> {
  const stream = LogStream.LOG_STREAM_STDOUT;
  let rest: Uint8Array = new Uint8Array();
  for await (const chunk of bytes) {
    rest = rest.length === 0 ? chunk : concatBytes(rest, chunk);
    for (let end = rest.indexOf(NEWLINE); end >= 0; end = rest.indexOf(NEWLINE)) {
      yield { stream, payload: rest.slice(0, end + 1) };
      rest = rest.subarray(end + 1);
    }
    if (rest.length > MAX_FRAME_BYTES) throw protocolError("an oversized log line");
  }
  if (rest.length > 0) yield { stream, payload: rest };
}

/**
 * Parses `TIME ATTRIBUTES TEXT`. Returns undefined for the engine's own messages, which have no
 * timestamp.
 */
function parseLine(payload: Uint8Array): Omit<LogLine, "stream"> | undefined {
  const afterTime = payload.indexOf(SPACE);
  const afterAttrs = payload.indexOf(SPACE, afterTime + 1);
  if (afterTime < 0 || afterAttrs < 0) return undefined;
  const timestamp = timeOf(textOf(payload.subarray(0, afterTime)));
  if (timestamp === undefined) return undefined;
  const attrs = attrsOf(textOf(payload.subarray(afterTime + 1, afterAttrs)));
  return { timestamp, attrs, data: payload.slice(afterAttrs + 1) };
}

/**
 * Parses RFC 3339 with up to nine fractional digits. Some log drivers use the engine's time zone.
 */
function timeOf(text: string): Timestamp | undefined {
  const [, whole, fraction = "", zone] =
    /^([^.Z]+?)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/.exec(text) ?? [];
  if (whole === undefined || zone === undefined) return undefined;
  const ms = parseIsoTime(whole + zone);
  return ms === undefined
    ? undefined
    : { seconds: ms / 1000, nanos: Number(fraction.padEnd(9, "0")) };
}

/** Parses URL-encoded `key=value,key=value`. */
function attrsOf(text: string): LogAttr[] {
  if (text === "") return [];
  return text.split(",").map((pair) => {
    const [key = "", value = ""] = pair.split("=", 2);
    return makeLogAttr({ key: urlDecode(key), value: urlDecode(value) });
  });
}

function urlDecode(text: string): string {
  try {
    return decodeURIComponent(text.replaceAll("+", " "));
  } catch {
    return text; // Not URL-encoded.
  }
}

function concatBytes(one: Uint8Array, other: Uint8Array): Uint8Array {
  const both = new Uint8Array(one.length + other.length);
  both.set(one);
  both.set(other, one.length);
  return both;
}

function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}

function protocolError(description: string): OperationalError {
  return new OperationalError("internal", `The Docker Engine sent ${description}`);
}
