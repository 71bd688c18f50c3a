import { once } from "node:events";
import { OperationalError, messageOf } from "../../../base/errors.ts";
import type { Clock } from "../../../system/clock.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import { startProgram } from "../../engine/start-program.ts";
import { ShellPool, type ProgramResult } from "../../engine/shell-pool.ts";

export type { ProgramResult };

/** Runs a program to completion, with `input` on stdin. */
export type Run = (
  argv: readonly string[],
  input: string,
  signal: AbortSignal,
) => Promise<ProgramResult>;

const TIMEOUT_MS = 10_000;
/** Some shells read their commands one byte at a time, which is slower than a fork from here on. */
const MAX_SHELL_INPUT = 16_384;
/** Fixed, so that finding system tools does not depend on the daemon's environment. */
export const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
const ENVIRONMENT = { PATH, LC_ALL: "C" };
const SHELLS = new ShellPool(ENVIRONMENT);

/**
 * Runs host programs, killing any that exceeds `TIMEOUT_MS`. If no shell can run a program, it is
 * started directly, which reports the exact error.
 */
export function realPrograms(clock: Clock): Run {
  return (argv, input, signal) =>
    withDeadline(clock, TIMEOUT_MS, signal, async (deadline) => {
      const result = fitsShell(argv, input) ? await SHELLS.run(argv, input, deadline) : undefined;
      deadline.throwIfAborted();
      return result ?? runProgram(argv, input, deadline);
    });
}

/**
 * A script may start a daemon, such as wireguard-go, which must not be killed with a shell. It may
 * also read a key, and bash prints the command line of a program that was killed.
 */
function fitsShell(argv: readonly string[], input: string): boolean {
  return argv[0] !== "sh" && input.length <= MAX_SHELL_INPUT && !input.includes("\0");
}

/** Returns stdout. Throws if the exit code is not zero. */
export async function outputOf(
  run: Run,
  argv: readonly string[],
  input: string,
  signal: AbortSignal,
): Promise<string> {
  const { code, stdout, stderr } = await run(argv, input, signal);
  if (code === 0) return stdout;
  const message = (stderr.trim() || stdout.trim()).split("\n").slice(0, 3).join("; ");
  throw new OperationalError("unavailable", `${argv.slice(0, 4).join(" ")}: ${message}`);
}

async function runProgram(
  [program = "", ...args]: readonly string[],
  input: string,
  signal: AbortSignal,
): Promise<ProgramResult> {
  try {
    const child = await startProgram(program, args, {
      env: ENVIRONMENT,
      stdio: ["pipe", "pipe", "pipe"],
      signal,
      killSignal: "SIGKILL",
    });
    signal.throwIfAborted();
    let stdout = "";
    let stderr = "";
    child.stdout?.setEncoding("utf8").on("data", (text: string) => (stdout += text));
    child.stderr?.setEncoding("utf8").on("data", (text: string) => (stderr += text));
    // Ignore EPIPE from a program that does not read stdin. Its exit code reports any failure.
    child.stdin?.on("error", () => undefined);
    child.stdin?.end(input);
    await once(child, "close");
    return { code: child.exitCode ?? 128, stdout, stderr };
  } catch (error) {
    signal.throwIfAborted();
    const text = `Cannot run ${program}: ${messageOf(error)}`;
    throw new OperationalError("unavailable", text, { cause: error });
  }
}
