import { runSkein } from "../../src/commands/program.ts";
import { runProgram } from "../../src/cli/client/run-program.ts";
import type { TextOutput, CliEnvironment } from "../../src/cli/cli-environment.ts";
import type { Clock } from "../../src/system/clock.ts";
import { RecordedDaemon, type Routes } from "./recorded-daemon.ts";

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly daemon: RecordedDaemon;
}

export interface RunOptions {
  readonly routes?: Routes;
  /** Address of a real daemon to use instead of `RecordedDaemon`. */
  readonly host?: string;
  readonly apiVersion?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** File contents, keyed by path. */
  readonly files?: Readonly<Record<string, string>>;
  /** Working directory. */
  readonly folder?: string;
  /** Contents of stdin. */
  readonly input?: string;
  readonly isTerminal?: boolean;
  /** Makes both stdout and stderr terminals of this width. */
  readonly columns?: number;
  readonly clock?: InstantClock;
  /** Simulates Ctrl-C before the first request. */
  readonly isInterrupted?: boolean;
  /** Simulates Ctrl-C at this time on the fake clock. */
  readonly interruptAfterMs?: number;
}

/** Fake clock whose `sleep` advances the time and returns immediately. */
export class InstantClock implements Clock {
  #nowMs: number;
  readonly #startMs: number;
  onTick: (elapsedMs: number) => void = () => undefined;

  constructor(startMs = Date.parse("2026-11-21T03:26:29Z")) {
    this.#startMs = startMs;
    this.#nowMs = startMs;
  }

  get elapsedMs(): number {
    return this.#nowMs - this.#startMs;
  }

  monotonicMs(): number {
    return this.elapsedMs;
  }

  wallMs(): number {
    return this.#nowMs;
  }

  /** Never fires: requests run in real time, which this clock does not measure. */
  after(_ms: number, _wake: () => void): () => void {
    return () => undefined;
  }

  async sleep(ms: number): Promise<void> {
    this.#nowMs += ms;
    this.onTick(this.elapsedMs);
    return Promise.resolve();
  }
}

/** Its latest timer expires when the test calls `fire`. */
export class ManualTimerClock extends InstantClock {
  fire: () => void = () => undefined;

  override after(_ms: number, wake: () => void): () => void {
    this.fire = wake;
    return () => undefined;
  }
}

/** Runs a command line in-process against a `RecordedDaemon`. */
export async function skein(args: readonly string[], options: RunOptions = {}): Promise<Outcome> {
  await using daemon = await new RecordedDaemon(options.routes ?? {}, options.apiVersion).listen();
  const cli = inProcessCli({ ...options, host: options.host ?? daemon.host });
  const code = await runSkein(args, cli);
  return { code, stdout: cli.stdout.text, stderr: cli.stderr.text, daemon };
}

export type InProcessCli = CliEnvironment & Readonly<Record<"stdout" | "stderr", CapturedOutput>>;

export function inProcessCli(options: RunOptions): InProcessCli {
  const stderr = new CapturedOutput(options.columns !== undefined, options.columns);
  const stdout = new CapturedOutput(options.isTerminal ?? stderr.isTerminal, options.columns);
  const clock = options.clock ?? new InstantClock();
  const interrupt = new AbortController();
  if (options.isInterrupted === true) interrupt.abort();
  clock.onTick = (elapsedMs) => {
    if (elapsedMs >= (options.interruptAfterMs ?? Infinity)) interrupt.abort();
  };
  const cli: InProcessCli = {
    stdout,
    stderr,
    clock,
    folder: options.folder ?? "/",
    env: { SKEIN_HOST: options.host, ...options.env },
    interrupt: interrupt.signal,
    readTextFile: async (path) => {
      const text = options.files?.[path];
      if (text === undefined) throw new Error(`ENOENT: ${path}`);
      return Promise.resolve(text);
    },
    readFile: async (path) => new TextEncoder().encode(await cli.readTextFile(path)),
    exists: (path) => options.files?.[path] !== undefined,
    readInput: async () => Promise.resolve(new TextEncoder().encode(options.input ?? "")),
    ...(stderr.isTerminal && {
      ask: (prompt: string) => {
        stderr.write(`${prompt}${options.input ?? ""}\n`);
        return Promise.resolve(options.input ?? "");
      },
    }),
    readSecret: async () => Promise.resolve((options.input ?? "").trim()),
    runProgram: (program, args, input) =>
      runProgram(program, args, input, { env: { ...cli.env }, signal: interrupt.signal }),
  };
  return cli;
}

class CapturedOutput implements TextOutput {
  readonly isTerminal: boolean;
  readonly columns: number;
  text = "";

  constructor(isTerminal: boolean, columns = 80) {
    this.columns = columns;
    this.isTerminal = isTerminal;
  }

  write(text: string): void {
    this.text += text;
  }

  async writeBytes(bytes: Uint8Array): Promise<void> {
    this.write(Buffer.from(bytes).toString("utf8"));
    return Promise.resolve();
  }
}
