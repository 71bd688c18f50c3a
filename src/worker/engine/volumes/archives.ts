import { createReadStream } from "node:fs";
import { realpath, stat, writeFile } from "node:fs/promises";
import { basename, dirname } from "node:path";
import { pipeline } from "node:stream/promises";
import { OperationalError } from "../../../base/errors.ts";
import { SINGLE_FILE } from "../../../model/task/origins.ts";
import { freeBytes, diskFullError, syncFileSystem } from "./disk.ts";
import {
  runToEnd,
  startPiped,
  type PipeOptions,
  type ProgramEnd,
  type RunningProgram,
} from "./programs.ts";
import { syncedInSteps } from "./stepwise-sync.ts";

// The host's GNU tar reads and writes the files, because the engine's archive API drops extended
// attributes and fills the holes of sparse files. ACLs and capabilities are extended attributes.

const RECORD_BYTES = 256 << 10;
const COMMON = ["--numeric-owner", "--xattrs", "--file=-"];
const CREATE = [
  ...COMMON,
  "--create",
  "--xattrs-include=*",
  "--format=posix",
  "--sparse",
  `--record-size=${RECORD_BYTES}`,
  // Sockets cannot be copied, and their servers create them again.
  "--warning=no-file-ignored",
];
const EXTRACT = [
  ...COMMON,
  "--extract",
  // The tar of macOS stores attributes such as com.apple.provenance. Linux has only these namespaces.
  ...["user", "trusted", "security", "system", "btrfs"].map((each) => `--xattrs-include=${each}.*`),
  "--same-permissions",
  "--same-owner",
  "--delay-directory-restore",
  `--record-size=${RECORD_BYTES}`,
  "--read-full-records",
  // Prints where and why it has stopped reading.
  "--block-number",
  "--warning=no-timestamp",
  "--warning=no-unknown-keyword",
];
/** Exit status of `tar --create` if a file changed while it was read. */
const FILE_CHANGED = 1;
const BLOCK_BYTES = 512;
/** An archive without files is at most one record of zeros. */
const EMPTY_ARCHIVE_BYTES = 10_240;
const ZEROS = Buffer.alloc(RECORD_BYTES);
const SPACE_CHECK_BYTES = 16 << 20;

interface InputLength {
  readonly bytes: number;
  /** Without trailing zeros. */
  readonly dataBytes: number;
}

export async function checkTar(signal: AbortSignal): Promise<void> {
  const { printed } = await runToEnd("tar", ["--version"], signal);
  if (!printed.includes("GNU tar"))
    throw new OperationalError("failedPrecondition", "it does not have GNU tar: install that");
}

export async function* pack(
  directory: string,
  isLive: boolean,
  signal: AbortSignal,
  paths?: readonly string[],
): AsyncGenerator<Uint8Array> {
  const tar = await startPacking(directory, paths, signal);
  try {
    yield* inRecords(tar.output);
    const end = await tar.ended;
    signal.throwIfAborted();
    if (!isLive || end.status !== FILE_CHANGED) checkClean(end);
  } finally {
    await tar.stop();
  }
}

/** Copies the listed entries into an empty directory, or all entries of a tree that may be changing. */
export async function copyTree(
  from: string,
  to: string,
  paths: readonly string[] | "live",
  signal: AbortSignal,
): Promise<void> {
  const isBackground = paths === "live";
  const reader = await startUnpacking(to, signal, { isBackground });
  try {
    const writer = await (isBackground
      ? startPacking(from, undefined, signal, { isBackground })
      : startPacking(from, paths, signal, { reader }));
    // Only a live copy syncs in steps: for any other, services are waiting. A failure ends both programs.
    if (isBackground)
      pipeline(syncedTo(writer.output, to, signal), reader.input).catch(() => undefined);
    const [packed, unpacked] = await Promise.all([writer.ended, reader.ended, reader.printed()]);
    signal.throwIfAborted();
    // The failure of either side also ends the other.
    if (/Unexpected EOF|not look like a tar/.test(unpacked.message)) checkClean(packed);
    checkClean(unpacked);
    if (paths !== "live" || packed.status !== FILE_CHANGED) checkClean(packed);
  } finally {
    await reader.stop();
  }
}

/** Restores the times of directories after `change`, through `file`. Node's `utimes` would round them. */
export async function keepingTimes(
  root: string,
  directories: readonly string[],
  file: string,
  signal: AbortSignal,
  change: () => Promise<void>,
): Promise<void> {
  await writeFile(file, pack(root, false, signal, directories));
  await change();
  await unpack(root, createReadStream(file), signal);
}

