import { copyFile, open, readFile, rename, stat, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { LogStream } from "../../../model/generated/types.ts";
import type { LogSubscriptionOptions, Timestamp } from "../../../model/generated/types.ts";
import { compareTimes } from "../../../model/log-position.ts";
import type { Clock } from "../../../system/clock.ts";
import { linesOfTail } from "../docker-logs.ts";
import type { LogLine } from "../engine.ts";
import { unlessExhausted } from "../exhaustion.ts";

/** A log file is rotated at this size. One rotated file is retained. */
const MAX_FILE_BYTES = 4 * 1024 * 1024;
const POLL_MS = 200;
const NEWLINE = 0x0a;
const MS_PER_S = 1000;
const NANOS_PER_MS = 1_000_000;

const STREAMS = [
  [LogStream.LOG_STREAM_STDOUT, "stdout"],
  [LogStream.LOG_STREAM_STDERR, "stderr"],
] as const;

/** Timestamps and rotation state of one log. Offsets count from the first byte ever written. */
interface LogIndex {
  /** Start offsets of the current file and the rotated file. */
  base: number;
  asideBase: number;
  /** All bytes before this offset have a timestamp. */
  seen: number;
  /** Start offset and time of each chunk of new output. */
  marks: [from: number, atMs: number][];
}

/**
 * Reads and rotates the output of a process. The process writes its log files directly, so that it
 * can outlive the daemon. Timestamps come from polling, and are accurate to one second while a
 * daemon waits for the task. Rotation works like logrotate's copytruncate: output written during
 * the truncation is lost.
 */
export class ProcessLogs {
  readonly #directory: string;
  readonly #clock: Clock;
  #lastScan: Promise<unknown> = Promise.resolve();

  constructor(directory: string, clock: Clock) {
    this.#directory = directory;
    this.#clock = clock;
  }

  /** Timestamps new output and rotates oversized files. */
  scan(): Promise<void> {
    const scan = this.#lastScan.then(async () => {
      for (const [, name] of STREAMS) await this.#scanFile(name);
    });
    this.#lastScan = scan.catch(() => undefined);
    return scan;
  }

  /** Scans once a second until `signal` aborts. */
  async record(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.scan().catch(() => undefined); // The task is being removed.
      await this.#clock.sleep(MS_PER_S, signal);
    }
  }

  /** Yields the selected lines. With `follow`, polls for more until `hasEnded` returns true. */
  async *read(
    options: LogSubscriptionOptions,
    hasEnded: () => Promise<boolean>,
    signal: AbortSignal,
  ): AsyncGenerator<LogLine> {
    const { streams, since, follow } = options;
    const selectedStreams = STREAMS.filter(
      ([stream]) => streams.length === 0 || streams.includes(stream),
    );
    const offsets = new Map(selectedStreams.map(([stream]) => [stream, 0]));
    const readMore = async (toTheEnd: boolean): Promise<LogLine[]> => {
      await this.scan();
      const found: LogLine[] = [];
      for (const [stream, name] of selectedStreams) {
        const { lines, next } = await this.#linesOf(
          name,
          stream,
          offsets.get(stream) ?? 0,
          toTheEnd,
        );
        offsets.set(stream, next);
        for (const line of lines) found.push(line);
      }
      found.sort((one, other) => compareTimes(one.timestamp, other.timestamp));
      return since === undefined
        ? found
        : found.filter(({ timestamp }) => compareTimes(timestamp, since) >= 0);
    };
    const count = options.tail === 0 ? Infinity : linesOfTail(options.tail);
    let isEnded = !follow || (await hasEnded());
    const first = await readMore(isEnded);
    yield* count === Infinity ? first : first.slice(Math.max(0, first.length - count));
    while (!isEnded && !signal.aborted) {
      await this.#clock.sleep(POLL_MS, signal);
      isEnded = await hasEnded();
      yield* await readMore(isEnded);
    }
    signal.throwIfAborted();
  }

  async #scanFile(name: string): Promise<void> {
    const path = join(this.#directory, `${name}.log`);
    const size = await sizeOf(path);
    if (size === 0) return;
    const index = await this.#readIndex(name);
    const now = this.#clock.wallMs();
    if (addMark(index, index.base + size, now)) await this.#writeIndex(name, index);
    if (size < MAX_FILE_BYTES) return;
    await copyFile(path, `${path}.1`);
    const late = await bytesFrom(path, size);
    await truncate(path, 0);
    if (late.length > 0) await writeFile(`${path}.1`, late, { flag: "a" });
    addMark(index, index.base + size + late.length, now);
    index.asideBase = index.base;
    index.base = index.seen;
    dropOldMarks(index);
    await this.#writeIndex(name, index);
  }

  async #linesOf(
    name: string,
    stream: LogStream,
    offset: number,
    toTheEnd: boolean,
  ): Promise<{ readonly lines: LogLine[]; readonly next: number }> {
    const path = join(this.#directory, `${name}.log`);
    const { base, asideBase, seen, marks } = await this.#readIndex(name);
    const rotated = offset < base ? await bytesOf(`${path}.1`) : undefined;
    const current = await bytesOf(path);
    const bytes = rotated === undefined ? current : Buffer.concat([rotated, current]);
    const start = rotated === undefined || rotated.length === 0 ? base : asideBase;
    const lines: LogLine[] = [];
    let next = Math.max(offset, start);
    while (next < seen) {
      const end = bytes.indexOf(NEWLINE, next - start);
      if (end < 0 && !toTheEnd) break;
      const after = end < 0 ? seen : start + end + 1;
      const data = Uint8Array.from(bytes.subarray(next - start, after - start));
      lines.push({ timestamp: timeAt(marks, next), stream, data, attrs: [] });
      next = after;
    }
    return { lines, next };
  }

  async #readIndex(name: string): Promise<LogIndex> {
    const path = join(this.#directory, `${name}.times`);
    const text = await readFile(path, "utf8").catch(unlessExhausted(""));
    if (text === "") return { base: 0, asideBase: 0, seen: 0, marks: [] };
    return JSON.parse(text) as LogIndex; // Written by `#writeIndex`.
  }

  async #writeIndex(name: string, index: LogIndex): Promise<void> {
    const path = join(this.#directory, `${name}.times`);
    await writeFile(`${path}.tmp`, JSON.stringify(index));
    await rename(`${path}.tmp`, path);
  }
}

