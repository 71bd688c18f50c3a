import { execFileSync } from "node:child_process";

/** Runs a program and returns its trimmed output. Throws with its stderr if it fails. */
export function run([program = "", ...args]: readonly string[], cwd = "."): string {
  return execFileSync(program, args, { cwd, encoding: "utf8", stdio: "pipe" }).trim();
}
