import { OperationalError } from "../../../base/errors.ts";
import { freeBytes, diskFullError } from "./disk.ts";
import { runToEnd, startPiped, type ProgramEnd, type RunningProgram } from "./programs.ts";

// The host's GNU tar reads and writes the files, because the engine's archive API drops extended
// attributes and fills the holes of sparse files. ACLs and capabilities are extended attributes.

const RECORD_BYTES = 256 << 10;
const COMMON = ["--numeric-owner", "--xattrs", "--xattrs-include=*", "--file=-"];
const CREATE = [
  ...COMMON,
  "--create",
  "--format=posix",
  "--sparse",
  `--record-size=${RECORD_BYTES}`,
  // Sockets cannot be copied, and their servers create them again.
  "--warning=no-file-ignored",
];
const EXTRACT = [
  ...COMMON,
  "--extract",
  "--same-permissions",
  "--same-owner",
  "--delay-directory-restore",
  `--record-size=${RECORD_BYTES}`,
  "--read-full-records",
  "--warning=no-timestamp",
  "--warning=no-unknown-keyword",
];
/** Exit status of `tar --create` if a file changed while it was read. */
const FILE_CHANGED = 1;
/** An archive ends with two blocks of zeros. `tar` accepts one that is cut off between two files. */
const END_MARK = Buffer.alloc(1024);
const SPACE_CHECK_BYTES = 16 << 20;

export async function checkTar(signal: AbortSignal): Promise<void> {
  const { printed } = await runToEnd("tar", ["--version"], signal);
  if (!printed.includes("GNU tar"))
    throw new OperationalError("failedPrecondition", "it does not have GNU tar: install that");
}

export async function* pack(
  directory: string,
  isLive: boolean,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const tar = await startPiped("tar", [...CREATE, `--directory=${directory}`, "."], signal);
  try {
    yield* inRecords(tar.output);
    const end = await tar.ended;
    signal.throwIfAborted();
    if (!isLive || end.status !== FILE_CHANGED) checkClean(end);
  } finally {
    await tar.stop();
  }
}

/** Unpacks into an empty directory. `tar` writes nothing outside it, whatever the archive names. */
export async function unpack(
  directory: string,
  archive: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<void> {
  const tar = await startPiped("tar", [...EXTRACT, `--directory=${directory}`], signal);
  try {
    const hasEndMark = await feed(tar, directory, archive);
    const end = await tar.ended;
    signal.throwIfAborted();
    if (/No space left|quota exceeded|Wrote only/.test(end.message)) throw diskFullError();
    if (end.message.includes("is compressed"))
      throw new OperationalError(
        "invalidArgument",
        "the archive is compressed: pipe it through zcat or the like",
      );
    checkClean(end);
    if (!hasEndMark) throw new OperationalError("invalidArgument", "the archive is truncated");
  } finally {
    await tar.stop();
  }
}

/** Returns true if the input ended with the end mark. Stops reading if `tar` fails. */
async function feed(
  { input, ended }: RunningProgram,
  directory: string,
  archive: AsyncIterable<Uint8Array>,
): Promise<boolean> {
  let tail: Uint8Array = new Uint8Array();
  let uncheckedBytes = 0;
  for await (const chunk of archive) {
    tail = Buffer.concat([tail, chunk.subarray(-END_MARK.length)]).subarray(-END_MARK.length);
    const error = await new Promise((resolve) => input.write(chunk, resolve));
    // `tar` exits at the end mark, and padding may follow it.
    if (error && (await ended).status !== 0) return false;
    uncheckedBytes += chunk.length;
    if (uncheckedBytes < SPACE_CHECK_BYTES) continue;
    uncheckedBytes = 0;
    if ((await freeBytes(directory)) === 0) throw diskFullError();
  }
  input.end();
  return END_MARK.equals(tail);
}

/** A warning is a failure too: `tar` only warns about an attribute that it cannot set. */
function checkClean({ status, message }: ProgramEnd): void {
  const problems = message.split("; ").filter((line) => !/^$|Removing leading `\/'/.test(line));
  if (status === 0 && problems.length === 0) return;
  throw new OperationalError("failedPrecondition", problems.join("; ") || "tar was killed");
}

/** Joins the small reads from a pipe, because each message has a fixed cost on its way. */
async function* inRecords(chunks: AsyncIterable<Buffer>): AsyncGenerator<Uint8Array> {
  let parts: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    parts.push(chunk);
    bytes += chunk.length;
    if (bytes < RECORD_BYTES) continue;
    yield Buffer.concat(parts);
    [parts, bytes] = [[], 0];
  }
  if (bytes > 0) yield Buffer.concat(parts);
}
