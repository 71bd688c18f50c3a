import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import type { ProgramResult } from "../cli-environment.ts";

/** Runs a program found in PATH, with `input` as its standard input. Rejects if it cannot be started. */
export async function runProgram(
  program: string,
  args: readonly string[],
  input: string,
  options: { readonly env: NodeJS.ProcessEnv; readonly signal: AbortSignal },
): Promise<ProgramResult> {
  const child = spawn(program, args, { ...options, stdio: "pipe" });
  child.stdin.on("error", () => undefined); // The child may exit without reading stdin.
  child.stdin.end(input);
  const [stdout, stderr, [exitCode]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, "close") as Promise<[number | null]>,
  ]);
  return { exitCode: exitCode ?? 1, stdout, stderr };
}
