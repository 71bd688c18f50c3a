import { createReadStream, existsSync } from "node:fs";
import { stat } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import { buffer, text } from "node:stream/consumers";
import { messageOf } from "../../../../base/errors.ts";
import { startProgram } from "../../../../cli/client/run-program.ts";
import { holdsSingleFile, SINGLE_FILE } from "../../../../model/task/origins.ts";
import { importVolume } from "../../../volumes/cli/volume-client.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import { TransferBar } from "../../../../cli/progress/transfer-bar.ts";
import { EMPTY_ARCHIVE, UPDATE_LIST } from "../../../../model/task/sent-files.ts";
import type { Owner } from "../../core/up/file-access.ts";

interface FillOptions {
  readonly node?: string | undefined;
  readonly listed?: readonly string[];
  /** Replaces the owners of all files. */
  readonly owner?: Owner | undefined;
}

/** Creates or updates a volume with the contents of a directory. A failed upload changes nothing. */
export async function fillVolume(
  context: CommandContext,
  source: string,
  name: string,
  { node, listed, owner }: FillOptions,
): Promise<void> {
  const bar = new TransferBar(context.stderr, context.clock);
  // A failed upload reaches the caller only as a lost connection.
  let readError: unknown;
  async function* upload(): AsyncGenerator<Uint8Array> {
    try {
      if (listed) yield await listEntry(listed);
      yield* bar.follow(archiveFor(name, context, source, owner));
    } catch (error) {
      readError = error;
      throw error;
    }
  }
  try {
    await importVolume(context.client, name, upload(), listed ? { update: true } : { node });
  } catch (error) {
    if (context.interrupt.aborted) throw error;
    refuse(`cannot fill volume ${name} from ${source}: ${messageOf(readError ?? error)}`);
  } finally {
    bar.erase();
  }
}

/** Returns the archive of `source` that fills `volume`, whose name tells a single file from a directory. */
export function archiveFor(
  volume: string,
  context: CommandContext,
  source: string,
  owner?: Owner,
): AsyncGenerator<Uint8Array> {
  return holdsSingleFile(volume) ? archiveOfFile(source, owner) : archiveOf(context, source, owner);
}

/** Returns an archive of the list without its end, so that another one can follow. */
async function listEntry(lines: readonly string[]): Promise<Uint8Array> {
  const archive = (await import("tar-stream")).pack();
  archive.entry({ name: UPDATE_LIST, mode: 0o600 }, lines.join("\n"));
  archive.finalize();
  return (await buffer(archive as AsyncIterable<Uint8Array>)).subarray(0, -EMPTY_ARCHIVE.length);
}

async function* archiveOfFile(source: string, owner?: Owner): AsyncGenerator<Uint8Array> {
  const archive = (await import("tar-stream")).pack();
  const { size, mode, uid, gid, mtime } = await stat(source);
  const entry = archive.entry({ name: SINGLE_FILE, size, mode, uid, gid, mtime, ...owner });
  pipeline(createReadStream(source), entry).then(
    () => archive.finalize(),
    (cause: unknown) => archive.destroy(new Error(messageOf(cause), { cause })),
  );
  yield* archive as AsyncIterable<Uint8Array>;
}

async function emptyDirectory(owner: Owner): Promise<Uint8Array> {
  const archive = (await import("tar-stream")).pack();
  archive.entry({ name: "./", type: "directory", mode: 0o755, ...owner });
  archive.finalize();
  return buffer(archive as AsyncIterable<Uint8Array>);
}

async function ownerFlags(
  context: CommandContext,
  { uid, gid }: Owner,
): Promise<readonly string[]> {
  const isGnu = (await context.runProgram("tar", ["--version"], "")).stdout.startsWith("tar (GNU");
  return isGnu ? [`--owner=${uid}`, `--group=${gid}`] : [`--uid=${uid}`, `--gid=${gid}`];
}

export async function* archiveOf(
  context: CommandContext,
  source: string,
  owner?: Owner,
): AsyncGenerator<Uint8Array> {
  const { env, interrupt: signal } = context;
  if (!existsSync(source)) {
    yield owner ? await emptyDirectory(owner) : EMPTY_ARCHIVE;
    return;
  }
  // Without the variable, the tar of macOS adds a `._` file beside each file.
  const options = { env: { ...env, COPYFILE_DISABLE: "1" }, signal };
  const flags = ["--numeric-owner", ...(owner ? await ownerFlags(context, owner) : [])];
  const tar = startProgram("tar", [...flags, "-C", source, "-cf", "-", "."], options);
  const problem = Promise.all([tar.ended, text(tar.stderr)]).then(
    ([{ exitCode }, message]) => (exitCode === 0 ? undefined : message.trim()),
    messageOf,
  );
  try {
    yield* tar.stdout as AsyncIterable<Buffer>;
    // `tar` skips a file that it cannot read, and still completes the archive.
    const message = await problem;
    if (message !== undefined) refuse(message);
  } finally {
    tar.kill();
  }
}