/** `paths` have one character per byte. */
async function startPacking(
  directory: string,
  paths: readonly string[] | undefined,
  signal: AbortSignal,
  options?: PipeOptions,
): Promise<RunningProgram> {
  const listed = ["--no-unquote", `--directory=${directory}`, "--no-recursion", "--null", "-T-"];
  const members = paths ? listed : await membersOf(directory);
  const tar = await startPiped("tar", [...CREATE, ...members], signal, options);
  if (paths) tar.input.end(`${paths.join("\0")}\0`, "latin1");
  return tar;
}

function startUnpacking(
  directory: string,
  signal: AbortSignal,
  options?: PipeOptions,
): Promise<RunningProgram> {
  return startPiped(
    "tar",
    [...EXTRACT, "--no-unquote", `--directory=${directory}`],
    signal,
    options,
  );
}

async function membersOf(path: string): Promise<readonly string[]> {
  const real = await realpath(path);
  const isDirectory = (await stat(real)).isDirectory();
  const members = isDirectory ? ["."] : [`--transform=s/.*/${SINGLE_FILE}/`, `./${basename(real)}`];
  return ["--no-unquote", `--directory=${isDirectory ? real : dirname(real)}`, ...members];
}

/** Unpacks into an empty directory. `tar` writes nothing outside it, whatever the archive names. */
export async function unpack(
  directory: string,
  archive: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
  options?: PipeOptions,
): Promise<void> {
  const tar = await startUnpacking(directory, signal, options);
  try {
    const fed = feed(tar, directory, syncedTo(archive, directory, signal));
    const [length, printed] = await Promise.all([fed, tar.printed()]);
    const end = await tar.ended;
    signal.throwIfAborted();
    if (end.message.includes("is compressed"))
      throw new OperationalError(
        "invalidArgument",
        "the archive is compressed: pipe it through zcat or the like",
      );
    checkClean(end);
    const problem = endProblem(printed, length);
    if (problem !== undefined)
      throw new OperationalError("invalidArgument", `the archive ${problem}`);
  } finally {
    await tar.stop();
  }
}

function syncedTo(
  archive: AsyncIterable<Uint8Array>,
  directory: string,
  signal: AbortSignal,
): AsyncIterable<Uint8Array> {
  return syncedInSteps(archive, () => syncFileSystem(directory, signal));
}

/** `tar` succeeds if its input ends between two files, and it stops at the first blocks of zeros. */
function endProblem(printed: string, { bytes, dataBytes }: InputLength): string | undefined {
  const block = /block (\d+): \*\* Block of NULs/.exec(printed)?.[1];
  if (block === undefined) return "is truncated";
  const endBytes = Number(block) * BLOCK_BYTES;
  if (dataBytes > endBytes)
    return `is damaged: it has an end mark at byte ${endBytes}, and data after that`;
  return endBytes === 0 && bytes > EMPTY_ARCHIVE_BYTES ? "contains only zeros" : undefined;
}

/** Stops reading if `tar` fails. */
async function feed(
  { input, ended }: RunningProgram,
  directory: string,
  archive: AsyncIterable<Uint8Array>,
): Promise<InputLength> {
  let [bytes, dataBytes, checkedBytes] = [0, 0, 0];
  for await (const chunk of archive) {
    const isZeros = ZEROS.subarray(0, chunk.length).equals(chunk);
    if (!isZeros) dataBytes = bytes + chunk.findLastIndex((byte) => byte !== 0) + 1;
    bytes += chunk.length;
    const error = await new Promise((resolve) => input.write(chunk, resolve));
    // `tar` exits at the end mark, and padding may follow it.
    if (error && (await ended).status !== 0) break;
    if (bytes - checkedBytes < SPACE_CHECK_BYTES) continue;
    checkedBytes = bytes;
    if ((await freeBytes(directory)) === 0) throw diskFullError();
  }
  input.end();
  return { bytes, dataBytes };
}

/** A warning is a failure too: `tar` only warns about an attribute that it cannot set. */
export function checkClean({ status, message }: ProgramEnd): void {
  if (/No space left|quota exceeded|Wrote only/.test(message)) throw diskFullError();
  const problems = message.split("; ").filter((line) => !/^$|Removing leading `\/'/.test(line));
  if (status === 0 && problems.length === 0) return;
  throw new OperationalError(
    "failedPrecondition",
    problems.join("; ") || `exit status ${String(status)}`,
  );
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
