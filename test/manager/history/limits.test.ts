import test from "ava";
import { IncidentBook } from "../../../src/manager/history/core/incident-book.ts";
import { LineMarks } from "../../../src/manager/history/core/line-marks.ts";
import { excessFiles } from "../../../src/manager/history/core/retention.ts";
import { formatLine, parseLine } from "../../../src/manager/history/logs/log-format.ts";
import { LogStream, makeLogMessage, type LogMessage } from "../../../src/model/generated/types.ts";

const lineAt = (seconds: number, text = "a\n"): LogMessage =>
  makeLogMessage({
    timestamp: { seconds, nanos: 7 },
    stream: LogStream.LOG_STREAM_STDOUT,
    data: Buffer.from(text, "latin1"),
  });

test("excessFiles: a flood displaces only its own oldest files", (t) => {
  const flood = [1, 2, 3, 4].map((id) => ({ id, folder: "flood", size: 10 }));
  const files = [{ id: 0, folder: "quiet", size: 5 }, ...flood];
  for (const limit of [{ bytes: 25 }, { folderBytes: 20 }, { files: 3 }])
    t.deepEqual(
      excessFiles(files, { bytes: 99, folderBytes: 99, files: 99, ...limit }),
      flood.slice(0, 2),
    );
});

test("LineMarks: drops the repeats of a rotation and of a new request, but not an earlier clock's lines", (t) => {
  const marks = new LineMarks();
  const accepted = (times: readonly number[]): readonly number[] =>
    times.filter((each) => marks.next(lineAt(each)));
  t.deepEqual(accepted([10, 11, 10, 11, 12, 12, 5, 13]), [10, 11, 12, 5, 13]);
  t.deepEqual(marks.resume(), { seconds: 12, nanos: 0 });
  t.deepEqual(accepted([12, 13, 14]), [14]);
  const chunks = ["x", "x", "x\n"].map((text) => marks.next(lineAt(15, text))?.[2]);
  t.deepEqual(chunks, [0, 1, 2]);
});

test("kept lines: any bytes come back unchanged, and cannot forge another line", (t) => {
  const source = { taskId: "t", serviceId: "s", nodeId: "n", origin: "web.1@h\n" };
  for (const text of ["\xff\xfe\0", "\xef\xbb\xbfa", '"]\n[[1,1,0],"x"\n', ""]) {
    const line = formatLine(source, [1, 2, 0], lineAt(1, text));
    t.notRegex(line, /\n/);
    t.deepEqual(parseLine(line)?.message.data, lineAt(1, text).data);
  }
});

test("IncidentBook: a failing service displaces only its own incidents, and all expire", (t) => {
  const book = new IncidentBook([]);
  const add = (subject: string, atMs: number): void => {
    book.change(book.open("service", subject, atMs, "\u001B[2J\n")!.id, () => ({ endMs: atMs }));
    book.takeChanges(atMs);
  };
  add("rare", 1);
  for (let count = 1; count < 150; count++) add("often", count * 60_000);
  t.is(book.filter(() => true).length, 100);
  t.is(book.latest(({ subjectId }) => subjectId === "rare")?.cause, " [2J ");
  add("late", 31 * 86_400_000);
  t.is(book.filter(() => true).length, 1);
});
