import { LogStream, type LogSubscriptionOptions } from "../../../model/generated/types.ts";
import type { Archive, ArchivedFile } from "../archive.ts";
import { compareMarks, type Mark } from "../core/line-marks.ts";
import { parseLine, type KeptLine } from "./log-format.ts";

/** Files are named by a manager's clock, and lines by a worker's. */
const SKEW_MS = 300_000;
/** The last lines are collected in memory. */
const MAX_TAIL_BYTES = 32 << 20;
const LINE_OVERHEAD_BYTES = 300;

export interface LineQuery {
  readonly folders: readonly string[];
  readonly options: LogSubscriptionOptions;
  /** No wanted line is older. */
  readonly fromMs: number;
  /** Selects one task, or some. */
  readonly task: string | ((taskId: string) => boolean);
  readonly signal: AbortSignal;
}

/** Yields kept lines in the order in which they arrived. `tail` applies to all of them together. */
export async function* readLines(archive: Archive, query: LineQuery): AsyncGenerator<KeptLine> {
  const { tail, since } = query.options;
  const fromMs = Math.max(query.fromMs, (since?.seconds ?? 0) * 1000);
  const files = archive.since(query.folders, fromMs - SKEW_MS);
  if (tail === 0) {
    const isNew = repeatFilter();
    for (const file of files)
      for await (const lines of linesIn(archive, file, query))
        yield* lines.filter((line) => isNew(file, line));
  } else if (tail < -1) yield* await lastLines(archive, files, query, -tail - 1);
}

async function lastLines(
  archive: Archive,
  files: readonly ArchivedFile[],
  query: LineQuery,
  count: number,
): Promise<readonly KeptLine[]> {
  type Entry = readonly [ArchivedFile, KeptLine];
  const newest = (entries: readonly Entry[]): readonly Entry[] => {
    let bytes = 0;
    const exceeds = ([, { message }]: Entry): boolean =>
      (bytes += message.data.length + LINE_OVERHEAD_BYTES) > MAX_TAIL_BYTES;
    return entries.slice(entries.findLastIndex(exceeds) + 1).slice(-count);
  };
  let found: readonly Entry[] = [];
  for (const file of files.toReversed()) {
    let own: readonly Entry[] = [];
    for await (const lines of linesIn(archive, file, query))
      own = newest(own.concat(lines.map((line): Entry => [file, line])));
    const isNew = repeatFilter();
    const joined = own.concat(found).filter((entry) => isNew(...entry));
    found = newest(joined);
    if (found.length === count || found.length < joined.length) break;
  }
  return found.map(([, line]) => line);
}

async function* linesIn(
  archive: Archive,
  file: ArchivedFile,
  { task, options: { streams, since }, signal }: LineQuery,
): AsyncGenerator<readonly KeptLine[]> {
  const isWanted = ({ taskId, mark, message: { stream } }: KeptLine): boolean =>
    (typeof task === "string" ? taskId === task : task(taskId)) &&
    (stream === LogStream.LOG_STREAM_UNKNOWN || streams.includes(stream)) &&
    (!since || compareMarks(mark, [since.seconds, since.nanos, 0]) >= 0);
  for await (const lines of archive.lines(file, typeof task === "string" ? task : "")) {
    signal.throwIfAborted();
    yield lines.flatMap((each) => parseLine(each) ?? []).filter(isWanted);
  }
}

/** A new leader repeats the lines that it had not copied from its predecessor. */
function repeatFilter(): (file: ArchivedFile, line: KeptLine) => boolean {
  const latest = new Map<string, { readonly file: ArchivedFile; readonly mark: Mark }>();
  return (file, { taskId, mark, message }) => {
    const key = `${taskId}/${message.stream}`;
    const last = latest.get(key);
    if (last && last.file !== file && compareMarks(mark, last.mark) <= 0) return false;
    latest.set(key, { file, mark });
    return true;
  };
}
