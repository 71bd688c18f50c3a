import { concatBytes } from "../../base/bytes/bytes.ts";
import { OperationalError } from "../../base/errors.ts";
import { parseIsoTime } from "../../base/iso-time.ts";
import { LogStream, makeLogAttr } from "../../model/generated/types.ts";
import type { LogAttr, LogSubscriptionOptions, Timestamp } from "../../model/generated/types.ts";
import { compareTimes } from "../../model/log-position.ts";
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
  // Engine 20.10's `local` driver omits the newline of a long line. A short chunk is a line's last,
  // but the newline is certain only if more output follows.
  const missingNewlines = new Map<LogStream, LogLine>();
  for await (const { stream, payload } of tty ? linesOf(bytes) : framesOf(bytes)) {
    const line = parseLine(payload);
    if (line === undefined) continue;
    const missing = missingNewlines.get(stream);
    if (missing) yield missing;
    if (line.data.length < CHUNK_BYTES && line.data.at(-1) !== NEWLINE)
      missingNewlines.set(stream, { ...line, stream, data: Uint8Array.of(NEWLINE) });
    else missingNewlines.delete(stream);
    yield { ...line, stream };
  }
}

interface Frame {
  readonly stream: LogStream;
  readonly payload: Uint8Array;
}

const HEADER_BYTES = 8;
const NEWLINE = 0x0a;
const RETURN = 0x0d;
const SPACE = 0x20;
/** Engines split longer lines. Source: moby daemon/logger/copier.go. */
const CHUNK_BYTES = 16 * 1024;
const TIME = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}(Z|[+-]\d\d:\d\d)/;
const TIME_AT_END = new RegExp(`${TIME.source}$`);
const TIME_AT_START = new RegExp(`^${TIME.source}`);
const MAX_TIME_BYTES = "2000-01-01T00:00:00.000000000+00:00".length;
/** Limits the memory of one reader. Far above a chunk with its prefix. */
const MAX_FRAME_BYTES = 1024 * 1024;
const STREAMS: ReadonlyMap<number, LogStream> = new Map([
  [1, LogStream.LOG_STREAM_STDOUT],
  [2, LogStream.LOG_STREAM_STDERR],
]);

/**
 * Demultiplexes stdout and stderr. Each frame starts with its stream number and length. Source:
 * Engine API, attach.
 */
export async function* framesOf(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Frame> {
  let rest: Uint8Array = new Uint8Array();
  for await (const chunk of bytes) {
    rest = rest.length === 0 ? chunk : concatBytes([rest, chunk]);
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

/**
 * A TTY has a single stream without framing. The engine stores a long line in chunks and sends each
 * with its own prefix, but only the last with a newline.
 */
async function* linesOf(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Frame> {
  const stream = LogStream.LOG_STREAM_STDOUT;
  let rest: Uint8Array = new Uint8Array();
  let isContinued = false;
  for await (const chunk of bytes) {
    rest = rest.length === 0 ? chunk : concatBytes([rest, chunk]);
    for (let end; (end = entryEnd(rest, isContinued)) !== undefined;) {
      yield { stream, payload: rest.slice(0, end) };
      isContinued = rest[end - 1] !== NEWLINE;
      rest = rest.subarray(end);
    }
    if (rest.length <= MAX_FRAME_BYTES) continue;
    // A log driver that joins the chunks: split the line here. The next prefix may have begun.
    const end = rest.length - 2 * CHUNK_BYTES;
    const prefix = rest.subarray(0, prefixLength(rest.subarray(0, CHUNK_BYTES)));
    yield { stream, payload: rest.slice(0, end) };
    rest = concatBytes([prefix, rest.subarray(end)]);
  }
  if (rest.length > 0) yield { stream, payload: rest };
}

/** Returns the length of the first line or chunk, or undefined if it is incomplete. */
function entryEnd(bytes: Uint8Array, isContinued: boolean): number | undefined {
  const newline = bytes.indexOf(NEWLINE);
  const lineEnd = newline < 0 ? undefined : newline + 1;
  const line = bytes.subarray(0, lineEnd);
  const textStart = prefixLength(line);
  if (textStart === 0) return lineEnd;
  const text = Buffer.from(line.buffer, line.byteOffset, line.length);
  const attrs = text.subarray(line.indexOf(SPACE), textStart);
  // A last chunk without its newline is empty, or ends with the terminal's carriage return.
  if (isContinued && isLaterEntry(text, textStart, attrs)) return textStart;
  const head = text.subarray(0, textStart + CHUNK_BYTES);
  for (let at = head.indexOf(RETURN); at > 0; at = head.indexOf(RETURN, at + 1))
    if (isLaterEntry(text, at + 1, attrs)) return at + 1;
  // A chunk can be longer than `CHUNK_BYTES`: JSON log files replace invalid UTF-8.
  const from = textStart + CHUNK_BYTES;
  for (let at = text.indexOf(attrs, from); at > 0; at = text.indexOf(attrs, at + 1)) {
    const time = TIME_AT_END.exec(text.toString("latin1", Math.max(from, at - MAX_TIME_BYTES), at));
    if (time) return at - time[0].length;
  }
  return lineEnd;
}

/** True if a prefix starts at `at`, with a later time than the one at the start of `text`. */
function isLaterEntry(text: Buffer, at: number, attrs: Buffer): boolean {
  const time = TIME_AT_START.exec(text.toString("latin1", at, at + MAX_TIME_BYTES))?.[0];
  if (time === undefined || text.indexOf(attrs, at) !== at + time.length) return false;
  const [first, next] = [timeOf(text.toString("latin1", 0, text.indexOf(SPACE))), timeOf(time)];
  return first !== undefined && next !== undefined && compareTimes(next, first) > 0;
}

/** Returns the length of `TIME ATTRIBUTES `, or 0 if there is no such prefix. */
function prefixLength(bytes: Uint8Array): number {
  return bytes.indexOf(SPACE, bytes.indexOf(SPACE) + 1) + 1;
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

function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}

function protocolError(description: string): OperationalError {
  return new OperationalError("internal", `The Docker Engine sent ${description}`);
}
