import type { Clock } from "../system/clock.ts";

/** An output stream: a terminal, pipe or file. */
export interface TextOutput {
  write(text: string): void;
  /** Writes raw bytes, with backpressure. */
  writeBytes(bytes: Uint8Array): Promise<void>;
  /** Progress bars are drawn only on a terminal. */
  readonly isTerminal: boolean;
  /** Terminal width in characters, or 80 if this is not a terminal. */
  readonly columns: number;
  /** Terminal height in lines, if known. */
  readonly rows?: number | undefined;
}

export interface ProgramResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * All I/O of a command except daemon requests. Injected so that tests can run commands in-process,
 * with a fake clock and captured output.
 */
export interface CliEnvironment {
  readonly stdout: TextOutput;
  readonly stderr: TextOutput;
  /** A reader that closes the output ends this process. After this call, the exit code is not 0. */
  readonly failOnClosedOutput?: () => void;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly clock: Clock;
  /** False inside WSL. */
  readonly isWindows?: boolean;
  readonly isMac?: boolean;
  /** Working directory. */
  readonly folder: string;
  /** Aborted when the user interrupts the command. */
  readonly interrupt: AbortSignal;
  readTextFile(path: string): Promise<string>;
  readFile(path: string): Promise<Uint8Array>;
  exists(path: string): boolean;
  /** Reads stdin to the end. */
  readInput(): Promise<Uint8Array>;
  /** Streams stdin. Absent if it is a terminal. */
  streamInput?(): AsyncIterable<Uint8Array>;
  /** Present only if stdin is a terminal. */
  readonly terminal?: {
    input(): AsyncIterable<Uint8Array>;
    /** Passes all keys to `input`, including Ctrl-C. Returns a function that restores the mode. */
    enterRawMode(onResize: () => void): () => void;
  };
  /** Reads one line from stdin. On a terminal, shows `prompt` and disables echo. */
  readSecret(prompt: string): Promise<string>;
  /** Shows `prompt` and reads one line. Present only if stdin is a terminal. */
  ask?(prompt: string): Promise<string>;
  /** Runs a program from PATH with `input` on stdin. Rejects if it cannot be started. */
  runProgram(program: string, args: readonly string[], input: string): Promise<ProgramResult>;
}
