import type { ChildProcess } from "node:child_process";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { must } from "../../../base/assert.ts";
import { backgroundPrefix } from "../background.ts";
import { startProgram } from "../start-program.ts";

/** Keeps the first lines, which have the cause. `tar` may complain about every file. */
const MAX_MESSAGE_CHARS = 400;

export interface ProgramEnd {
  /** Null after a signal. */
  readonly status: number | null;
  readonly message: string;
}

export interface RunningProgram {
  readonly input: NonNullable<ChildProcess["stdin"]>;
  readonly output: AsyncIterable<Buffer>;
  /** Reads the output of a program that prints little. */
  printed(): Promise<string>;
  readonly ended: Promise<ProgramEnd>;
  /** Kills the program if it still runs, and waits for its end. */
  stop(): Promise<void>;
}

export interface PipeOptions {
  /** Receives the output directly. */
  readonly reader?: RunningProgram;
  /** Yields CPU, disk and memory to the containers. Never set it while one is paused or stopped. */
  readonly isBackground?: boolean;
}

/** Starts one of the host's programs with pipes. It is killed when `signal` aborts. */
export async function startPiped(
  program: string,
  args: readonly string[],
  signal: AbortSignal,
  { reader, isBackground = false }: PipeOptions = {},
): Promise<RunningProgram> {
  const prefix = isBackground ? await backgroundPrefix() : [];
  // Callers match on English messages.
  const command = ["-u", "TAR_OPTIONS", "LC_ALL=C", ...prefix, program, ...args];
  const child = await startProgram("env", command, {
    signal,
    killSignal: "SIGKILL",
    stdio: ["pipe", reader?.input ?? "pipe", "pipe"],
  });
  reader?.input.destroy();
  const input = must(child.stdin, "a pipe").on("error", () => undefined); // The status tells why.
  const output = child.stdout ?? Readable.from([]);
  let message = "";
  child.stderr?.setEncoding("utf8").on("data", (part: string) => {
    message = (message + part).slice(0, MAX_MESSAGE_CHARS);
  });
  const ended = new Promise<ProgramEnd>((resolve) => {
    child.once("close", (status) => {
      const fallback = status === null ? `${program} was killed` : "";
      resolve({ status, message: messageIn(message) || fallback });
    });
  });
  const stop = async (): Promise<void> => {
    child.kill("SIGKILL");
    output.destroy();
    await ended;
  };
  return { input, output, printed: () => text(output), ended, stop };
}

export function messageIn(stderr: string): string {
  return stderr.slice(0, MAX_MESSAGE_CHARS).trim().replaceAll("\n", "; ");
}

/** Runs a program that prints little. */
export async function runToEnd(
  program: string,
  args: readonly string[],
  signal: AbortSignal,
): Promise<ProgramEnd & { readonly printed: string }> {
  const running = await startPiped(program, args, signal);
  const printed = await running.printed();
  const end = await running.ended;
  signal.throwIfAborted();
  return { ...end, printed };
}
