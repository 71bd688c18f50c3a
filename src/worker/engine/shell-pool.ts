import type { ChildProcess } from "node:child_process";
import type { Socket } from "node:net";
import { kill } from "node:process";
import { startProgram } from "./start-program.ts";

export interface ProgramResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Enough for the listings that a resync reads concurrently. Further shells end after one program. */
const MAX_IDLE_SHELLS = 5;
/** Marks the end of both outputs with a NUL byte, which text does not contain. */
const TRAILER = String.raw`printf '\000%s\n' $? >&2; printf '\000'`;

/** Name of the shells in process lists and in their own messages. Ends in `/sh` for POSIX mode. */
const SHELL_NAME = "skeind/sh";
/** POSIX reserves these codes for a program that is not executable or not found. */
const NOT_STARTED = [126, 127];
/** The program may have run, in part or completely. */
const SHELL_KILLED: ProgramResult = { code: 128, stdout: "", stderr: "its shell was killed" };

/**
 * Starts programs from idle shells. Node.js starts a program by forking the whole daemon, which
 * blocks the event loop and costs more CPU time than `ip` or `nft` itself. A shell ends with this
 * process, and keeps it alive only while a program runs.
 */
export class ShellPool {
  readonly #env: NodeJS.ProcessEnv;
  readonly #awaitsKilled: boolean;
  readonly #closed = new WeakMap<ChildProcess, Promise<unknown>>();
  #idle: ChildProcess[] = [];

  /** With `awaitsKilled`, a call outlasts its program, which a kill does not end during a system call. */
  constructor(env: NodeJS.ProcessEnv, { awaitsKilled = false } = {}) {
    this.#env = env;
    this.#awaitsKilled = awaitsKilled;
  }

  /**
   * Runs a program that reads and prints text, and leaves no process behind. Returns undefined if
   * the program was not started, or after `signal` has killed it with its shell.
   */
  async run(
    argv: readonly string[],
    input: string,
    signal: AbortSignal,
  ): Promise<ProgramResult | undefined> {
    const shell = this.#idle.pop() ?? (await this.#start());
    if (!shell) return undefined;
    shell.ref();
    const result = await runIn(shell, commandLine(argv, input), signal);
    shell.unref();
    const isIntact = result !== undefined && result !== SHELL_KILLED && !signal.aborted;
    if (isIntact && this.#idle.length < MAX_IDLE_SHELLS) this.#idle.push(shell);
    else shell.stdin?.end();
    if (!isIntact && this.#awaitsKilled) await this.#untilClosed(shell);
    return result && isStartFailure(result) ? undefined : result;
  }

  /** The program holds the shell's pipes until it ends. */
  async #untilClosed(shell: ChildProcess): Promise<void> {
    for (const handle of [shell, shell.stdout, shell.stderr]) (handle as Socket | null)?.ref();
    for (const pipe of [shell.stdout, shell.stderr]) pipe?.resume();
    await this.#closed.get(shell);
  }

  async #start(): Promise<ChildProcess | undefined> {
    // Its own process group lets one signal reach the shell and its program.
    const options = { env: this.#env, cwd: "/", detached: true, argv0: SHELL_NAME };
    const shell = await startProgram("sh", [], options).catch(() => undefined);
    shell?.once("exit", () => (this.#idle = this.#idle.filter((each) => each !== shell)));
    if (shell) this.#closed.set(shell, new Promise((resolve) => shell.once("close", resolve)));
    shell?.stdin?.on("error", () => undefined); // EPIPE is followed by "exit".
    for (const pipe of [shell?.stdout, shell?.stderr]) pipe?.setEncoding("utf8");
    for (const handle of [shell, ...(shell?.stdio ?? [])]) (handle as Socket | undefined)?.unref();
    return shell;
  }
}

function commandLine(argv: readonly string[], input: string): string {
  const quote = (word: string): string => `'${word.replaceAll("'", String.raw`'\''`)}'`;
  const program = `(exec ${argv.map(quote).join(" ")})`;
  if (input === "") return `${program} < /dev/null`;
  return `printf %s ${quote(input)} 2> /dev/null | ${program}`;
}

/** A program can exit with the same codes, but only the shell's own message starts with its name. */
function isStartFailure({ code, stderr }: ProgramResult): boolean {
  return NOT_STARTED.includes(code) && stderr.startsWith(`${SHELL_NAME}: `);
}

function runIn(
  shell: ChildProcess,
  command: string,
  signal: AbortSignal,
): Promise<ProgramResult | undefined> {
  if (signal.aborted) return Promise.resolve(undefined);
  return new Promise((resolve) => {
    let stdout = "";
    let stderr = "";
    let hasStdoutEnded = false;
    const finish = (result?: ProgramResult): void => {
      signal.removeEventListener("abort", stop);
      for (const pipe of [shell.stdout, shell.stderr]) pipe?.removeAllListeners("data");
      shell.off("exit", stop);
      resolve(result);
    };
    const stop = (): void => {
      killGroup(shell);
      finish(signal.aborted ? undefined : SHELL_KILLED);
    };
    const finishIfEnded = (): void => {
      const end = hasStdoutEnded ? /\0(\d+)\n$/.exec(stderr) : null;
      if (end)
        finish({
          code: Number(end[1]),
          stdout: stdout.slice(0, -1),
          stderr: stderr.slice(0, end.index),
        });
    };
    shell.stdout?.on("data", (text: string) => {
      stdout += text;
      hasStdoutEnded = text.endsWith("\0");
      finishIfEnded();
    });
    shell.stderr?.on("data", (text: string) => {
      stderr += text;
      finishIfEnded();
    });
    shell.once("exit", stop);
    signal.addEventListener("abort", stop, { once: true });
    shell.stdin?.write(`${command}; ${TRAILER}\n`);
  });
}

function killGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) kill(-pid, "SIGKILL");
  } catch {
    // All of its processes have exited.
  }
}
