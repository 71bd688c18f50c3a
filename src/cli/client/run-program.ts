import { spawn, type SpawnOptions } from "node:child_process";
import { once } from "node:events";
import { Readable, type Writable } from "node:stream";
import { text } from "node:stream/consumers";
import { must } from "../../base/assert.ts";
import type { ProgramResult } from "../cli-environment.ts";

export interface Program {
  readonly stdin: Writable;
  readonly stdout: Readable;
  /** Empty if the option `stderr` redirects it. */
  readonly stderr: Readable;
  /** The exit code is 1 after a signal. Rejects if the program cannot be started, or is aborted. */
  readonly ended: Promise<{ readonly exitCode: number; readonly signal: string | null }>;
  readonly kill: () => void;
}

interface ProgramOptions extends Pick<SpawnOptions, "env" | "cwd" | "signal"> {
  readonly stderr?: "pipe" | "inherit" | "ignore";
}

/** Starts a program found in PATH. */
export function startProgram(
  program: string,
  args: readonly string[],
  { stderr = "pipe", ...options }: ProgramOptions,
): Program {
  const child = spawn(program, args, { ...options, stdio: ["pipe", "pipe", stderr] });
  return {
    // The program may exit without reading its input. The exit code reports any failure.
    stdin: must(child.stdin, "a pipe").on("error", () => undefined),
    stdout: must(child.stdout, "a pipe"),
    stderr: child.stderr ?? Readable.from([]),
    ended: once(child, "close").then(() => ({
      exitCode: child.exitCode ?? 1,
      signal: child.signalCode,
    })),
    kill: () => void child.kill(),
  };
}

/** Runs a program with `input` as its standard input. Rejects if it cannot be started. */
export async function runProgram(
  program: string,
  args: readonly string[],
  input: string,
  options: ProgramOptions,
): Promise<ProgramResult> {
  const child = startProgram(program, args, options);
  child.stdin.end(input);
  const [stdout, stderr, { exitCode }] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    child.ended,
  ]);
  return { exitCode, stdout, stderr };
}