/** Timestamps the bytes up to `end`. Returns false if there are no new bytes. */
function addMark(index: LogIndex, end: number, nowMs: number): boolean {
  if (end <= index.seen) return false;
  const [from, atMs] = index.marks.at(-1) ?? [0, 0];
  // Each byte adds 1 ns to its mark's time, so the next mark must start after all of them.
  const earliestMs = atMs + Math.ceil((index.seen - from) / NANOS_PER_MS);
  index.marks.push([index.seen, Math.max(nowMs, earliestMs)]);
  index.seen = end;
  return true;
}

/** Drops marks that cover only discarded bytes. */
function dropOldMarks(index: LogIndex): void {
  const { marks, asideBase } = index;
  const first = marks.findLastIndex(([from]) => from <= asideBase);
  if (first > 0) marks.splice(0, first);
}

function timeAt(marks: LogIndex["marks"], offset: number): Timestamp {
  const [from, atMs] = marks.findLast(([start]) => start <= offset) ?? [offset, 0];
  const seconds = Math.floor(atMs / MS_PER_S);
  const nanos = (atMs - seconds * MS_PER_S) * NANOS_PER_MS + (offset - from);
  return { seconds: seconds + Math.floor(nanos / 1e9), nanos: nanos % 1e9 };
}

async function sizeOf(path: string): Promise<number> {
  return stat(path).then(({ size }) => size, unlessExhausted(0));
}

function bytesOf(path: string): Promise<Buffer> {
  return readFile(path).catch(unlessExhausted(Buffer.alloc(0)));
}

async function bytesFrom(path: string, offset: number): Promise<Buffer> {
  const file = await open(path, "r");
  try {
    const { size } = await file.stat();
    const bytes = Buffer.alloc(Math.max(0, size - offset));
    const { bytesRead } = await file.read(bytes, 0, bytes.length, offset);
    return bytes.subarray(0, bytesRead);
  } finally {
    await file.close();
  }
}
