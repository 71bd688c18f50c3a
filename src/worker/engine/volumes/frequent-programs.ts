import { env } from "node:process";
import { ShellPool } from "../shell-pool.ts";
import { messageIn, runToEnd, type ProgramEnd } from "./programs.ts";

/** A shell reports a signal as this plus its number. */
const SIGNAL_STATUS = 128;
const SHELLS = new ShellPool(env, { awaitsKilled: true });

/** Like `runToEnd`, without a fork of the daemon. Paths must be absolute, and the output must be text. */
export async function runFrequent(
  program: string,
  args: readonly string[],
  signal: AbortSignal,
): Promise<ProgramEnd & { readonly printed: string }> {
  const path = env["PATH"] === undefined ? [] : [`PATH=${env["PATH"]}`];
  const result = await SHELLS.run(["env", "LC_ALL=C", ...path, program, ...args], "", signal);
  signal.throwIfAborted();
  if (!result) return runToEnd(program, args, signal);
  const { code, stdout: printed, stderr } = result;
  // Programs use 255 for their own errors.
  return code >= SIGNAL_STATUS && code < 255
    ? { status: null, message: `${program} was killed`, printed }
    : { status: code, message: messageIn(stderr), printed };
}
