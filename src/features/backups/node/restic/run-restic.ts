import type { ChildProcess } from "node:child_process";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { must } from "../../../../base/assert.ts";
import { OperationalError } from "../../../../base/errors.ts";
import type { RepositoryAccess } from "../../../../model/generated/types.ts";
import { MemoryFiles, inheritedVariables } from "../../../../system/real/child-inputs.ts";
import { realClock } from "../../../../system/real/clock.ts";
import { backgroundPrefix } from "../../../../worker/engine/background.ts";
import { startProgram } from "../../../../worker/engine/start-program.ts";
import { locationProblem, parseCredentials } from "../../../../model/backups/location.ts";
import { ResticErrors } from "./restic-errors.ts";
import { findRestic } from "../../../../system/real/restic-program.ts";

export interface ResticCall {
  readonly args: readonly string[];
  readonly directory?: string;
  /** Yields CPU, disk and memory to the containers. */
  readonly isBackground?: boolean;
  /** Files that vanish during the call are no error. */
  readonly mayMissFiles?: boolean;
}

interface Relay {
  readonly input: Writable;
  readonly output: Readable;
}

/** Time for restic to remove its lock after SIGINT. */
const STOP_MS = 5000;
/** Omits RESTIC_* and AWS_*, which would override the settings. */
const INHERITED = /^(PATH|HOME|TMPDIR|SSL_CERT_(FILE|DIR)|(HTTPS?|NO)_PROXY)$/i;

async function resticProgram(): Promise<string> {
  const found = await findRestic();
  if (!found.ok) throw new OperationalError("failedPrecondition", found.error);
  return found.value.program;
}

/** Yields restic's output, and throws if it fails. Restic has exited when the generator ends. */
export async function* runRestic(
  access: RepositoryAccess,
  call: ResticCall,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  const problem = locationProblem(access.url, access.credentials);
  if (problem !== undefined) throw new OperationalError("invalidArgument", problem);
  const files = new MemoryFiles();
  let stdout: Relay | undefined;
  let stderr: Relay | undefined;
  try {
    const command = [
      // An orphan would save a copy that the restarted daemon is deleting.
      ...["--pdeathsig", "INT"],
      ...(call.isBackground ? await backgroundPrefix() : []),
      await resticProgram(),
      ...(await connectionFlags(access, files)),
      ...call.args,
    ];
    const env = {
      ...inheritedVariables(INHERITED),
      ...parseCredentials(access.credentials).variables,
      RESTIC_REPOSITORY: access.url,
      RESTIC_PASSWORD: access.password,
      RESTIC_PROGRESS_FPS: "1",
      TZ: "UTC",
    };
    stdout = await startRelay();
    stderr = await startRelay();
    signal.throwIfAborted();
    const child = await startProgram("setpriv", command, {
      env,
      cwd: call.directory,
      stdio: ["ignore", stdout.input, stderr.input],
    });
    for (const relay of [stdout, stderr]) relay.input.destroy();
    const errors = new ResticErrors(access, call);
    yield* outputOf(child, [stdout.output, stderr.output], errors, signal);
  } finally {
    for (const relay of [stdout, stderr]) relay?.input.destroy();
    await files.close();
  }
}

/** Keeps reading after this daemon has died. SIGPIPE would kill restic before it removes its lock. */
async function startRelay(): Promise<Relay> {
  const { stdin, stdout } = await startProgram("sh", ["-c", "cat || exec cat >/dev/null"], {
    stdio: ["pipe", "pipe", "ignore"],
    detached: true,
  });
  return { input: must(stdin, "a pipe"), output: must(stdout, "a pipe") };
}

async function* outputOf(
  child: ChildProcess,
  [stdout, stderr]: readonly [Readable, Readable],
  errors: ResticErrors,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  const ended = Promise.all(
    [child, stderr].map((each) => new Promise((resolve) => each.once("close", resolve))),
  );
  let cancelKill: (() => void) | undefined;
  const stop = (): void => {
    if (cancelKill) return;
    child.kill("SIGINT");
    cancelKill = realClock.after(STOP_MS, () => {
      child.kill("SIGKILL");
      stderr.destroy();
    });
  };
  createInterface({ input: stderr }).on("line", (line) => {
    errors.add(line);
    if (errors.isStorageDown) stop();
  });
  signal.addEventListener("abort", stop);
  try {
    signal.throwIfAborted();
    yield* stdout;
    await ended;
    signal.throwIfAborted();
    errors.check(child.exitCode);
  } finally {
    signal.removeEventListener("abort", stop);
    stop();
    await ended;
    cancelKill?.();
  }
}

async function connectionFlags(
  { url, credentials }: RepositoryAccess,
  files: MemoryFiles,
): Promise<readonly string[]> {
  const { privateKey, knownHosts, certificates } = parseCredentials(credentials);
  if (!url.startsWith("sftp:"))
    return certificates ? [`--cacert=${await files.add(certificates)}`] : [];
  const options = ["BatchMode=yes", "ConnectTimeout=20", "ServerAliveInterval=20"];
  // A server's banner or a warning would take the place of the error.
  options.push("LogLevel=ERROR");
  if (privateKey) {
    options.push(`IdentityFile=${await files.add(privateKey)}`, "IdentitiesOnly=yes");
    options.push(`UserKnownHostsFile=${await files.add(knownHosts)}`, "StrictHostKeyChecking=yes");
  }
  return [`--option=sftp.args=${options.map((each) => `-o${each}`).join(" ")}`];
}
