import { chmod, chown, lstat, mkdir, readdir } from "node:fs/promises";
import { join } from "node:path";
import { errorCodeOf, messageOf } from "../../../base/errors.ts";
import { LogStream, type CopySource } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { childController } from "../../../system/async/deadline.ts";
import type { Clock } from "../../../system/clock.ts";
import { framesOf } from "../docker-logs.ts";
import type { DockerHttp } from "../docker/docker-http.ts";
import { unpack } from "../volumes/archives.ts";
import { refusal } from "../volumes/directories.ts";
import { backupCommandFailure } from "../../../model/status/stored-texts.ts";

/** Postgres may wait minutes for a checkpoint before it prints anything. */
const SILENCE_MINUTES = 30;
const MAX_MESSAGE_CHARS = 400;
const POLL_MS = 50;

export interface CommandCopy {
  readonly http: DockerHttp;
  readonly clock: Clock;
  readonly containerId: string;
  readonly source: CopySource;
  readonly from: string;
  readonly to: string;
}

/** Runs the service's backup command, and unpacks its output. */
export async function copyByCommand(copy: CommandCopy, signal: AbortSignal): Promise<void> {
  const { name, subpath } = copy.source;
  try {
    await createParents(copy);
    await unpack(join(copy.to, subpath), outputOf(copy, signal), signal, { isBackground: true });
    const existing = new Set(await readdir(join(copy.from, subpath)));
    // A database would ignore such files after a restore, and start empty.
    if (!(await readdir(join(copy.to, subpath))).some((each) => existing.has(each)))
      throw refusal(
        `its archive has none of the directory's files: set ${LABELS.backupPath.key} to the directory that it archives`,
      );
  } catch (error) {
    if (signal.aborted || errorCodeOf(error) === "resourceExhausted") throw error;
    throw refusal(`${backupCommandFailure(name)}: ${messageOf(error)}`);
  }
}

/** The archive of `pg_basebackup` has no entry for its root, whose owner and mode Postgres checks. */
async function createParents({ source, from, to }: CommandCopy): Promise<void> {
  const parts = source.subpath.split("/").filter(Boolean);
  for (let depth = 0; depth <= parts.length; depth++) {
    const [path, next] = [join(...parts.slice(0, depth)), parts[depth]];
    const stats = await lstat(join(from, path)).catch(() => undefined);
    if (stats?.isDirectory() !== true || next === "..")
      throw refusal(`${LABELS.backupPath.key} must be a directory in the volume`);
    const others = next === undefined ? [] : await readdir(join(from, path));
    // Home directories collect files such as .psql_history.
    const other = others.find((each) => each !== next && !/^\.|^lost\+found$/.test(each));
    if (other !== undefined)
      throw refusal(`it would omit ${join(path, other)}: move that to another volume`);
    await mkdir(join(to, path));
    await chown(join(to, path), stats.uid, stats.gid);
    await chmod(join(to, path), stats.mode);
  }
}

/** Throws at the end if the command has failed. */
async function* outputOf(
  { http, clock, containerId, source }: CommandCopy,
  parent: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const { controller, release } = childController(parent);
  const { signal } = controller;
  const startTimer = (): (() => void) =>
    clock.after(SILENCE_MINUTES * 60_000, () =>
      controller.abort(refusal(`its archive has not grown for ${SILENCE_MINUTES} minutes`)),
    );
  let cancel = startTimer();
  try {
    const body = { Cmd: ["sh", "-c", source.command], AttachStdout: true, AttachStderr: true };
    const create = { method: "POST", path: `/containers/${containerId}/exec`, body } as const;
    const path = `/exec/${(await http.call(create, signal)).at("Id").text()}`;
    const bytes = await http.bytes({ method: "POST", path: `${path}/start`, body: {} }, signal);
    let message = "";
    for await (const { stream, payload } of framesOf(bytes)) {
      // A loop that retries and logs is not progress.
      if (stream !== LogStream.LOG_STREAM_STDOUT) {
        message = (message + Buffer.from(payload).toString()).slice(-MAX_MESSAGE_CHARS);
        continue;
      }
      cancel();
      cancel = startTimer();
      yield payload;
    }
    for (;;) {
      const exec = await http.call({ path: `${path}/json` }, signal);
      const status = exec.at("ExitCode").number();
      if (exec.at("Running").isTrue()) await clock.sleep(POLL_MS, signal);
      else if (status === 0) return;
      else throw refusal(`exit status ${status} ${message.replace(/\p{Cc}+/gu, " ")}`.trim());
    }
  } finally {
    cancel();
    release();
  }
}
