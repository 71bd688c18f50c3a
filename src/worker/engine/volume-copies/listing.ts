import { refusal } from "../volumes/directories.ts";
import { startPiped } from "../volumes/programs.ts";

/** Limits the memory of a listing to about 150 MB. A larger tree is copied in one pass. */
export const MAX_ENTRIES = 500_000;
const MAX_RECORD_CHARS = 1 << 16;
const CHUNK_CHARS = 1 << 16;

export interface Entry {
  /** Starts with ".". One character per byte, because names need not be UTF-8. */
  readonly path: string;
  /** "f" for a regular file, "d" for a directory. */
  readonly type: string;
  /** `DEVICE:INODE`. */
  readonly inode: string;
  readonly changedMs: number;
  readonly diskBytes: number;
  /** Size and modification time, which a copy has too. */
  readonly stamp: string;
}

/** Yields each directory before its entries, and follows no links. With `isLive`, entries may vanish. */
export async function* listTree(
  root: string,
  isLive: boolean,
  signal: AbortSignal,
): AsyncGenerator<Entry> {
  const format = String.raw`%y %D:%i %C@ %k %s/%T@ ./%P\0`;
  const find = await startPiped("find", [root, "-printf", format], signal);
  try {
    for await (const record of splitRecords(find.output)) {
      const [type = "", inode = "", changed, kibibytes, stamp = ""] = record.split(" ", 5);
      const path = record.slice(record.indexOf(" ./") + 1);
      const [changedMs, diskBytes] = [Number(changed) * 1000, Number(kibibytes) * 1024];
      yield { path: path === "./" ? "." : path, type, inode, changedMs, diskBytes, stamp };
    }
    const { status, message } = await find.ended;
    signal.throwIfAborted();
    if (status !== 0 && !(isLive && status === 1)) throw refusal(message);
  } finally {
    await find.stop();
  }
}

export function pathIn(root: string, path: string): Buffer {
  return Buffer.concat([Buffer.from(`${root}/`), Buffer.from(path, "latin1")]);
}

/** Each record ends with a zero byte. */
export async function* splitRecords(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let rest = "";
  for await (const chunk of chunks) {
    const records = (rest + Buffer.from(chunk).toString("latin1")).split("\0");
    rest = records.pop() ?? "";
    if (rest.length > MAX_RECORD_CHARS) throw refusal("the path of a file is too long");
    yield* records;
  }
}

export async function* joinRecords(records: Iterable<string>): AsyncGenerator<Uint8Array> {
  let text = "";
  for (const record of records) {
    text += `${record}\0`;
    if (text.length < CHUNK_CHARS) continue;
    yield Buffer.from(text, "latin1");
    text = "";
  }
  if (text !== "") yield Buffer.from(text, "latin1");
}
