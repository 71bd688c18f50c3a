import type { IncomingMessage } from "node:http";
import { Readable, addAbortSignal } from "node:stream";
import { OperationalError } from "../../../../base/errors.ts";
import { ok } from "../../../../base/result.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import { framesOf } from "../../../../cli/logs/log-frames.ts";
import { listFlag, switchFlag, textFlag } from "../../../../cli/flags/flag.ts";
import type { FlagValues } from "../../../../cli/flags/parse-flags.ts";
import { END_FRAME_HEADER } from "../../../../rpc/engine-api/http-client.ts";

/** Flags of `exec` and `run`. */
export const PROCESS_FLAGS = {
  detach: switchFlag("detach", "Run the command in the background", { short: "d" }),
  env: listFlag("env", "Set a variable: NAME=VALUE, or NAME to pass it on", ok<string>, {
    short: "e",
  }),
  interactive: switchFlag("interactive", "Pass stdin to the command (default true)", {
    short: "i",
  }),
  noTty: switchFlag("no-tty", "Do not allocate a terminal", { short: "T" }),
  formerNoTty: switchFlag("no-TTY", "Same as --no-tty"),
  tty: switchFlag("tty", "Allocate a terminal (default: if stdin and stdout are terminals)", {
    short: "t",
  }),
  user: textFlag("user", "Run the command as this user", { short: "u" }),
  workdir: textFlag("workdir", "Working directory of the command", { short: "w" }),
} as const;

export interface Streams {
  readonly hasInput: boolean;
  readonly hasTty: boolean;
}

/** A terminal would corrupt piped input, and hide its end. So a pipe overrides `-t`. */
export function streamsOf(
  { terminal, stdout }: CommandContext,
  flags: FlagValues<typeof PROCESS_FLAGS>,
): Streams {
  const { detach = false, interactive = true, noTty = flags.formerNoTty ?? false } = flags;
  const { tty = stdout.isTerminal } = flags;
  return {
    hasInput: interactive && !detach,
    hasTty: tty && !noTty && !detach && (terminal !== undefined || !interactive),
  };
}

export function openStreams(
  { client }: CommandContext,
  { hasTty }: Streams,
  path: string,
  body?: object,
): Promise<IncomingMessage> {
  return client.upgrade(path, body, hasTty ? {} : { [END_FRAME_HEADER]: "true" });
}

/** `target` is the path of an exec or a container. The process may have ended, so errors are ignored. */
export async function resize({ client, stdout }: CommandContext, target: string): Promise<void> {
  const query = { w: stdout.columns, h: stdout.rows ?? 24 };
  await client.post(`${target}/resize`, undefined, { query }).catch(() => undefined);
}

/** Connects stdin, stdout and stderr to a process, until its output ends. */
export async function relayStreams(
  context: CommandContext,
  { hasInput, hasTty }: Streams,
  { socket, headers }: IncomingMessage,
  target: string,
): Promise<void> {
  const { terminal, stdout, stderr, interrupt } = context;
  context.failOnClosedOutput?.(); // The process may still fail.
  const source = hasInput ? (terminal?.input() ?? context.streamInput?.() ?? []) : [];
  const input = source instanceof Readable ? source : Readable.from(source);
  const restore =
    hasTty && hasInput ? terminal?.enterRawMode(() => void resize(context, target)) : undefined;
  let isComplete = false;
  let cause: unknown;
  try {
    input.on("error", (error) => socket.destroy(error)).pipe(socket, { end: !hasTty });
    const output: AsyncIterable<Buffer> = addAbortSignal(interrupt, socket);
    if (hasTty) for await (const chunk of output) await stdout.writeBytes(chunk);
    else {
      for await (const { from, bytes } of framesOf(output)) {
        if (from === "daemon" && bytes.length === 0) isComplete = true;
        else await (from === "stdout" ? stdout : stderr).writeBytes(bytes);
      }
    }
    isComplete ||= headers[END_FRAME_HEADER] === undefined;
  } catch (error) {
    cause = error;
  } finally {
    restore?.();
    socket.destroy();
  }
  const inputError = input.errored;
  input.destroy(); // An open stdin would keep this process alive.
  if (interrupt.aborted) throw new OperationalError("cancelled", "", { cause });
  if (inputError) throw inputError;
  if (!isComplete) throw connectionLost(cause);
}

export function connectionLost(cause?: unknown): OperationalError {
  const message =
    "The connection to the container ended early: the output is incomplete, and the command may still be running";
  return new OperationalError("unavailable", message, { cause });
}
